#include <algorithm>

#include "crmd/tools/crm_resource/commands.h"
#include "crmd/tools/crm_resource/options.h"
#include "lib/base/strings.h"
#include "lib/cli/printable_line.h"
#include "lib/model/scalars.h"
#include "policy/render/words.h"
#include "policy/status/queries.h"

namespace systole::crmd::crm_resource {
namespace {

using cli::ExitCode;
using policy::RscId;

/// What the configuration says that can keep a resource from running.
struct Findings {
  std::string resource;
  bool remain_stopped = false;
  bool unpromoted = false;
  bool unmanaged = false;
  std::string locked_to = {};
  bool unhealthy = false;
};

/// Whether the node's health keeps everything away, by the strategies that do not weigh it.
bool is_unhealthy(const policy::Status& status, policy::NodeId id) {
  const policy::ClusterOptions& options = status.options;
  if (options.health_strategy != policy::HealthStrategy::kOnlyGreen &&
      options.health_strategy != policy::HealthStrategy::kMigrateOnRed) {
    return false;
  }
  const policy::AttributeTable& attributes = status.node(id).attributes;
  return std::any_of(attributes.begin(), attributes.end(), [&](const model::NameValue& entry) {
    const auto score = model::read_score(entry.value, options.health);
    return entry.name.starts_with("#health") && score && score->value() < 0;
  });
}

/// Whether no healthy node is left among those that were asked about.
bool lacks_health(const Context& context) {
  const policy::Status& status = context.status();
  if (context.node()) return is_unhealthy(status, *context.node());
  const std::vector<policy::NodeId>& nodes = status.node_order;
  return !nodes.empty() && std::all_of(nodes.begin(), nodes.end(), [&](policy::NodeId node) {
    return is_unhealthy(status, node);
  });
}

/// What holds for the resource, told of the collective resource that it is in.
Findings examine(const Context& context, RscId id) {
  const policy::Status& status = context.status();
  const policy::Resource& resource = status.resource(id);
  const policy::Resource& top = status.resource(policy::top_of(status, id));
  Findings findings{.resource = std::string(top.id)};
  const policy::Role wanted = policy::parse_role(resource.meta.value_or("target-role", "Started"));
  findings.remain_stopped = wanted == policy::Role::kStopped;
  findings.unpromoted =
      wanted == policy::Role::kUnpromoted && top.is_clone() && top.clone.promotable;
  findings.unmanaged = !resource.managed && !resource.blocked;
  if (const std::optional<policy::NodeId> node = resource.lock_node; node) {
    findings.locked_to = status.node(*node).name;
  }
  findings.unhealthy = lacks_health(context);
  return findings;
}

void show_findings(Context& context, const Findings& findings, cli::Element* parent) {
  const std::string& id = findings.resource;
  if (parent != nullptr) {
    cli::Element& check = parent->add("check");
    check.set("id", id);
    if (findings.remain_stopped) check.set("remain_stopped", true);
    if (findings.unpromoted) check.set("promotable", false);
    if (findings.unmanaged) check.set("unmanaged", true);
    if (!findings.locked_to.empty()) check.set("locked-to", findings.locked_to);
    if (findings.unhealthy) check.set("unhealthy", true);
    return;
  }
  if (findings.remain_stopped) {
    cli::print_line(context.out,
                    base::cat("Configuration specifies '", id, "' should remain stopped"));
  }
  if (findings.unpromoted) {
    cli::print_line(context.out,
                    base::cat("Configuration specifies '", id, "' should not be promoted"));
  }
  if (findings.unmanaged) {
    cli::print_line(
        context.out,
        base::cat("Configuration prevents cluster from stopping or starting unmanaged '", id, "'"));
  }
  if (!findings.locked_to.empty()) {
    cli::print_line(context.out, base::cat("'", id, "' is locked to node ", findings.locked_to,
                                           " due to shutdown"));
  }
  if (findings.unhealthy) {
    const bool only_green =
        context.status().options.health_strategy == policy::HealthStrategy::kOnlyGreen;
    cli::print_line(context.out, base::cat("'", id, "' cannot run on unhealthy nodes due to ",
                                           "node-health-strategy='",
                                           only_green ? "only-green" : "migrate-on-red", "'"));
  }
}

bool runs(const Context& context, RscId resource) {
  const std::vector<Place> places = places_of(context.status(), {resource});
  if (!context.node()) return !places.empty();
  return std::any_of(places.begin(), places.end(),
                     [&](const Place& place) { return place.node == *context.node(); });
}

void explain_one(Context& context, RscId resource, cli::Element* parent) {
  const std::string_view name = context.status().resource(resource).id;
  const bool is_running = runs(context, resource);
  const std::string where = context.node() ? " on host " + context.node_name() : "";
  cli::print_line(context.out, base::cat("Resource ", name,
                                         is_running ? " is running" : " is not running", where));
  cli::Element* element = parent;
  if (parent != nullptr && context.id().empty()) {
    element = &parent->add("resource");
    element->set("id", name).set("running", is_running);
    if (context.node()) element->set("host", context.node_name());
  }
  show_findings(context, examine(context, resource), element);
}

}  // namespace

void warn_of_obstacles(Context& context, RscId resource) {
  show_findings(context, examine(context, resource), nullptr);
}

ExitCode explain(Context& context) {
  const policy::Status& status = context.status();
  cli::Element* parent = context.out.is_structured() ? &context.out.root().add("reason") : nullptr;
  if (!context.id().empty()) {
    const bool is_running = runs(context, context.resource_id());
    if (parent != nullptr && !context.node()) parent->set("running", is_running);
    if (parent != nullptr && context.node() && is_running) {
      parent->set("running_on", context.node_name());
    }
    explain_one(context, context.resource_id(), parent);
    return ExitCode::kOk;
  }
  if (parent != nullptr) parent = &parent->add("resources");
  const std::vector<RscId>& shown =
      context.node() ? status.node(*context.node()).active : status.top_level;
  for (const RscId resource : shown) explain_one(context, resource, parent);
  return ExitCode::kOk;
}

}  // namespace systole::crmd::crm_resource
