#include "crmd/core/interlock/rules.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <vector>

#include "crmd/core/interlock/discovery.h"
#include "lib/base/fnv.h"
#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/cib/properties.h"
#include "lib/cib/services.h"
#include "lib/model/plan_units.h"
#include "lib/model/scalars.h"
#include "lib/model/stateless.h"
#include "lib/model/voter.h"
#include "lib/xml/write.h"

namespace systole::crmd::interlock {
namespace {

constexpr std::size_t kMostReplicas = 1000;

/// Whether a rule is meant for fence devices, or for another operation than `task`.
bool is_for_others(xml::Element rule, std::string_view task) {
  if (rule.attribute("boolean-op") == "or") return false;
  const xml::Element resource = rule.first_child("rsc_expression");
  const xml::Element operation = rule.first_child("op_expression");
  return (resource && resource.attribute("class") == "stonith") ||
         (operation && operation.attribute("name") != task);
}

bool is_listed(const std::vector<std::string_view>& values, std::string_view wanted) {
  return std::ranges::any_of(
      values, [&](std::string_view value) { return base::equal_ignoring_case(value, wanted); });
}

/// The values that each attribute may have.
class Settings {
 public:
  /// Takes the sets of `owner`, and inherits what they leave open.
  Settings(xml::Element configuration, xml::Element owner, const Settings* outer,
           std::string_view kind = "meta_attributes", std::string_view task = {})
      : outer_(outer) {
    if (!owner) return;
    for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
      if (!set.first_child("rule")) {
        cib::collect_values(configuration, set, certain_);
      } else if (!is_for_others(set.first_child("rule"), task)) {
        cib::collect_values(configuration, set, conditional_.emplace_back());
      }
    }
  }

  std::vector<std::string_view> conditional(std::string_view name) const {
    std::vector<std::string_view> out;
    for (const cib::Values& set : conditional_) {
      if (const auto found = set.find(name); found != set.end()) out.push_back(found->second);
    }
    return out;
  }

  /// An empty text among them means that the attribute may be unset.
  std::vector<std::string_view> values(std::string_view name) const {
    std::vector<std::string_view> out = conditional(name);
    if (const auto found = certain_.find(name); found != certain_.end()) {
      out.push_back(found->second);
    } else if (outer_ != nullptr) {
      for (const std::string_view value : outer_->values(name)) out.push_back(value);
    } else {
      out.emplace_back();
    }
    return out;
  }

  /// The value that applies while no rule expression holds.
  bool is_true(std::string_view name, bool unset = false) const {
    return base::parse_bool(values(name).back()).value_or(unset);
  }

  bool may_be(std::string_view name, std::string_view wanted) const {
    return is_listed(values(name), wanted);
  }

  bool may_be_true(std::string_view name) const {
    return std::ranges::any_of(values(name), model::is_true);
  }

 private:
  const Settings* outer_;
  cib::Values certain_;
  std::vector<cib::Values> conditional_;
};

std::size_t largest(const std::vector<std::string_view>& values, std::size_t unset) {
  std::size_t out = 1;
  for (const std::string_view value : values) {
    const std::int64_t number =
        std::max<std::int64_t>(model::leading_integer(value).value_or(0), 0);
    out = std::max(out, value.empty() ? unset : static_cast<std::size_t>(number));
  }
  return out;
}

class RuleReader {
 public:
  explicit RuleReader(xml::Element configuration)
      : configuration_(configuration),
        properties_(configuration, configuration.first_child("crm_config"), nullptr,
                    "cluster_property_set") {}

  Rules read() && {
    rules_.enforced = !property_may_be("interlock", "warn");
    rules_.ignores_quorum = property_may_be("no-quorum-policy", "ignore");
    rules_.startup_fencing = !property_may_be("startup-fencing", "false");
    rules_.unconfigured.needs_fencing = !property_may_be("stonith-enabled", "false");
    rules_.unconfigured.unmanaged =
        model::is_true(cib::property_text(configuration_.parent(), "maintenance-mode"));
    const Settings defaults(configuration_, configuration_.first_child("rsc_defaults"), nullptr);
    if (const xml::Element resources = configuration_.first_child("resources")) {
      read_children(resources, defaults, rules_.unconfigured);
    }
    if (!property_may_be("enable-startup-probes", "false")) add_candidates(configuration_, rules_);
    add_discovery(configuration_, rules_);
    if (const xml::Element nodes = configuration_.first_child("nodes")) {
      for (const xml::Element node : nodes.children("node")) read_node(node);
    }
    return std::move(rules_);
  }

 private:
  void read_node(xml::Element node) {
    const std::string name(node.attribute_or("uname", ""));
    const Settings attributes(configuration_, node, nullptr, "instance_attributes");
    if (attributes.is_true("maintenance")) rules_.nodes_in_maintenance.insert(name);
    const auto is_excluded = [&](const auto& entry) {
      return entry.second.excluded_from.contains(name);
    };
    if (attributes.is_true(model::kOnlyVotesAttribute) ||
        (!rules_.resources.empty() && std::ranges::all_of(rules_.resources, is_excluded))) {
      rules_.voters.insert(name);
    }
  }

  bool property_may_be(std::string_view name, std::string_view wanted) const {
    const auto is_wanted = [&](std::string_view value) {
      if (wanted == "false") return !base::parse_bool(value).value_or(true);
      return base::equal_ignoring_case(value, wanted);
    };
    for (const std::string_view spelling : model::property_named(name).spellings()) {
      if (std::ranges::any_of(properties_.conditional(spelling), is_wanted)) return true;
    }
    return is_wanted(cib::property_text(configuration_.parent(), name));
  }

  void read_children(xml::Element parent, const Settings& outer, const ResourceRule& inherited) {
    for (const xml::Element child : parent.children()) {
      if (child.is("primitive")) {
        read_primitive(child, outer, inherited);
      } else if (child.is("group")) {
        read_children(child, Settings(configuration_, child, &outer), inherited);
      } else if (child.is("clone") || child.is("master")) {
        read_clone(child, Settings(configuration_, child, &outer), inherited);
      } else if (child.is("bundle")) {
        read_bundle(child, Settings(configuration_, child, &outer), inherited);
      }
    }
  }

  void read_clone(xml::Element clone, const Settings& meta, ResourceRule rule) {
    rule.most_active = largest(meta.values("clone-max"), kUnlimited);
    rule.most_promoted =
        largest(meta.values("promoted-max"), largest(meta.values("master-max"), 1));
    rule.promotable = clone.is("master") || meta.may_be_true("promotable");
    rule.unique =
        meta.may_be_true("globally-unique") ||
        (meta.may_be("globally-unique", "") && largest(meta.values("clone-node-max"), 1) > 1);
    read_children(clone, meta, rule);
  }

  void read_bundle(xml::Element bundle, const Settings& meta, ResourceRule rule) {
    for (const char* technology : {"docker", "podman", "rkt"}) {
      const xml::Element container = bundle.first_child(technology);
      if (!container) continue;
      const auto number = [&](std::string_view name, std::size_t unset) {
        return largest({container.attribute_or(name, "")}, unset);
      };
      ResourceRule part = rule;
      part.needs_fencing = rule.needs_fencing && requires_fencing(meta);
      part.agent = {"ocf", "heartbeat", "IPaddr2"};
      rules_.addresses.emplace(bundle.id(), part);
      part.agent.type = technology;
      rule.promotable = container.attribute("promoted-max") || container.attribute("masters");
      rule.most_promoted = number("promoted-max", number("masters", 1));
      rule.most_active = number("replicas", rule.most_promoted);
      rule.unique = number("replicas-per-host", 1) > 1;
      for (std::size_t i = 0; i < std::min(rule.most_active, kMostReplicas); ++i) {
        const std::string id = base::cat(bundle.id(), "-", technology, "-", i);
        rules_.resources[id] = part;
        if (bundle.first_child("primitive"))
          rules_.remotes[base::cat(bundle.id(), "-", i)].machine = id;
      }
    }
    rule.bundled = true;
    read_children(bundle, meta, rule);
  }

  static bool requires_fencing(const Settings& meta) {
    return !meta.may_be("requires", "quorum") && !meta.may_be("requires", "nothing");
  }

  bool is_stateless(xml::Element primitive, const Settings& meta, const ResourceRule& rule) const {
    if (!meta.may_be_true("stateless")) return false;
    if (!meta.may_be("requires", "") && requires_fencing(meta)) return false;
    const bool is_node = !meta.may_be("remote-node", "");
    return model::may_be_stateless(
        {.traits = model::traits_of(rule.agent),
         .is_instance = cib::has_instances(primitive),
         .migrates = std::ranges::all_of(meta.values("allow-migrate"), model::is_true),
         .is_node = is_node});
  }

  /// The values that the defaults, a primitive and its template give to a setting of an operation.
  std::vector<std::string_view> operation_values(const std::array<xml::Element, 2>& owners,
                                                 std::string_view task,
                                                 std::string_view name) const {
    const Settings defaults(configuration_, configuration_.first_child("op_defaults"), nullptr,
                            "meta_attributes", task);
    std::vector<std::string_view> out = defaults.values(name);
    for (const xml::Element owner : owners) {
      xml::Element operations = owner ? owner.first_child("operations") : owner;
      if (operations) operations = cib::resolve_reference(configuration_, operations);
      if (!operations) continue;
      for (const xml::Element op : operations.children("op")) {
        if (op.attribute("name") != task) continue;
        out.push_back(op.attribute_or(name, ""));
        std::ranges::copy(Settings(configuration_, op, nullptr).values(name),
                          std::back_inserter(out));
      }
    }
    return out;
  }

  void read_operations(const std::array<xml::Element, 2>& owners, ResourceRule& rule) const {
    const std::vector<std::string_view> on_stop = operation_values(owners, "stop", "on-fail");
    rule.ignores_failed_stop = is_listed(on_stop, "ignore");
    rule.has_stop_policy = is_listed(on_stop, "fence") || is_listed(on_stop, "block");
    rule.ignores_failed_probe = is_listed(operation_values(owners, "monitor", "on-fail"), "ignore");
    for (const std::string_view timeout : operation_values(owners, "stop", "timeout")) {
      const std::chrono::milliseconds length(model::read_interval_ms(timeout).value_or(0));
      rule.stop_timeout = std::max(rule.stop_timeout, length);
    }
  }

  void read_primitive(xml::Element primitive, const Settings& outer, ResourceRule rule) {
    const auto name = primitive.attribute("template");
    const xml::Element pattern =
        name ? configuration_.first_child("resources").first_child("template", *name)
             : xml::Element();
    const xml::Element source = pattern ? pattern : primitive;
    rule.agent = {std::string(source.attribute_or("class", "")),
                  std::string(source.attribute_or("provider", "")),
                  std::string(source.attribute_or("type", ""))};
    const std::string id(primitive.id());
    const Settings of_template(configuration_, pattern, &outer);
    const Settings meta(configuration_, primitive, &of_template);
    if (!is_service(rule.agent)) {
      if (rule.agent.type == "remote")
        rules_.remotes[id].machine = meta.values("container").front();
      return;
    }
    for (const std::string_view guest : meta.values("remote-node")) {
      if (!guest.empty()) rules_.remotes[std::string(guest)].machine = id;
    }
    const bool stateless = is_stateless(primitive, meta, rule);
    if (stateless) rule.most_active = kUnlimited;
    rule.needs_fencing = rule.needs_fencing && requires_fencing(meta) && !stateless;
    rule.unmanaged =
        rule.unmanaged || meta.is_true("maintenance") || !meta.is_true("is-managed", true);
    rule.gated = meta.may_be("container", "");
    read_operations({primitive, pattern}, rule);
    rule.text_hash =
        base::fnv1a(xml::to_string(primitive) + (pattern ? xml::to_string(pattern) : ""));
    rules_.resources[id] = std::move(rule);
  }

  xml::Element configuration_;
  Settings properties_;
  Rules rules_;
};

}  // namespace

const ResourceRule* Rules::find(std::string_view id) const {
  const auto found = resources.find(model::without_instance(id));
  if (found != resources.end()) return &found->second;
  const std::size_t infix = id.rfind("-ip-");
  const auto address = addresses.find(id.substr(0, infix));
  return infix != std::string_view::npos && address != addresses.end() ? &address->second : nullptr;
}

const ResourceRule& Rules::of(std::string_view id) const {
  const ResourceRule* const rule = find(id);
  return rule != nullptr ? *rule : unconfigured;
}

bool is_service(const Agent& agent) {
  return agent.standard != "stonith" && !(agent.provider == "pacemaker" && agent.type == "remote");
}

Rules read_rules(xml::Element configuration) {
  return configuration ? RuleReader(configuration).read() : Rules();
}

}  // namespace systole::crmd::interlock
