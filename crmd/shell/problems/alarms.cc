#include "crmd/shell/problems/alarms.h"

#include <algorithm>
#include <set>

#include "crmd/health/table.h"
#include "lib/base/strings.h"
#include "lib/model/readiness.h"
#include "policy/view/witness.h"

namespace systole::crmd::problems {
namespace {

namespace view = policy::view;
using health::Alert;
using view::View;

constexpr std::string_view kResourceDown = "resource-down";

health::Row row_of(const Key& key) {
  if (const health::Row* row = health::find_row(key.task)) return *row;
  // A later release may have announced a task that this one lacks.
  return {.id = key.task, .alert = key.task == kCannotServe ? Alert::kAtOnce : Alert::kIfLasting};
}

template <typename T>
const T* named(const std::vector<T>& items, const std::string& name) {
  const auto found = std::ranges::find(items, name, &T::name);
  return found == items.end() ? nullptr : &*found;
}

/// Whether nodes are missing, and all of them on purpose.
bool lacks_only_drained_nodes(const View& view) {
  return std::ranges::any_of(view.nodes, &view::Node::is_drained) &&
         std::ranges::all_of(view.nodes, [](const view::Node& each) {
           return each.is_in_service() || each.only_votes || !each.should_be_online ||
                  (each.is_drained() && each.state != view::NodeState::kUnclean);
         });
}

/// Whether the state of the cluster can cause or hide the problem, so that it neither begins nor
/// ends.
bool is_suspended(const View& view, const Key& key, const std::string& node_name) {
  const health::Row row = row_of(key);
  if (row.alert == Alert::kAtOnce) return false;
  // The partition with quorum knows better.
  const bool is_minority =
      !view.cluster.quorate && view.cluster.no_quorum_policy != policy::NoQuorumPolicy::kIgnore;
  const view::Node* node = named(view.nodes, node_name);
  const view::Service* service = named(view.services, key.owner);
  const view::Resource* top = service != nullptr ? &view.resources[service->main] : nullptr;
  return view.cluster.maintenance || (is_minority && key.task != "no-quorum") ||
         (node != nullptr && node->is_drained()) ||
         (top != nullptr && !top->managed && !top->blocked) ||
         (row.has(health::kOfRedundancy) && view.is_left_alone());
}

class AlarmFinder {
 public:
  explicit AlarmFinder(const View& view) : view_(view) {
    for (const view::Resource& each : view.resources) {
      if (each.service)
        owners_[each.id] = owners_[each.configured_id] = view.services[*each.service].name;
      if (each.obstacle) obstructed_[each.id] = &each - view.resources.data();
      if (each.is_retried || each.next_attempt) retried_.insert(owner_of(each.id));
    }
    for (const view::Failure& each : view.failures) failed_.insert(owner_of(each.resource));
    // An action that waits for a fencing may wait forever.
    if (std::ranges::count(view.nodes, view::NodeState::kUnclean, &view::Node::state) > 0) return;
    for (const view::PendingOperation& each : view.pending_operations)
      busy_.insert(owner_of(each.resource));
    for (const view::PlannedAction& each : view.planned_actions) {
      if (each.resource && !each.blocked) busy_.insert(owner_of(*each.resource));
    }
  }

  std::map<Key, Alarm> find() const {
    std::map<Key, Alarm> alarms;
    std::set<std::size_t> alerted;
    for (const view::Problem& problem : view_.problems) {
      Key key = key_of(problem);
      const health::Row row = row_of(key);
      if (row.alert == Alert::kNever || row.alert == Alert::kAsEvent) continue;
      Alarm alarm{problem.node.value_or(problem.copy_node), problem.message, problem.text};
      const auto obstructed = obstructed_.find(problem.resource.value_or(""));
      if (problem.id == kResourceDown && obstructed != obstructed_.end()) {
        // An outage that was announced has not ended if the service starts but cannot serve.
        alarms.try_emplace(key, Alarm{.is_expected = true});
        describe_obstacle(obstructed->second, key, alarm);
      }
      alarm.is_expected = problem.is_expected || is_suspended(view_, key, alarm.node) ||
                          (row_of(key).has(health::kOfTransitions) && is_in_transition(key));
      if (!alarm.is_expected && problem.finding) {
        // One alert is enough for the findings with one repair.
        const view::Problem& first = view_.problems[problem.shown_with];
        alarm.is_expected = !alerted.insert(problem.shown_with).second;
        alarm.text = first.shown;
      }
      Alarm& known = alarms.try_emplace(key, alarm).first->second;
      if (known.is_expected) known = alarm;
    }
    // A service that works only between its failures gets no all-clear.
    for (const std::string& owner : retried_)
      alarms.try_emplace({std::string(kResourceDown), owner}, Alarm{.is_expected = true});
    return alarms;
  }

 private:
  std::string owner_of(const std::string& resource) const {
    const auto found = owners_.find(resource);
    return found == owners_.end() ? resource : found->second;
  }

  Key key_of(const view::Problem& problem) const {
    Key key{std::string(problem.id),
            problem.mirror.empty() ? owner_of(problem.resource.value_or("")) : problem.mirror};
    if (!row_of(key).has(health::kOfAnyNode)) key.node = problem.node.value_or("");
    if (problem.finding) {
      key.rule = problem.finding->rule;
      key.subject = problem.finding->subject;
    }
    return key;
  }

  void describe_obstacle(view::ResourceIndex top, Key& key, Alarm& alarm) const {
    const view::Resource& whole = view_.resources[top];
    if (!whole.nodes.empty()) alarm.node = whole.nodes.front();
    key = {std::string(kCannotServe), whole.id, alarm.node};
    std::vector<std::string> ids;
    for (std::size_t i = top; i < view_.resources.size(); ++i) {
      const view::Resource& part = view_.resources[i];
      if (i > top && !part.parent) break;
      if (part.agent && part.obstacle) ids.push_back(part.anonymous ? part.configured_id : part.id);
    }
    alarm.unavailable = base::join(ids, " ");
  }

  bool is_in_transition(const Key& key) const {
    // The attempts of the retry policy may never end. For less than an outage, its own alerts do.
    if (retried_.contains(key.owner)) return key.task != kResourceDown;
    return busy_.contains(key.owner) ||
           (lacks_only_drained_nodes(view_) && !failed_.contains(key.owner));
  }

  const View& view_;
  std::map<std::string, std::string> owners_;  ///< the service of each resource
  std::set<std::string> busy_;                 ///< the owners that the cluster is working on
  std::map<std::string, view::ResourceIndex> obstructed_;
  std::set<std::string> retried_;
  std::set<std::string> failed_;
};

bool is_mirror_watched(const View& view, const Key& key) {
  const bool needs_mount = row_of(key).has(health::kOfMount);
  bool exists = std::ranges::any_of(
      view.services, [&](const view::Service& each) { return each.mirror == key.owner; });
  for (const view::MirrorCopy& copy : view.mirror_copies) {
    if (copy.mirror != key.owner) continue;
    exists = true;
    if (!key.node.empty() && copy.node != key.node) continue;
    if (key.task == "mirror-not-current" ||
        (copy.report && (!needs_mount || copy.report->free_percent)))
      return true;
  }
  return !exists;
}

bool is_finding_watched(const View& view, const Key& key, const view::Node* node) {
  if (key.task == "node-not-ready" || key.task == "job-problem") {
    // An observer that has neither a finding nor a service to compare publishes nothing.
    return node == nullptr || node->is_observed ||
           std::ranges::all_of(view.services, &view::Service::is_compared);
  }
  const view::Service* service = named(view.services, key.owner);
  if (service == nullptr) return true;
  return key.task == "no-failover" ? service->standby.has_value() : service->is_compared;
}

}  // namespace

std::map<Key, Alarm> find_alarms(const View& view) {
  return AlarmFinder(view).find();
}

bool would_be_seen(const View& view, const Key& key, const std::string& node) {
  if (key.task == kCannotServe) return true;
  if (!key.rule.empty() && model::is_accepted(view.accepted, key.rule, key.subject)) return true;
  if (is_suspended(view, key, node)) return false;
  const view::Node* origin = named(view.nodes, node);
  // A node that has booted alone knows nothing of the others, and may have an outdated record.
  const bool needs_origin = !key.node.empty() || !key.rule.empty() || !view.cluster.quorate;
  if (needs_origin && origin != nullptr && origin->state != view::NodeState::kOnline) return false;
  if (!key.rule.empty()) return is_finding_watched(view, key, origin);
  if (row_of(key).has(health::kOfCopy)) return origin == nullptr || is_mirror_watched(view, key);
  if (!row_of(key).has(health::kOfGuard)) return true;
  // A guard that does not run reports neither a hold nor its certificates.
  const auto lacks_guard = [](const auto& each) {
    return each.second.trouble == model::witness_trouble::kNoGuard;
  };
  return !view.cluster.witness ||
         (std::ranges::count(view.problems, "witness-no-report", &view::Problem::id) == 0 &&
          std::ranges::none_of(view.cluster.witness->reports, lacks_guard));
}

std::chrono::seconds delay_of(const Key& key) {
  const Alert alert = row_of(key).alert;
  return std::chrono::seconds(alert == Alert::kAtOnce ? 0 : alert == Alert::kSoon ? 3 : 30);
}

}  // namespace systole::crmd::problems
