#include "tests/policy/properties/everyday.h"

#include <algorithm>
#include <array>
#include <span>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"

namespace systole::properties {

namespace {

using base::cat;
using Elements = std::vector<xml::Element>;

/// An option with the value that it has when it is absent.
struct DefaultValue {
  std::string_view owner;  ///< the element that takes the option
  std::string_view name;
  std::string_view value;
};

constexpr auto kDefaultValues = std::to_array<DefaultValue>({
    {"primitive", "target-role", "Started"},
    {"primitive", "is-managed", "true"},
    {"primitive", "maintenance", "false"},
    {"primitive", "priority", "0"},
    {"primitive", "migration-threshold", "INFINITY"},
    {"primitive", "failure-timeout", "0"},
    {"primitive", "multiple-active", "stop_start"},
    {"primitive", "critical", "true"},
    {"group", "ordered", "true"},
    {"group", "collocated", "true"},
    {"group", "target-role", "Started"},
    {"group", "allow-migrate", "false"},
    {"clone", "ordered", "false"},
    {"clone", "interleave", "false"},
    {"clone", "notify", "false"},
    {"clone", "globally-unique", "false"},
    {"clone", "promotable", "false"},
    {"clone", "clone-node-max", "1"},
    {"clone", "clone-min", "0"},
    {"clone", "is-managed", "true"},
    {"bundle", "target-role", "Started"},
    {"bundle", "is-managed", "true"},
    {"bundle", "priority", "0"},
    {"crm_config", "symmetric-cluster", "true"},
    {"crm_config", "maintenance-mode", "false"},
    {"crm_config", "no-quorum-policy", "stop"},
    {"crm_config", "placement-strategy", "default"},
    {"crm_config", "node-health-strategy", "none"},
    {"crm_config", "stop-orphan-resources", "true"},
    {"crm_config", "priority-fencing-delay", "0"},
});

void collect_elements(xml::Element parent, std::string_view name, Elements& out) {
  for (const xml::Element child : parent.children()) {
    if (child.is(name)) out.push_back(child);
    collect_elements(child, name, out);
  }
}

bool refers_to(xml::Element constraint, std::string_view id) {
  for (const std::string_view name : {"rsc", "with-rsc", "first", "then", "id"}) {
    if (constraint.attribute_or(name, {}) == id) return true;
  }
  for (const xml::Element child : constraint.children()) {
    if (refers_to(child, id)) return true;
  }
  return false;
}

bool has_option(xml::Element owner, std::string_view block, std::string_view name) {
  for (const xml::Element set : owner.children(block)) {
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute_or("name", {}) == name) return true;
    }
  }
  return false;
}

/// Inserts XML text as the last child of `parent`, or before `sibling`.
void insert_text(xml::Element parent, const std::string& text, xml::Element sibling = {}) {
  const xml::Document fragment = xml::Document::parse(text).value();
  parent.insert_copy(fragment.root(), sibling);
}

void set_option(xml::Element owner, std::string_view block, std::string_view name,
                std::string_view value) {
  if (!owner.first_child(block)) {
    insert_text(owner, cat("<", block, " id='", block, "-", owner.id(), "'/>"),
                owner.first_child());
  }
  const xml::Element set = owner.first_child(block);
  for (xml::Element pair : set.children("nvpair")) {
    if (pair.attribute_or("name", {}) == name) return pair.set_attribute("value", value);
  }
  insert_text(
      set, cat("<nvpair id='", set.id(), "-", name, "' name='", name, "' value='", value, "'/>"));
}

class Administrator {
 public:
  Administrator(Dice& dice, TestCluster& cluster)
      : dice_(dice),
        cluster_(cluster),
        configuration_(cluster.root().first_child("configuration")) {}

  void add_settings() {
    if (dice_.chance(60)) {
      insert_text(configuration_, "<rsc_defaults/>");
      set_option(configuration_.first_child("rsc_defaults"), "meta_attributes",
                 "resource-stickiness", "100");
    }
    for (const xml::Element primitive : configured("primitive")) {
      if (dice_.chance(25)) add_parameter_rule(primitive, "first");
    }
    for (int i = dice_.pick(0, 4); i > 0; --i) write_default();
  }

  std::string change() {
    using Change = std::string (Administrator::*)();
    static constexpr auto kChanges = std::to_array<Change>({
        &Administrator::edit_parameter,
        &Administrator::edit_parameter_rule,
        &Administrator::edit_timeout,
        &Administrator::edit_node_attribute,
        &Administrator::edit_count,
        &Administrator::write_default,
        &Administrator::disable,
        &Administrator::add_member,
        &Administrator::add_location,
        &Administrator::fail_service,
        &Administrator::fail_connection,
        &Administrator::put_in_standby,
        &Administrator::lose_node,
        &Administrator::remove_resource,
        &Administrator::remove_connection,
        &Administrator::remove_constraint,
    });
    return (this->*dice_.one_of(std::span<const Change>(kChanges)))();
  }

 private:
  Elements configured(std::string_view name) const {
    Elements out;
    collect_elements(configuration_, name, out);
    return out;
  }

  /// Null if there is none.
  xml::Element any(const Elements& elements) {
    return elements.empty() ? xml::Element() : dice_.one_of(elements);
  }

  void add_parameter_rule(xml::Element primitive, std::string_view name) {
    const std::string id = cat(primitive.id(), "-", name);
    const char* const condition =
        dice_.one_of({"expression attribute='#uname' operation='eq' value='n1'",
                      "expression attribute='rack' operation='eq' value='a'",
                      "expression attribute='rack' operation='not_defined'",
                      "date_expression operation='gt' start='2020-01-01'",
                      "date_expression operation='lt' end='2020-01-01'"});
    insert_text(primitive, cat("<instance_attributes id='", id, "' score='10'><rule id='", id,
                               "-rule' score='0'><", condition, " id='", id,
                               "-condition'/></rule><nvpair id='", id,
                               "-value' name='chosen' value='", name, "'/></instance_attributes>"));
  }

  std::string edit_parameter() {
    const xml::Element primitive = any(configured("primitive"));
    set_option(primitive, "instance_attributes", "edited", "1");
    return cat("edit: a parameter of ", primitive.id());
  }

  std::string edit_parameter_rule() {
    const xml::Element primitive = any(configured("primitive"));
    add_parameter_rule(primitive, "second");
    return cat("edit: a parameter with a rule in ", primitive.id());
  }

  std::string edit_timeout() {
    xml::Element op = any(configured("op"));
    if (!op) return {};
    op.set_attribute("timeout", dice_.one_of({"20s", "45s"}));
    return cat("edit: the timeout of ", op.id());
  }

  std::string edit_node_attribute() {
    const xml::Element node = any(configured("node"));
    set_option(node, "instance_attributes", "rack", dice_.one_of({"a", "b"}));
    return cat("edit: the rack of node ", node.id());
  }

  std::string edit_count() {
    const std::string count = cat(dice_.pick(1, 3));
    if (xml::Element container = any(configured("docker")); container && dice_.chance(50)) {
      container.set_attribute("replicas", count);
      return cat("edit: replicas=", count, " of ", container.parent().id());
    }
    const xml::Element clone = any(configured("clone"));
    if (!clone) return {};
    set_option(clone, "meta_attributes", "clone-max", count);
    return cat("edit: clone-max=", count, " of ", clone.id());
  }

  std::string write_default() {
    const DefaultValue& option = dice_.one_of(std::span<const DefaultValue>(kDefaultValues));
    const xml::Element owner = any(configured(option.owner));
    const std::string_view block =
        option.owner == "crm_config" ? "cluster_property_set" : "meta_attributes";
    if (!owner || has_option(owner, block, option.name)) return {};
    set_option(owner, block, option.name, option.value);
    return cat("default: ", option.name, "=", option.value, " of ", owner.name(), " ", owner.id());
  }

  std::string disable() {
    const xml::Element resource =
        any(configured(dice_.one_of({"primitive", "group", "clone", "bundle"})));
    if (!resource) return {};
    set_option(resource, "meta_attributes", "target-role", "Stopped");
    return cat("edit: target-role=Stopped of ", resource.id());
  }

  std::string add_member() {
    const xml::Element group = any(configured("group"));
    if (!group) return {};
    const xml::Element before = dice_.chance(25) ? group.first_child("primitive") : xml::Element();
    insert_text(group, "<primitive id='added' class='ocf' provider='test' type='Agent'/>", before);
    return cat("edit: a new member of ", group.id());
  }

  std::string add_location() {
    Elements resources;
    for (const xml::Element resource : configuration_.first_child("resources").children()) {
      resources.push_back(resource);
    }
    const std::string_view id = any(resources).id();
    const std::string_view node = any(configured("node")).attribute_or("uname", {});
    const char* const score = dice_.one_of({"INFINITY", "-INFINITY"});
    insert_text(
        configuration_.first_child("constraints"),
        cat("<rsc_location id='added' rsc='", id, "' node='", node, "' score='", score, "'/>"));
    return cat("edit: score ", score, " of ", id, " on ", node);
  }

  std::string fail_service() { return fail_monitor(false); }
  std::string fail_connection() { return fail_monitor(true); }

  std::string fail_monitor(bool of_connection) {
    Elements monitors;
    collect_elements(cluster_.root().first_child("status"), "lrm_rsc_op", monitors);
    std::erase_if(monitors, [&](xml::Element op) {
      return op.attribute_or("interval", "0") == "0" || op.attribute_or("rc-code", {}) == "7" ||
             (op.parent().attribute_or("type", {}) == "remote") != of_connection;
    });
    const xml::Element monitor = any(monitors);
    if (!monitor) return {};
    xml::Element history = monitor.parent();
    xml::Element failure = history.append_copy(monitor);
    const std::string_view rc = of_connection ? "1" : dice_.one_of({"1", "7"});
    failure.set_attribute("id", cat(history.id(), "_last_failure_0"));
    failure.set_attribute("rc-code", rc);
    failure.set_attribute("transition-magic",
                          cat("0:", rc, ";", monitor.attribute_or("transition-key", {})));
    failure.set_attribute("call-id", 900LL);
    failure.set_attribute("last-rc-change", cat(cluster_.now()));
    const std::string_view node = history.parent().parent().parent().id();
    const std::string what = cat(history.id(), "#monitor_", monitor.attribute_or("interval", {}));
    cluster_.set_attribute(node, cat("fail-count-", what), "1");
    cluster_.set_attribute(node, cat("last-failure-", what), cat(cluster_.now()));
    return cat("failure: the monitor of ", history.id(), " on node ", node);
  }

  std::string put_in_standby() {
    Elements states;
    collect_elements(cluster_.root().first_child("status"), "node_state", states);
    const std::string_view node = any(states).id();
    cluster_.set_attribute(node, "standby", "on");
    return cat("standby: node ", node);
  }

  std::string lose_node() {
    xml::Element state = cluster_.state_of(any(configured("node")).id());
    // The DC plans, so it is not the lost node.
    if (state.id() == cluster_.root().attribute_or("dc-uuid", {})) return {};
    state.set_attribute("in_ccm", "false");
    state.set_attribute("crmd", "offline");
    state.set_attribute("join", "down");
    return cat("lost node: ", state.id());
  }

  std::string remove_resource() {
    xml::Element resource = any(configured(dice_.one_of({"primitive", "clone", "bundle"})));
    if (!resource) return {};
    // A group and a clone are invalid without content.
    const auto is_only_content = [](xml::Element part) {
      Elements primitives;
      collect_elements(part.parent(), "primitive", primitives);
      return part.parent().is("clone") || (part.parent().is("group") && primitives.size() == 1);
    };
    while (is_only_content(resource)) resource = resource.parent();
    return remove(resource);
  }

  /// Leaves a remote node or a guest node orphaned.
  std::string remove_connection() {
    Elements hosts = configured("primitive");
    std::erase_if(hosts, [](xml::Element primitive) {
      return primitive.attribute_or("type", {}) != "remote" &&
             !has_option(primitive, "meta_attributes", "remote-node");
    });
    return hosts.empty() ? "" : remove(any(hosts));
  }

  std::string remove(xml::Element resource) {
    const std::string id(resource.id());
    resource.remove();
    for (xml::Element constraint : constraints()) {
      if (refers_to(constraint, id)) constraint.remove();
    }
    return cat("removal: ", id);
  }

  Elements constraints() const {
    Elements out;
    for (const xml::Element constraint : configuration_.first_child("constraints").children()) {
      out.push_back(constraint);
    }
    return out;
  }

  std::string remove_constraint() {
    xml::Element constraint = any(constraints());
    if (!constraint) return {};
    std::string description = cat("removal: constraint ", constraint.id());
    constraint.remove();
    return description;
  }

  Dice& dice_;
  TestCluster& cluster_;
  xml::Element configuration_;
};

}  // namespace

void add_everyday_settings(Dice& dice, TestCluster& cluster) {
  Administrator(dice, cluster).add_settings();
}

std::string make_everyday_change(Dice& dice, TestCluster& cluster) {
  return Administrator(dice, cluster).change();
}

}  // namespace systole::properties
