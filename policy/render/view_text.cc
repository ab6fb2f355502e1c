#include "policy/render/view_text.h"

#include <algorithm>
#include <map>
#include <vector>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/local_time.h"
#include "lib/cli/table.h"
#include "policy/render/service_messages.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"
#include "policy/view/without_fencing.h"
#include "policy/view/witness.h"

namespace systole::policy::render {
namespace {

using cli::Row;
using cli::Tone;

Tone tone_of(view::Health health) {
  if (health == view::Health::kHealthy) return Tone::kGood;
  return health == view::Health::kDegraded ? Tone::kWarning : Tone::kBad;
}

/// An empty line and the table, or nothing if there is only the heading.
std::string section_text(const std::vector<Row>& rows, const cli::Terminal& terminal) {
  return rows.size() < 2 ? "" : "\n" + cli::table_text(rows, terminal);
}

std::string headline(const view::View& view, const cli::Terminal& terminal) {
  const view::Cluster& cluster = view.cluster;
  const std::string_view health = view.health == view::Health::kHealthy    ? "is healthy"
                                  : view.health == view::Health::kDegraded ? "is DEGRADED"
                                                                           : "has resources DOWN";
  return base::cat("Cluster ", cluster.name ? base::printable(*cluster.name) + " " : "",
                   terminal.paint(tone_of(view.health), health), " (",
                   cluster.dc ? "DC " + base::printable(*cluster.dc) : "no DC",
                   cluster.quorate ? ", quorum" : ", no quorum",
                   cluster.fencing_enabled ? "" : ", fencing disabled",
                   view::runs_without_fencing(view) ? ", stateless services without fencing" : "",
                   ")\n");
}

std::string version_text(const view::Cluster& cluster, const cli::Terminal& terminal) {
  if (cluster.versions.empty()) return {};
  const std::string message = version_message(cluster);
  if (cluster.versions.size() == 1) return base::printable(message) + "\n";
  return terminal.paint(Tone::kWarning, message) + "\n";
}

std::string witness_text(const view::View& view) {
  const std::string summary = witness_summary(view);
  return summary.empty() ? "" : base::printable(summary) + ".\n";
}

std::string_view split_condition(const view::View& view) {
  if (view::uses_witness(view))
    return view::sole_node(*view.cluster.witness).empty() ? " if it reaches the witness" : "";
  return view.cluster.takes_turns ? " unless its service network is down"
                                  : " if it reaches the quorum device";
}

std::string split_text(const view::View& view) {
  const view::Cluster& cluster = view.cluster;
  if (!cluster.split_winner) return {};
  return base::cat("If the nodes lose contact, ", base::printable(*cluster.split_winner), " wins",
                   split_condition(view), ".\n");
}

std::string problems_text(const view::View& view, const cli::Terminal& terminal) {
  if (view.problems.empty()) return {};
  std::string text = "\nProblems:\n";
  for (const view::Problem& problem : view.problems) {
    if (problem.shown.empty()) continue;
    std::string line =
        base::cat("  * ", problem.severity == view::Health::kDown ? "DOWN: " : "", problem.shown);
    if (problem.since) {
      line += base::cat(problem.is_event ? ", at " : ", since ",
                        cli::sortable_time_text(problem.since->time_since_epoch().count()));
    }
    text += base::cat(terminal.paint(tone_of(problem.severity), line), "\n");
  }
  return text;
}

std::string next_actions_text(const view::View& view) {
  std::string attempts;
  for (const view::Resource& resource : view.resources) {
    if (!resource.next_attempt) continue;
    const std::string id = base::printable(resource.id);
    attempts +=
        base::cat("  * Try ", id, " again in ", (*resource.next_attempt - view.time).count(),
                  " s (systole cleanup ", id, " tries it now)\n");
  }
  if (view.pending_operations.empty() && view.planned_actions.empty() && attempts.empty() &&
      !view.partial) {
    return view.problems.empty() ? "" : "\nNext: the cluster plans no changes.\n";
  }
  std::string text = "\nNext:\n";
  for (const view::PendingOperation& pending : view.pending_operations) {
    text += base::printable(base::cat("  * In progress: ", pending.operation, " of ",
                                      pending.resource, " on ", pending.node));
    text += '\n';
  }
  for (const view::PlannedAction& action : view.planned_actions) {
    text += base::cat("  * ", base::printable(action_message(action)), "\n");
  }
  text += attempts;
  if (view.partial) {
    text +=
        "  * The plan is unknown, because access control hides a part of the CIB from you. The\n"
        "    problems and resources may be incomplete.\n";
  }
  return text;
}

std::string_view state_text(const view::Resource& resource) {
  return resource.obstacle == view::Obstacle::kHeld ? "held" : name_of(resource.state);
}

/// Scripts find a resource's line by its first word, so these rows do not begin with the name.
/// They also avoid the word "healthy", which scripts look for in the headline.
std::vector<Row> service_table(const view::View& view) {
  constexpr std::size_t kMostNodesNamed = 3;
  const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : text; };
  std::vector<Row> rows = {
      {"HEALTH", "SERVICE", "STATE", "NODE", "ADDRESS", "MIRROR", "STANDBY", "NOTES"}};
  for (const view::Service& service : view.services) {
    const view::Resource& top = view.resources[service.main];
    const std::string_view health = service.health == view::Health::kHealthy    ? "ok"
                                    : service.health == view::Health::kDegraded ? "warning"
                                                                                : "DOWN";
    const std::string nodes = top.nodes.size() > kMostNodesNamed
                                  ? base::cat(top.nodes.size(), " nodes")
                                  : base::join(top.nodes, ", ");
    std::string notes = service_notes(view, service);
    if (!service.standby_reason.empty())
      notes += (notes.empty() ? "" : "; ") + service.standby_reason;
    rows.push_back({{health, tone_of(service.health)},
                    service.name,
                    state_text(top),
                    or_dash(nodes),
                    or_dash(base::join(service.addresses, ", ")),
                    or_dash(mirror_summary(view, service)),
                    or_dash(standby_text(service)),
                    notes});
  }
  return rows;
}

/// The services come first, unless they would push the problems off the screen.
std::string overview_text(const view::View& view, const cli::Terminal& terminal) {
  constexpr std::size_t kMostLeadingServices = 15;
  const std::string services = section_text(service_table(view), terminal);
  const std::string problems = problems_text(view, terminal) + next_actions_text(view);
  return view.services.size() <= kMostLeadingServices ? services + problems : problems + services;
}

/// Members do not repeat the flags that they have from their parent.
std::string resource_notes(const view::View& view, const view::Resource& resource) {
  const view::Resource none;
  const view::Resource& parent = resource.parent ? view.resources[*resource.parent] : none;
  std::vector<std::string> notes;
  if (const auto& counts = resource.instances; counts && counts->expected > 0) {
    notes.push_back(base::cat(counts->running, " of ", counts->expected, " running"));
  }
  if (resource.stop_reason && resource.stop_reason != parent.stop_reason) {
    notes.emplace_back(stop_reason_text(*resource.stop_reason));
  }
  if (resource.obstacle && !parent.obstacle) notes.emplace_back(obstacle_text(*resource.obstacle));
  if (resource.blocked) {
    notes.emplace_back("blocked");
  } else if (!resource.managed && parent.managed) {
    notes.emplace_back(resource.maintenance ? "maintenance" : "unmanaged");
  }
  for (const view::FailCount& count : view.fail_counts) {
    // The instances of an anonymous clone share their counts; each shows that of its own node.
    const bool applies = resource.anonymous ? count.resource == resource.configured_id &&
                                                  std::ranges::count(resource.nodes, count.node) > 0
                                            : count.resource == resource.id;
    if (applies) {
      notes.push_back(base::cat("fail count ", base::to_string(count.count), " on ", count.node));
    }
  }
  return base::join(notes, ", ");
}

std::vector<Row> resource_table(const view::View& view) {
  std::vector<Row> rows = {{"RESOURCE", "TYPE", "STATE", "NODE", "NOTES"}};
  std::vector<std::size_t> depths;
  std::vector<bool> hidden;
  for (const view::Resource& resource : view.resources) {
    const auto parent = resource.parent;
    depths.push_back(parent ? depths[*parent] + 1 : 0);
    // The counts of a clone say all there is to say about its stopped anonymous instances.
    const bool spare = parent && view.resources[*parent].kind == model::ResourceKind::kClone &&
                       resource.anonymous && resource.state == view::ResourceState::kStopped;
    hidden.push_back(spare || (parent && hidden[*parent]));
    if (hidden.back()) continue;
    const bool shows_role = resource.agent && resource.role > Role::kStarted &&
                            resource.state == view::ResourceState::kRunning;
    rows.push_back({std::string(2 * depths.back(), ' ') + resource.id,
                    resource.agent.value_or(std::string(name_of(resource.kind))),
                    {shows_role ? name_of(resource.role) : state_text(resource),
                     resource.should_run() ? tone_of(resource.health) : Tone::kPlain},
                    resource.agent ? base::join(resource.nodes, ", ") : "",
                    resource_notes(view, resource)});
  }
  return rows;
}

std::vector<Row> node_table(const view::View& view) {
  std::map<std::string_view, int> active;
  for (const view::Resource& resource : view.resources) {
    for (const std::string& node : resource.nodes) active[node] += resource.agent ? 1 : 0;
  }
  std::vector<Row> rows = {{"NODE", "STATE", "RESOURCES", "NOTES"}};
  for (const view::Node& node : view.nodes) {
    if (node.kind == NodeKind::kBundle) continue;
    std::vector<std::string> notes;
    if (node.name == view.cluster.dc) notes.emplace_back("DC");
    if (node.kind != NodeKind::kCluster) {
      notes.push_back(base::cat(name_of(node.kind), node.host ? " via " + *node.host : ""));
    }
    if (node.standby) notes.emplace_back("drained");
    if (node.maintenance) notes.emplace_back("maintenance");
    if (node.shutting_down) notes.emplace_back("shutting down");
    const Tone tone = node.state == view::NodeState::kOnline    ? Tone::kGood
                      : node.state == view::NodeState::kUnclean ? Tone::kBad
                                                                : Tone::kWarning;
    rows.push_back({node.name,
                    {name_of(node.state), tone},
                    base::cat(active[node.name]),
                    base::join(notes, ", ")});
  }
  return rows;
}

std::vector<Row> mirror_table(const view::View& view) {
  std::vector<Row> rows = {{"MIRROR", "NODE", "COPY"}};
  const bool has_notes = std::ranges::any_of(
      view.mirror_copies, [](const view::MirrorCopy& copy) { return copy.report.has_value(); });
  if (has_notes) rows.front().emplace_back("NOTES");
  rows.reserve(view.mirror_copies.size() + 1);
  for (const view::MirrorCopy& copy : view.mirror_copies) {
    const std::string progress = copy.percent ? base::cat(", ", *copy.percent, " %") : "";
    rows.push_back({copy.mirror, copy.node, copy.state + progress});
    if (has_notes) rows.back().emplace_back(mirror_notes(copy));
  }
  return rows;
}

std::vector<Row> ticket_table(const view::View& view) {
  std::vector<Row> rows = {{"TICKET", "STATE"}};
  for (const view::Ticket& ticket : view.tickets) {
    rows.push_back({ticket.id, base::cat(ticket.granted ? "granted" : "revoked",
                                         ticket.standby ? ", standby" : "")});
  }
  return rows;
}

}  // namespace

std::string view_text(const view::View& view, const cli::Terminal& terminal) {
  return base::cat(
      headline(view, terminal), version_text(view.cluster, terminal), witness_text(view),
      split_text(view), overview_text(view, terminal), section_text(resource_table(view), terminal),
      section_text(node_table(view), terminal), section_text(mirror_table(view), terminal),
      section_text(ticket_table(view), terminal));
}

std::string services_text(const view::View& view, const cli::Terminal& terminal) {
  return cli::table_text(service_table(view), terminal);
}

}  // namespace systole::policy::render
