#include "policy/render/view_text.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cli/local_time.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"

namespace systole::policy::render {
namespace {

using TableRow = std::vector<std::string>;

/// Replaces each control character, also the two-byte ones from U+0080 to U+009F, with a space.
std::string printable_line(std::string_view text) {
  std::string line;
  for (const char character : text) {
    const auto byte = static_cast<unsigned char>(character);
    if (byte >= 0x80 && byte <= 0x9f && line.ends_with('\xc2')) {
      line.back() = ' ';
    } else {
      line += byte < 0x20 || byte == 0x7f ? ' ' : character;
    }
  }
  line.erase(line.find_last_not_of(' ') + 1);
  return line + "\n";
}

/// The number of UTF-8 characters.
std::size_t cell_width(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      text, [](char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) != 0x80; }));
}

/// An empty line and the table, or nothing if there is only the heading.
std::string table_text(const std::vector<TableRow>& rows) {
  if (rows.size() < 2) return {};
  std::vector<std::size_t> widths(rows.front().size());
  for (const TableRow& row : rows) {
    for (std::size_t i = 0; i < row.size(); ++i)
      widths[i] = std::max(widths[i], cell_width(row[i]));
  }
  std::string text = "\n";
  for (const TableRow& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += row[i] + std::string(widths[i] - cell_width(row[i]) + 2, ' ');
    }
    text += printable_line(line);
  }
  return text;
}

std::string headline(const view::View& view) {
  const view::Cluster& cluster = view.cluster;
  const std::string_view health = view.health == view::Health::kHealthy    ? "is healthy"
                                  : view.health == view::Health::kDegraded ? "is DEGRADED"
                                                                           : "has resources DOWN";
  return printable_line(base::cat("Cluster ", cluster.name ? *cluster.name + " " : "", health, " (",
                                  cluster.dc ? "DC " + *cluster.dc : "no DC",
                                  cluster.quorate ? ", quorum" : ", no quorum",
                                  cluster.fencing_enabled ? "" : ", fencing disabled", ")"));
}

std::string problems_text(const view::View& view) {
  if (view.problems.empty()) return {};
  std::string text = "\nProblems:\n";
  for (const view::Problem& problem : view.problems) {
    std::string line = base::cat("  * ", problem.severity == view::Health::kDown ? "DOWN: " : "",
                                 problem_message(view, problem));
    if (problem.since) {
      line += base::cat(problem.kind == view::ProblemKind::kOperationFailed ? ", at " : ", since ",
                        cli::sortable_time_text(problem.since->time_since_epoch().count()));
    }
    text += printable_line(line);
  }
  return text;
}

std::string next_actions_text(const view::View& view) {
  if (view.pending_operations.empty() && view.planned_actions.empty()) {
    return view.problems.empty() ? "" : "\nNext: the cluster plans no changes.\n";
  }
  std::string text = "\nNext:\n";
  for (const view::PendingOperation& pending : view.pending_operations) {
    text += printable_line(base::cat("  * In progress: ", pending.operation, " of ",
                                     pending.resource, " on ", pending.node));
  }
  for (const view::PlannedAction& action : view.planned_actions) {
    text += printable_line("  * " + action_message(action));
  }
  return text;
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

std::string resource_table(const view::View& view) {
  std::vector<TableRow> rows = {{"RESOURCE", "TYPE", "STATE", "NODE", "NOTES"}};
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
                    std::string(shows_role ? name_of(resource.role) : name_of(resource.state)),
                    resource.agent ? base::join(resource.nodes, ", ") : "",
                    resource_notes(view, resource)});
  }
  return table_text(rows);
}

std::string node_table(const view::View& view) {
  std::map<std::string_view, int> active;
  for (const view::Resource& resource : view.resources) {
    for (const std::string& node : resource.nodes) active[node] += resource.agent ? 1 : 0;
  }
  std::vector<TableRow> rows = {{"NODE", "STATE", "RESOURCES", "NOTES"}};
  for (const view::Node& node : view.nodes) {
    if (node.kind == NodeKind::kBundle) continue;
    std::vector<std::string> notes;
    if (node.name == view.cluster.dc) notes.emplace_back("DC");
    if (node.kind != NodeKind::kCluster) {
      notes.push_back(base::cat(name_of(node.kind), node.host ? " via " + *node.host : ""));
    }
    if (node.standby) notes.emplace_back("standby");
    if (node.maintenance) notes.emplace_back("maintenance");
    if (node.shutting_down) notes.emplace_back("shutting down");
    rows.push_back({node.name, std::string(name_of(node.state)), base::cat(active[node.name]),
                    base::join(notes, ", ")});
  }
  return table_text(rows);
}

std::string ticket_table(const view::View& view) {
  std::vector<TableRow> rows = {{"TICKET", "STATE"}};
  for (const view::Ticket& ticket : view.tickets) {
    rows.push_back({ticket.id, base::cat(ticket.granted ? "granted" : "revoked",
                                         ticket.standby ? ", standby" : "")});
  }
  return table_text(rows);
}

}  // namespace

std::string view_text(const view::View& view) {
  return base::cat(headline(view), problems_text(view), next_actions_text(view),
                   resource_table(view), node_table(view), ticket_table(view));
}

}  // namespace systole::policy::render
