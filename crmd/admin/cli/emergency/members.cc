#include "crmd/admin/cli/emergency/members.h"

#include <algorithm>
#include <map>

#include "crmd/admin/change/editing.h"
#include "crmd/facts/source.h"
#include "lib/base/strings.h"
#include "policy/plan.h"

namespace systole::crmd::emergency_command {
namespace {

using base::cat;
using model::AgentRole;

std::vector<xml::Element> elements_named(xml::Element root, std::string_view tag) {
  if (!root) return {};
  std::vector<xml::Element> found = change::elements_in(root);
  std::erase_if(found, [&](xml::Element each) { return !each.is(tag); });
  return found;
}

/// Removes what only says whether and where the cluster runs a resource. The order stays, and so do
/// the tickets, because another site may serve.
void remove_placement(xml::Element configuration) {
  for (const char* tag : {"rsc_location", "rsc_colocation", "cluster_property_set", "node"}) {
    for (xml::Element each : elements_named(configuration, tag)) each.remove();
  }
  std::vector<xml::Element> owners = change::elements_in(configuration);
  std::erase_if(owners, [](xml::Element each) { return !each.first_child(change::kMeta); });
  for (const xml::Element owner : owners) {
    for (const char* name : {"is-managed", "maintenance"})
      change::remove_value(owner, change::kMeta, name);
    // Somebody has stopped a single member of a group for a reason that still applies.
    if (!owner.parent().is("group")) change::remove_value(owner, change::kMeta, "target-role");
  }
}

/// A cluster in which `node` is alone and idle, has quorum, and may promote everything.
xml::Document lone_cib(xml::Element stored, xml::Element node) {
  xml::Document document = xml::Document::copy_of(stored);
  xml::Element cib = document.root();
  const xml::Element configuration = cib.first_child("configuration");
  remove_placement(configuration);
  change::set_property(configuration, "stonith-enabled", "false");
  change::set_property(configuration, "enable-startup-probes", "false");
  const xml::Element own = configuration.first_child("nodes").append_copy(node);
  for (const char* name : {"standby", "maintenance"})
    change::remove_value(own, change::kInstance, name);
  cib.set_attribute("have-quorum", "1");
  cib.set_attribute("dc-uuid", node.id());
  if (xml::Element status = cib.first_child("status")) status.remove();
  xml::Element state = cib.append("status").append("node_state");
  for (const auto& [name, value] : {std::pair<std::string_view, std::string_view>{"id", node.id()},
                                    {"uname", node.attribute_or("uname", "")},
                                    {"in_ccm", "true"},
                                    {"crmd", "online"},
                                    {"join", "member"},
                                    {"expected", "member"}}) {
    state.set_attribute(name, value);
  }
  const xml::Element attributes = change::append_with_id(state, "transient_attributes", "lone");
  for (const xml::Element each : elements_named(configuration, "primitive")) {
    if (!each.parent().is("resources") && !each.parent().is("group"))
      change::set_value(attributes, change::kInstance, cat("master-", each.id()), "1");
  }
  return document;
}

base::Milliseconds stop_timeout_of(xml::Element primitive) {
  for (const xml::Element each : elements_named(primitive, "op")) {
    if (each.attribute("name") == "stop")
      return base::parse_duration(each.attribute_or("timeout", "")).value_or({});
  }
  return {};
}

Member member_of(const model::GraphAction& action, xml::Element configuration) {
  const model::GraphResource& resource = *action.resource;
  Member member{.id = std::string(resource.id.substr(0, resource.id.find(':'))),
                .agent = {std::string(resource.standard), std::string(resource.provider),
                          std::string(resource.type)}};
  model::for_each_attribute(action, [&](std::string_view name, std::string_view value) {
    member.parameters.emplace_back(name, value);
  });
  member.start_timeout = base::Milliseconds(
      base::parse_integer<std::int64_t>(member.parameter("CRM_meta_timeout")).value_or(0));
  member.stop_timeout = std::max(member.start_timeout,
                                 stop_timeout_of(xml::find(configuration, "primitive", member.id)));
  return member;
}

/// Collects actions behind those that they wait for.
class StartOrder {
 public:
  explicit StartOrder(const model::TransitionGraph& graph) {
    for (const model::Synapse& each : graph.synapses) unvisited_.emplace(each.action.id, &each);
  }

  void add(std::uint32_t id) {
    const auto entry = unvisited_.extract(id);
    if (entry.empty()) return;
    for (const std::uint32_t input : entry.mapped()->inputs) add(input);
    if (is_needed(entry.mapped()->action)) actions_.push_back(&entry.mapped()->action);
  }

  static bool is_needed(const model::GraphAction& action) {
    return action.kind == model::GraphActionKind::kResource && action.resource &&
           (action.operation == "start" || action.operation == "promote");
  }

  const std::vector<const model::GraphAction*>& actions() const { return actions_; }

 private:
  std::map<std::uint32_t, const model::Synapse*> unvisited_;
  std::vector<const model::GraphAction*> actions_;
};

base::Result<void> add_service(const std::string& service, xml::Element configuration,
                               const model::TransitionGraph& graph, StartOrder& order) {
  const auto found = change::find_resource(configuration, service);
  if (!found)
    return {base::Errc::kNotFound, cat("the stored configuration has no service '", service, "'")};
  if (!found->parent().is("resources")) {
    return {base::Errc::kUsage,
            cat(service, " is a part of ", found->parent().id(), "; name the whole service")};
  }
  if (found->is("bundle"))
    return {base::Errc::kUnsupported, cat(service, " is a bundle, which needs the cluster")};
  bool starts = false;
  for (const model::Synapse& each : graph.synapses) {
    if (!StartOrder::is_needed(each.action)) continue;
    const std::string_view id = each.action.resource->id;
    if (!xml::find(*found, "primitive", id.substr(0, id.find(':')))) continue;
    order.add(each.action.id);
    starts = true;
  }
  if (starts) return {};
  return {base::Errc::kUnsupported,
          cat("the cluster would not start ", service,
              " either: it needs a ticket, or a resource that is stopped")};
}

base::Result<Members> members_of(const StartOrder& order, xml::Element configuration) {
  Members members;
  for (const model::GraphAction* action : order.actions()) {
    Member member = member_of(*action, configuration);
    const bool is_own_mirror = member.is(AgentRole::kMirror) && member.traits().is_native;
    // Other agents choose the copy to promote through the cluster's attributes.
    if ((action->operation == "promote" && !is_own_mirror) || member.is(AgentRole::kFenceDevice) ||
        ocf::to_string(member.agent) == "ocf:pacemaker:remote") {
      return {base::Errc::kUnsupported, cat(member.id, " (", ocf::to_string(member.agent),
                                            ") cannot run without the cluster")};
    }
    if (member.is(AgentRole::kCheck) || member.is(AgentRole::kReach)) continue;
    if (std::ranges::count(members, member.id, &Member::id) == 0)
      members.push_back(std::move(member));
  }
  return members;
}

}  // namespace

std::string Member::parameter(std::string_view name) const {
  const auto found =
      std::ranges::find_if(parameters, [&](const auto& each) { return each.first == name; });
  return found == parameters.end() ? "" : found->second;
}

base::Result<Members> plan_members(xml::Element cib, const std::vector<std::string>& services,
                                   const std::string& node) {
  const std::vector<xml::Element> nodes = elements_named(cib.first_child("configuration"), "node");
  const auto own = std::ranges::find_if(nodes, [&](xml::Element each) {
    return each.parent().is("nodes") &&
           base::equal_ignoring_case(each.attribute_or("uname", ""), node);
  });
  if (own == nodes.end())
    return {base::Errc::kNotFound, cat("the stored configuration has no node '", node, "'")};
  const xml::Document lone = lone_cib(cib, *own);
  const auto snapshot = facts::Source().read_snapshot(lone.root(), false);
  if (!snapshot) return snapshot.error();
  const policy::Plan plan = policy::plan(*snapshot);
  const xml::Element configuration = lone.root().first_child("configuration");
  StartOrder order(plan.graph);
  for (const std::string& service : services) {
    if (auto added = add_service(service, configuration, plan.graph, order); !added)
      return added.error();
  }
  return members_of(order, configuration);
}

std::vector<std::string> mirrors_of(const Members& members) {
  std::vector<std::string> names;
  for (const Member& member : members) {
    if (member.is(AgentRole::kMirror)) names.push_back(member.identity());
  }
  return names;
}

}  // namespace systole::crmd::emergency_command
