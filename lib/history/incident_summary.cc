#include "lib/history/incident_summary.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "lib/base/strings.h"
#include "lib/history/cancelled_fencing.h"
#include "lib/history/event_text.h"
#include "lib/history/failure_series.h"
#include "lib/history/resource_edits.h"
#include "lib/history/sightings.h"
#include "lib/history/warnings.h"
#include "lib/text/time_text.h"

namespace systole::history {
namespace {

using base::cat;

constexpr std::size_t kItemsMax = 4;

/// Texts in the order of their first appearance.
class Items {
 public:
  void add(const std::string& text) {
    if (seen_.insert(text).second && items_.size() < kItemsMax) items_.push_back(text);
  }
  bool empty() const { return items_.empty(); }
  std::string text(std::string_view separator = ", ") const {
    const std::size_t rest = seen_.size() - items_.size();
    return cat(base::join(items_, separator), rest > 0 ? cat(" and ", rest, " more") : "");
  }

 private:
  std::vector<std::string> items_;
  std::set<std::string> seen_;
};

std::string failure_text(const Action& action) {
  const std::string subject = action.operation == "monitor"
                                  ? action.resource
                                  : cat(action.operation, " of ", action.resource);
  return cat(subject, " failed on ", action.node, " (",
             action.exit_reason.empty() ? result_text(action) : action.exit_reason, ")");
}

/// "set standby=on for node node2" or "added rsc_location cli-ban-web"; empty for anything else.
std::string hunk_text(const DiffHunk& hunk, const Layout& layout) {
  // The steps are cib, configuration, a section, and the object or the resources around it.
  const std::vector<PathStep> steps = path_steps(hunk.path);
  if (steps.size() < 4 || hunk.lines.empty()) return {};
  std::size_t last = 3;
  while (last + 1 < steps.size() && is_resource_tag(steps[last + 1].tag)) ++last;
  const auto& [tag, id] = steps[last];
  const std::string object =
      cat(tag, id.empty() ? "" : " ", tag == "node" ? layout.node_name(id) : std::string(id));
  const bool deletes = hunk.lines.back().starts_with('-');
  if (last + 1 == steps.size() && (deletes || hunk.lines.front().starts_with('+'))) {
    return cat(deletes ? "deleted " : "added ", object);
  }
  const auto pair = std::find_if(hunk.lines.rbegin(), hunk.lines.rend(), [](const auto& line) {
    return line.find("<nvpair ") != std::string::npos;
  });
  if (pair == hunk.lines.rend() || hunk.lines.size() > 3) return cat("changed ", object);
  const std::string owner = steps[2].tag == "crm_config" ? "" : cat(" for ", object);
  if (deletes) return cat("unset ", attribute_in(*pair, "name"), owner);
  return cat("set ", attribute_in(*pair, "name"), "=", attribute_in(*pair, "value"), owner);
}

std::string change_text(const ConfigurationChange& change, const Layout& layout) {
  if (is_temporary(change)) return cat(author_of(change), " ran ", change.client);
  const std::string what = change.hunks.size() == 1 ? hunk_text(change.hunks.front(), layout) : "";
  return cat(author_of(change), " ", what.empty() ? "changed the configuration" : what);
}

/// Empty for an event that is a consequence.
std::string cause_text(const Event& event, bool failure, const Layout& layout) {
  if (const auto* action = event.as<Action>()) {
    return action->failed && event.cause == EventId() ? failure_text(*action) : "";
  }
  if (event.as<Decision>() != nullptr || event.as<Fencing>() != nullptr) return "";
  const auto* change = event.as<NodeChange>();
  // A partition without quorum cannot tell whether the others are lost, or it is.
  if (change != nullptr && change->kind == NodeChange::Kind::kLost && !change->quorate &&
      !is_unseen_boot(*change)) {
    return cat(change->node, " unreachable");
  }
  if (is_problem(event)) return describe(event);
  if (event.as<DcChange>() != nullptr || (change && change->kind == NodeChange::Kind::kFenced)) {
    return "";
  }
  // After a failure, a node that rejoins or a change that somebody made is no cause.
  const auto* edit = event.as<ConfigurationChange>();
  // The DC adds its own properties again after somebody has replaced the configuration.
  if (failure || (edit != nullptr && edit->client == "crmd")) return "";
  return edit != nullptr ? change_text(*edit, layout) : describe(event);
}

/// What happened to one resource.
struct Fate {
  std::set<std::string> left{};  ///< the nodes on which it stopped, or with which it was lost
  std::set<std::string> started{};
  std::string last_change{};  ///< "promoted on node1"; for what is neither a start nor a stop
  bool acted = false;

  std::string text() const {
    const auto list = [](const std::set<std::string>& nodes) {
      Items items;
      for (const std::string& node : nodes) items.add(node);
      return items.text();
    };
    if (!last_change.empty()) return last_change;
    if (started.empty()) return acted ? cat("stopped on ", list(left)) : "";
    if (left.empty()) return cat("started on ", list(started));
    const bool in_place = std::ranges::includes(left, started);
    return cat(in_place ? "restarted on " : "moved to ", list(started));
  }
};

class Story {
 public:
  Story(const Incident& incident, const Layout& layout) {
    for (const Event& event : incident.events) {
      if (event.as<QuorumChange>() != nullptr && is_problem(event)) causes_.add(describe(event));
    }
    quorate_ = causes_.empty();
    // The cause of a failed start is the change that asked for it.
    const auto first_problem = std::ranges::find_if(incident.events, is_problem);
    for (auto event = incident.events.begin(); event != incident.events.end(); ++event) {
      const bool effect = follows_fencing(incident, *event);
      const std::string cause = effect ? "" : cause_text(*event, event > first_problem, layout);
      const bool early = fencings_.empty() || event->as<QuorumChange>() != nullptr;
      if (!cause.empty()) (early ? causes_ : later_failures_).add(cause);
      if (const auto* change = event->as<NodeChange>()) add(*change, effect);
      if (const auto* fencing = event->as<Fencing>()) add(*fencing);
      if (const auto* action = event->as<Action>()) add(*action, event->cause != EventId());
      if (const auto* decision = event->as<Decision>()) last_decision_ = decision;
    }
  }

  std::string text() const {
    std::vector<std::string> parts;
    for (const Items& items : {causes_, failures_, fencings_, later_failures_}) {
      if (!items.empty()) parts.push_back(items.text());
    }
    if (const Items items = results(); !items.empty()) parts.push_back(items.text("; "));
    return base::join(parts, " -> ");
  }

 private:
  void add(const NodeChange& change, bool follows_fencing) {
    if (change.kind == NodeChange::Kind::kJoined || change.kind == NodeChange::Kind::kLeft) return;
    if (change.kind != NodeChange::Kind::kFenced && !follows_fencing) lost_.insert(change.node);
    if (!change.quorate) return;
    for (const HostedResource& hosted : change.resources)
      fates_[hosted.id].left.insert(change.node);
  }

  void add(const Fencing& fencing) {
    if (is_cancelled(fencing))
      return fencings_.add(cat(fencing.target, " rejoined without a fencing"));
    if (!fencing.succeeded) return fencings_.add(cat("fencing of ", fencing.target, " failed"));
    if (fencing.action == "on") return;
    const bool by_cluster =
        fencing.client.empty() || fencing.client.starts_with("pacemaker-controld");
    const bool obvious = lost_.size() == 1 && lost_.contains(fencing.target);
    fencings_.add(cat(obvious ? "" : cat(fencing.target, " "), "fenced",
                      fencing.executor.empty() ? "" : " by ", fencing.executor,
                      by_cluster ? "" : cat(" at the request of ", requester_of(fencing))));
  }

  void add(const Action& action, bool ordered) {
    if (action.failed && ordered) {
      (fencings_.empty() ? failures_ : later_failures_).add(failure_text(action));
    }
    const std::string& operation = action.operation;
    if (action.failed || action.fence_device || operation == "monitor" || operation == "notify") {
      return;
    }
    Fate& fate = fates_[action.resource];
    if (!std::exchange(fate.acted, true)) order_.push_back(action.resource);
    if (operation == "start" || operation == "migrate_from") {
      fate.started.insert(action.node);
    } else if (operation == "stop") {
      fate.left.insert(action.node);
      fate.started.erase(action.node);
      if (fate.last_change == cat("demoted on ", action.node)) fate.last_change.clear();
    } else if (operation == "promote" || operation == "demote") {
      fate.last_change = cat(operation, "d on ", action.node);
    } else if (operation.starts_with("reload")) {
      fate.last_change = cat("reloaded on ", action.node);
    }
  }

  Items results() const {
    std::vector<std::pair<std::string, Items>> groups;
    const auto add_to = [&](const std::string& outcome, const std::string& resource) {
      auto group = std::ranges::find(groups, outcome, &std::pair<std::string, Items>::first);
      if (group == groups.end()) group = groups.insert(group, {outcome, {}});
      group->second.add(resource);
    };
    for (const std::string& resource : order_) {
      const Fate& fate = fates_.at(resource);
      const bool changed = !fate.left.empty() || !fate.started.empty() || !fate.last_change.empty();
      if (changed) add_to(fate.text(), resource);
    }
    // Without quorum, the start of everything that the other partition runs is blocked.
    if (last_decision_ != nullptr && quorate_) {
      for (const DecisionStep& step : last_decision_->steps) {
        if (step.blocked) add_to("blocked", step.subject);
      }
    }
    Items items;
    for (const auto& [outcome, resources] : groups) items.add(cat(resources.text(), " ", outcome));
    return items;
  }

  bool quorate_ = true;
  Items causes_;
  Items failures_;  ///< of actions, before the first fencing
  Items fencings_;
  Items later_failures_;
  std::set<std::string> lost_;
  std::map<std::string, Fate> fates_;
  std::vector<std::string> order_;  ///< of the resources' first actions
  const Decision* last_decision_ = nullptr;
};

std::string outage_text(const Outage& outage) {
  if (!outage.end) {
    if (outage.planned) return "";
    return cat("; ", outage.resource,
               outage.promoted_role ? " has no promoted instance" : " is still down");
  }
  std::string text = cat(
      "; ", outage.resource, outage.promoted_role ? " had no promoted instance for " : " was down ",
      outage.follows_unknown ? "at least " : "", text::duration_text(*outage.end - outage.begin));
  if (outage.given_up) return outage.planned ? "" : cat(text, ", until it was disabled or deleted");
  const Phases& phases = outage.phases;
  if (phases.start == *outage.end - outage.begin) return text;
  text += cat(" (detect ", text::seconds_text(phases.detect), ", decide ",
              text::seconds_text(phases.decide));
  if (phases.fence > Milliseconds::zero())
    text += cat(", fence ", text::seconds_text(phases.fence));
  return cat(text, ", start ", text::seconds_text(phases.start), ")");
}

}  // namespace

std::string summarize(const Incident& incident, const Layout& layout) {
  std::string text = Story(incident, layout).text();
  if (text.empty()) text = describe(incident.events.front());
  for (const FailureSeries& series : find_failure_series(incident.events)) {
    if (!series.is_loop()) continue;
    const Event& first = incident.events[series.failures.front()];
    const std::string& resource = first.as<Action>()->resource;
    Incident::LaterFailures later{0, incident.events[series.failures.back()].time};
    if (incident.later_failures.contains(resource)) later = incident.later_failures.at(resource);
    text += cat("; ", resource, " failed ", series.failures.size() + later.count, " times in ",
                text::duration_text(later.last - first.time));
    break;
  }
  if (const Outage* longest = longest_outage(incident)) text += outage_text(*longest);
  const std::string warnings = warnings_text(incident);
  return warnings.empty() ? text : cat(text, "; ", warnings);
}

}  // namespace systole::history
