#include "policy/render/view_messages.h"

#include <vector>

#include "lib/base/strings.h"
#include "lib/model/progress_text.h"
#include "policy/render/view_names.h"
#include "policy/view/witness.h"

namespace systole::policy::render {
namespace {

std::string action_phrase(const view::PlannedAction& action) {
  if (action.kind == view::ActionKind::kShutdown) return base::cat("Shut down ", action.node);
  if (!action.resource) {
    if (action.fence_action == "on") return base::cat("Unfence ", action.node);
    return base::cat("Fence ", action.node, " (", action.fence_action.value_or("reboot"), ")");
  }
  std::string text = base::cat(name_of(action.kind), " ", *action.resource);
  text.front() = static_cast<char>(text.front() - 'a' + 'A');
  text += action.from_node ? base::cat(" from ", *action.from_node, " to ") : " on ";
  text += action.node;
  const bool implied =
      action.kind == view::ActionKind::kPromote || action.kind == view::ActionKind::kRepromote;
  if (action.role == Role::kPromoted && !implied) text += " and promote it";
  return text;
}

}  // namespace

std::string mirror_notes(const view::MirrorCopy& copy) {
  const model::MirrorReport report = copy.report.value_or(model::MirrorReport());
  std::vector<std::string> notes;
  if (report.is_primary) notes.emplace_back("primary");
  if (report.writes_wait) notes.emplace_back("writes held");
  if (report.is_stalled) notes.emplace_back("stalled");
  if (report.writes_hang) notes.emplace_back("writes hang");
  if (report.is_frozen) notes.emplace_back("writes held by fsfreeze");
  if (report.is_half_copied) notes.emplace_back("incomplete");
  if (report.has_split_brain) notes.emplace_back("split brain");
  if (report.has_file_system_errors) notes.emplace_back("file system errors");
  if (report.differing_kib > 0)
    notes.push_back(base::cat(report.differing_kib.value_or(0), " KiB differ"));
  if (report.free_percent) notes.push_back(base::cat(*report.free_percent, " % free"));
  if (report.verify_percent) notes.push_back(base::cat(*report.verify_percent, " % verified"));
  if (report.rate_kib && report.seconds_left)
    notes.push_back(model::progress_text(*report.rate_kib, *report.seconds_left));
  return base::join(notes, ", ");
}

std::string witness_summary(const view::View& view) {
  if (!view::uses_witness(view)) return {};
  const view::Witness& witness = *view.cluster.witness;
  std::vector<std::string> served;
  for (const auto& [node, report] : witness.reports) {
    if (report.trouble.empty()) served.push_back(node);
  }
  return base::cat("The witness ", base::join(witness.urls, ", "), " works for ",
                   served.empty()       ? "no online node"
                   : served.size() == 2 ? "both nodes"
                                        : served.front());
}

std::string action_message(const view::PlannedAction& action) {
  std::string text = base::cat(action.blocked ? "Blocked: " : "", action_phrase(action),
                               action.reason ? base::cat("; reason: ", *action.reason) : "");
  if (action.wait) text += base::cat("; waits for ", model::describe(*action.wait));
  return text;
}

std::string version_message(const view::Cluster& cluster) {
  if (cluster.versions.empty()) return {};
  if (cluster.versions.size() == 1) {
    return base::cat("All online nodes run Systole ", cluster.versions.begin()->first);
  }
  std::vector<std::string> groups;
  groups.reserve(cluster.versions.size());
  for (const auto& [version, nodes] : cluster.versions) {
    groups.push_back(
        base::cat(version.empty() ? "0.2 or older" : version, " on ", base::join(nodes, ", ")));
  }
  return base::cat("The nodes run different versions of Systole: ", base::join(groups, "; "));
}

std::string_view obstacle_text(view::Obstacle obstacle) {
  if (obstacle == view::Obstacle::kHeld) return "its node is held";
  return obstacle == view::Obstacle::kWritesWait ? "writes are held" : "no working real server";
}

std::string_view stop_reason_text(view::StopReason reason) {
  switch (reason) {
    case view::StopReason::kDisabled:
      return "disabled";
    case view::StopReason::kStopAll:
      return "stop-all-resources";
    case view::StopReason::kTicket:
      return "ticket not granted";
    case view::StopReason::kDependency:
      return "needs a disabled resource";
    case view::StopReason::kRemoved:
      return "no longer configured";
  }
  return {};
}

}  // namespace systole::policy::render
