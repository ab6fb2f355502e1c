#include <algorithm>

#include "crmd/admin/cli/check/fixes.h"
#include "crmd/admin/cli/check/rules.h"
#include "fencing/core/device.h"
#include "lib/base/strings.h"
#include "lib/text/time_text.h"
#include "policy/digest/digest.h"
#include "policy/status/operation_meta.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using policy::Role;

/// An operation that the cluster may run for a resource.
struct Operation {
  std::string_view name;
  std::int64_t interval_ms = 0;
  bool promoted = false;                           ///< a monitor of the promoted role
  const model::OperationConfig* config = nullptr;  ///< null if it is not configured
};

bool is_for_promoted(const model::OperationConfig& op) {
  const model::Text* role = model::find_value(op.attributes, "role");
  return role != nullptr && policy::parse_role(*role) == Role::kPromoted;
}

bool watches_running_resource(const model::OperationConfig& op) {
  const model::Text* role = model::find_value(op.attributes, "role");
  return op.name == "monitor" && op.interval_ms > 0 &&
         (role == nullptr || policy::parse_role(*role) != Role::kStopped);
}

/// The monitors that run. The cluster ignores a monitor that has the interval of an earlier one.
std::vector<Operation> active_monitors(const policy::Resource& resource) {
  std::vector<Operation> monitors;
  for (const model::OperationConfig& op : resource.config->operations) {
    if (watches_running_resource(op) && policy::is_enabled(op) &&
        policy::find_operation(resource, op.name, op.interval_ms) == &op) {
      monitors.push_back({op.name, op.interval_ms, is_for_promoted(op), &op});
    }
  }
  return monitors;
}

bool has_monitor(const policy::Resource& resource, bool promoted) {
  const std::vector<Operation> monitors = active_monitors(resource);
  return std::any_of(monitors.begin(), monitors.end(),
                     [promoted](const Operation& each) { return each.promoted == promoted; });
}

std::vector<Operation> operations_of(const Facts& facts, policy::RscId id) {
  const policy::Resource& resource = facts.status.resource(id);
  std::vector<std::string_view> names = {"start", "stop"};
  if (policy::in_promotable(facts.status, id)) names.insert(names.end(), {"promote", "demote"});
  if (resource.allow_migrate) names.insert(names.end(), {"migrate_to", "migrate_from"});
  const auto clone = policy::clone_of(facts.status, id);
  if (clone && facts.status.resource(*clone).clone.notify) names.emplace_back("notify");
  std::vector<Operation> operations = active_monitors(resource);
  for (const std::string_view name : names) {
    operations.push_back({name, 0, false, policy::find_operation(resource, name, 0)});
  }
  return operations;
}

Milliseconds timeout_of(const Facts& facts, policy::RscId id, const Operation& op) {
  const policy::AttributeTable meta =
      policy::operation_meta_of(facts.status, id, op.name, op.interval_ms, op.config);
  return Milliseconds(policy::timeout_ms(facts.status, id, op.name, op.interval_ms, meta));
}

/// The agent's advice for the operation: the entry for its role, or else the first of that name.
const ocf::ActionMetadata* advice_for(const Facts& facts, const policy::Resource& resource,
                                      const Operation& op) {
  const ocf::Metadata* metadata = facts.metadata(resource);
  if (metadata == nullptr) return nullptr;
  for (const ocf::ActionMetadata& action : metadata->actions) {
    const bool promoted = policy::parse_role(action.role) == Role::kPromoted;
    if (action.name == op.name && promoted == op.promoted) return &action;
  }
  return metadata->action(op.name);
}

std::string add_operation(const Facts& facts, const policy::Resource& resource, const Operation& op,
                          XmlAttributes more) {
  const std::string interval = cib_duration(Milliseconds(op.interval_ms));
  XmlAttributes attributes = {
      {"id", unused_id(facts, cat(resource.base_id, "-", op.name, "-", interval))},
      {"name", std::string(op.name)},
      {"interval", interval}};
  attributes.insert(attributes.end(), more.begin(), more.end());
  return modify_element(xml_element("primitive", {{"id", std::string(resource.base_id)}},
                                    xml_element("operations", {}, xml_element("op", attributes))));
}

std::string set_timeout(const Facts& facts, const policy::Resource& resource, const Operation& op,
                        Milliseconds timeout) {
  const std::string value = cib_duration(timeout);
  // `systole set` changes all operations of one name, and monitors differ in interval and role.
  if (op.name == "start" || op.name == "stop") {
    return set_parameter(resource.base_id, cat(op.name, ".timeout"), value);
  }
  if (op.config == nullptr) return add_operation(facts, resource, op, {{"timeout", value}});
  return modify_element(
      xml_element("op", {{"id", std::string(op.config->id)}, {"timeout", value}}));
}

/// Adds a monitor for the role, or repairs one that is disabled or ignored. `taken` holds the
/// intervals that earlier commands of the same finding use.
std::string provide_monitor(const Facts& facts, const policy::Resource& resource, bool promoted,
                            std::set<std::int64_t>& taken) {
  Operation op{.name = "monitor", .promoted = promoted};
  const ocf::ActionMetadata* advice = advice_for(facts, resource, op);
  const ocf::ActionMetadata usual;
  if (advice == nullptr) advice = &usual;
  op.interval_ms = advice->interval.value_or(Milliseconds::zero()).count();
  if (op.interval_ms <= 0) op.interval_ms = resource.is_fence_device() ? 60000 : 10000;
  const auto& configured = resource.config->operations;
  const auto broken = std::find_if(configured.begin(), configured.end(), [&](const auto& each) {
    return watches_running_resource(each) && is_for_promoted(each) == promoted;
  });
  if (broken != configured.end()) op.interval_ms = broken->interval_ms;
  for (auto each = configured.begin(); each != configured.end(); ++each) {
    if (each != broken && each->name == "monitor") taken.insert(each->interval_ms);
  }
  while (!taken.insert(op.interval_ms).second) op.interval_ms += 1000;
  if (broken != configured.end()) {
    return modify_element(
        xml_element("op", {{"id", std::string(broken->id)},
                           {"interval", cib_duration(Milliseconds(op.interval_ms))},
                           {"enabled", "true"}}));
  }
  XmlAttributes more;
  if (advice->timeout) more.emplace_back("timeout", cib_duration(*advice->timeout));
  if (promoted) more.emplace_back("role", facts.promoted_role);
  return add_operation(facts, resource, op, std::move(more));
}

std::string label_of(const Operation& op) {
  if (op.interval_ms == 0) return std::string(op.name);
  return cat(op.name, " every ", cib_duration(Milliseconds(op.interval_ms)));
}

/// The longest timeout that the resource's unit needs on any node, or zero.
Milliseconds needed_by_unit(const Facts& facts, std::string_view resource,
                            std::string_view operation) {
  Milliseconds longest{};
  for (const auto& [node, answers] : facts.standby) {
    const auto report = answers.units.find(std::string(resource));
    // The cluster extends the timeouts by itself on the other nodes.
    if (!is_remote_node(facts, node)) continue;
    // If the unit has no limit, any timeout is the administrator's choice.
    if (report == answers.units.end() || report->second.unit.has_unlimited(operation)) continue;
    longest = std::max(longest, report->second.unit.needed_timeout(operation).value_or(longest));
  }
  return longest;
}

constexpr std::string_view kTimeoutConsequence =
    "An operation that times out counts as failed, and a stop that fails gets the node fenced.";

/// Whether the constraint names the resource, or a group, clone or tag that contains it.
bool depends_on(const Facts& facts, policy::RscId id, const model::TicketConstraint& ticket) {
  std::set<std::string_view> named = {ticket.resource};
  for (const model::ResourceSet& set : ticket.sets)
    named.insert(set.resources.begin(), set.resources.end());
  for (const model::Tag& tag : facts.snapshot().tags) {
    if (named.contains(tag.id)) named.insert(tag.references.begin(), tag.references.end());
  }
  for (std::optional<policy::RscId> each = id; each; each = facts.status.resource(*each).parent) {
    if (named.contains(facts.status.resource(*each).base_id)) return true;
  }
  return false;
}

}  // namespace

Findings find_missing_monitors(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    if (policy::in_promotable(facts.status, id) || has_monitor(resource, false) ||
        resource.agent.type == fencing::kWatchdogAgent) {
      continue;
    }
    std::set<std::int64_t> taken;
    findings.push_back(
        {.subject = std::string(resource.base_id),
         .problem = cat(resource.base_id, " has no recurring monitor."),
         .consequence = resource.is_fence_device()
                            ? "Nobody notices that the device is broken until a fencing fails."
                            : "The cluster does not notice when the resource fails.",
         .fix = "Add a monitor.",
         .commands = {provide_monitor(facts, resource, false, taken)}});
  }
  return findings;
}

Findings find_missing_role_monitors(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    if (!policy::in_promotable(facts.status, id)) continue;
    const policy::Resource& resource = facts.status.resource(id);
    std::vector<std::string> roles;
    std::vector<std::string> commands;
    std::set<std::int64_t> taken;
    for (const bool promoted : {true, false}) {
      if (has_monitor(resource, promoted)) continue;
      roles.emplace_back(promoted ? "promoted" : "unpromoted");
      commands.push_back(provide_monitor(facts, resource, promoted, taken));
    }
    if (roles.empty()) continue;
    findings.push_back(
        {.subject = std::string(resource.base_id),
         .problem = cat("No monitor runs for the ", base::join(roles, " or "), " role of ",
                        resource.base_id, "."),
         .consequence = "The cluster does not notice when an instance in that role fails.",
         .fix = "Give each role a monitor. Their intervals must differ.",
         .commands = std::move(commands)});
  }
  return findings;
}

Findings find_timeouts_below_advice(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    if (resource.is_fence_device()) continue;
    std::vector<std::string> parts;
    std::vector<std::string> commands;
    for (const Operation& op : operations_of(facts, id)) {
      const ocf::ActionMetadata* advice = advice_for(facts, resource, op);
      // A unit gives no advice. Its metadata covers systemd's default of 90 s for a start or stop.
      if (advice == nullptr || (resource.agent.standard != "ocf" && op.name == "monitor")) continue;
      const Milliseconds advised = advice->timeout.value_or(Milliseconds::zero());
      const Milliseconds timeout = timeout_of(facts, id, op);
      if (timeout >= advised) continue;
      parts.push_back(
          cat(label_of(op), " has ", cib_duration(timeout), " instead of ", cib_duration(advised)));
      commands.push_back(set_timeout(facts, resource, op, advised));
    }
    if (parts.empty()) continue;
    findings.push_back({.subject = std::string(resource.base_id),
                        .problem = cat(resource.base_id, " has timeouts below its agent's advice: ",
                                       base::join(parts, ", "), "."),
                        .consequence = std::string(kTimeoutConsequence),
                        .fix = "Raise the timeouts.",
                        .commands = std::move(commands)});
  }
  return findings;
}

Findings find_timeouts_below_unit(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    std::vector<std::string> parts;
    std::vector<std::string> commands;
    for (const std::string_view name : {"start", "stop"}) {
      const Operation op{name, 0, false, policy::find_operation(resource, name, 0)};
      const Milliseconds needed = needed_by_unit(facts, resource.base_id, name);
      const Milliseconds timeout = timeout_of(facts, id, op);
      if (timeout >= needed) continue;
      parts.push_back(
          cat(name, " has ", cib_duration(timeout), " instead of ", cib_duration(needed)));
      commands.push_back(set_timeout(facts, resource, op, needed));
    }
    if (parts.empty()) continue;
    findings.push_back(
        {.subject = std::string(resource.base_id),
         .problem = cat(resource.base_id, " has less time than systemd gives its unit: ",
                        base::join(parts, ", "), "."),
         .consequence = std::string(kTimeoutConsequence),
         .fix = "Raise the timeouts, or lower those of the unit.",
         .commands = std::move(commands)});
  }
  return findings;
}

Findings find_short_ticket_waits(const Facts& facts) {
  std::map<std::string_view, std::pair<Milliseconds, std::string_view>> slowest;
  for (const model::Constraint& constraint : facts.snapshot().constraints) {
    const auto* ticket = std::get_if<model::TicketConstraint>(&constraint);
    if (ticket == nullptr || ticket->loss_policy == "fence") continue;
    for (const policy::RscId id : facts.primitives) {
      if (!depends_on(facts, id, *ticket)) continue;
      const policy::Resource& resource = facts.status.resource(id);
      const Operation stop{"stop", 0, false, policy::find_operation(resource, "stop", 0)};
      auto& known = slowest[ticket->ticket];
      known = std::max(known, {timeout_of(facts, id, stop), resource.base_id});
    }
  }
  Findings findings;
  for (const auto& [ticket, stop] : slowest) {
    const auto wait = facts.ticket_waits.find(ticket);
    if (wait == facts.ticket_waits.end() || wait->second > stop.first) continue;
    findings.push_back(
        {.subject = std::string(ticket),
         .problem = cat("Another site takes the ticket ", ticket, " ", cib_duration(wait->second),
                        " after it has expired, but the stop of ", stop.second, " may take ",
                        cib_duration(stop.first), "."),
         .consequence = "The service can run at both sites at once.",
         .fix = "In booth's configuration on all sites and arbitrators, raise acquire-after above "
                "the time to stop the service and to fence its node.",
         .commands = {}});
  }
  return findings;
}

Findings find_timeouts_near_durations(const Facts& facts) {
  Findings findings;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    std::vector<std::string> parts;
    std::vector<std::string> commands;
    for (const Operation& op : operations_of(facts, id)) {
      const Durations* durations = facts.durations_of(resource, op.name, op.interval_ms);
      const Milliseconds timeout = timeout_of(facts, id, op);
      if (durations == nullptr || durations->longest * 4 < timeout * 3) continue;
      const Milliseconds enough = std::chrono::ceil<std::chrono::seconds>(2 * durations->longest);
      parts.push_back(cat(label_of(op), " took ", text::duration_text(durations->longest), " of ",
                          cib_duration(timeout)));
      const bool overridden =
          resource.is_fence_device() && op.name != "stop" &&
          policy::parameters_on(facts.status, id, std::nullopt).contains("pcmk_monitor_timeout");
      if (overridden) {
        commands.push_back(
            set_parameter(resource.base_id, "pcmk_monitor_timeout", cib_duration(enough)));
      }
      commands.push_back(set_timeout(facts, resource, op, enough));
    }
    if (parts.empty()) continue;
    findings.push_back({.subject = std::string(resource.base_id),
                        .problem = cat(resource.base_id, " has come close to its timeouts: ",
                                       base::join(parts, ", "), "."),
                        .consequence = std::string(kTimeoutConsequence),
                        .fix = "Allow twice the longest duration.",
                        .commands = std::move(commands)});
  }
  return findings;
}

}  // namespace systole::crmd::check_command
