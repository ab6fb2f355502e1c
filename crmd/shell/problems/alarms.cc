#include "crmd/shell/problems/alarms.h"

#include <algorithm>
#include <array>
#include <set>

#include "lib/base/strings.h"
#include "lib/model/readiness.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"
#include "policy/view/readiness.h"
#include "policy/view/witness.h"

namespace systole::crmd::problems {
namespace {

namespace view = policy::view;
using view::View;
using enum view::ProblemKind;

// A kind that none of these lists names is announced after the usual delay.

constexpr std::array kPlanned = {kClusterMaintenance, kAllResourcesStopped, kNodeShuttingDown,
                                 kNodeStandby,        kNodeMaintenance,     kResourceUnmanaged};
/// The event with which these begin has an alert, and is in the history.
constexpr std::array kAlertedAsEvent = {
    kNodeOffline,  kNodeUnclean, kFencingFailed,         kOperationFailed, kThresholdReached,
    kAwaitsRepair, kLinkDown,    kConfigurationConflict, kDiskError,       kInterlockRefusal};
/// No planned work causes these, so they are announced at once, also in maintenance.
constexpr std::array kUrgent = {kMirrorWritesWait,   kMirrorStalled,  kMirrorNeedsConsent,
                                kMirrorSplitBrain,   kMirrorLowSpace, kMirrorFileSystemErrors,
                                kMirrorCopiesDiffer, kNodeHeld,       kWitnessTrouble,
                                kWitnessExpiring,    kWitnessClone};
/// These remain one problem if another node reports them too, or instead.
constexpr std::array kOfAnyNode = {kMirrorLowSpace, kMirrorFileSystemErrors, kWitnessTrouble,
                                   kNoRealServer, kStandbyNotReady};
/// These are normal while only one node may run services.
constexpr std::array kOfRedundancy = {kNoStandby,          kInstancesMissing, kNodeNotFenceable,
                                      kWitnessPeerUnheard, kWitnessOneSided,  kWitnessDiffers};
/// These are normal while a service starts, stops or moves.
constexpr std::array kOfTransitions = {kResourceDown, kNotPromoted, kInstancesMissing,
                                       kResourceNotStopped};
/// The observer has already waited for these to last.
constexpr std::array kObserved = {kStandbyNotReady, kNodeNotReady};

std::string task_of(view::ProblemKind kind) {
  std::string task(policy::render::name_of(kind));
  std::ranges::replace(task, '_', '-');
  return task;
}

bool is(const Key& key, view::ProblemKind kind) {
  return key.task == task_of(kind);
}

bool is_among(const Key& key, const auto& kinds) {
  return std::ranges::any_of(kinds, [&](view::ProblemKind kind) { return is(key, kind); });
}

/// The subject of such a problem is one of View::mirror_copies, so no other id may begin like this.
bool is_of_mirror(const Key& key) {
  return key.task.starts_with("mirror-");
}

template <typename T>
const T* named(const std::vector<T>& items, const std::string& name) {
  const auto found = std::ranges::find(items, name, &T::name);
  return found == items.end() ? nullptr : &*found;
}

bool is_drained(const view::Node& node) {
  return node.standby || node.maintenance || node.shutting_down;
}

bool is_in_service(const view::Node& node) {
  return node.state == view::NodeState::kOnline && !is_drained(node) && !node.only_votes;
}

bool is_left_alone(const View& view) {
  return view.nodes.size() > 1 && std::ranges::count_if(view.nodes, is_in_service) < 2;
}

/// Whether nodes are missing, and all of them on purpose.
bool lacks_only_drained_nodes(const View& view) {
  return std::ranges::any_of(view.nodes, is_drained) &&
         std::ranges::all_of(view.nodes, [](const view::Node& each) {
           return is_in_service(each) || each.only_votes || !each.should_be_online ||
                  (is_drained(each) && each.state != view::NodeState::kUnclean);
         });
}

/// Whether the state of the cluster can cause or hide the problem, so that it neither begins nor
/// ends.
bool is_suspended(const View& view, const Key& key, const std::string& node_name) {
  if (is_among(key, kUrgent) || key.task == kCannotServe) return false;
  // The partition with quorum knows better.
  const bool is_minority =
      !view.cluster.quorate && view.cluster.no_quorum_policy != policy::NoQuorumPolicy::kIgnore;
  const view::Node* node = named(view.nodes, node_name);
  const view::Service* service = named(view.services, key.owner);
  const view::Resource* top = service != nullptr ? &view.resources[service->main] : nullptr;
  return view.cluster.maintenance || (is_minority && !is(key, kNoQuorum)) ||
         (node != nullptr && is_drained(*node)) ||
         (top != nullptr && !top->managed && !top->blocked) ||
         (is_among(key, kOfRedundancy) && is_left_alone(view));
}

bool is_catching_up(const view::MirrorCopy& copy) {
  return copy.state == "syncing";
}

class AlarmFinder {
 public:
  explicit AlarmFinder(const View& view) : view_(view) {
    for (const view::Resource& each : view.resources) {
      if (each.service)
        owners_[each.id] = owners_[each.configured_id] = view.services[*each.service].name;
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
    for (const view::Problem& problem : view_.problems) {
      Key key = key_of(problem);
      if (is_among(key, kPlanned) || is_among(key, kAlertedAsEvent)) continue;
      Alarm alarm{problem.node.value_or(""), policy::render::problem_message(view_, problem)};
      if (is_of_mirror(key)) alarm.node = view_.mirror_copies[problem.subject].node;
      if (problem.kind == kResourceDown && view_.resources[problem.subject].obstacle) {
        // An outage that was announced has not ended if the service starts but cannot serve.
        alarms.try_emplace(key, Alarm{.is_expected = true});
        describe_obstacle(problem.subject, key, alarm);
      }
      alarm.is_expected = is_suspended(view_, key, alarm.node) || is_explained(problem, key);
      Alarm& known = alarms.try_emplace(key, alarm).first->second;
      if (known.is_expected) known = alarm;
    }
    // A service that works only between its failures gets no all-clear.
    for (const std::string& owner : retried_)
      alarms.try_emplace({task_of(kResourceDown), owner}, Alarm{.is_expected = true});
    return alarms;
  }

 private:
  std::string owner_of(const std::string& resource) const {
    const auto found = owners_.find(resource);
    return found == owners_.end() ? resource : found->second;
  }

  Key key_of(const view::Problem& problem) const {
    Key key{task_of(problem.kind), owner_of(problem.resource.value_or(""))};
    if (!is_among(key, kOfAnyNode)) key.node = problem.node.value_or("");
    if (is_of_mirror(key)) key.owner = view_.mirror_copies[problem.subject].mirror;
    if (const view::Finding* finding = view::finding_of(view_, problem)) {
      key.rule = finding->rule;
      key.subject = finding->subject;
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

  bool is_explained(const view::MirrorCopy& copy) const {
    if (copy.state == "diskless") return false;
    const view::Node* peer = copy.report ? named(view_.nodes, copy.report->peer) : nullptr;
    const view::Service* service = named(view_.services, copy.mirror);
    return is_catching_up(copy) ||
           (peer != nullptr ? !is_in_service(*peer) : is_left_alone(view_)) ||
           (copy.report && (copy.report->has_split_brain || copy.report->needs_consent)) ||
           (copy.state == "stopped" && service != nullptr &&
            !view_.resources[service->main].should_run());
  }

  bool is_explained(const view::Problem& problem, const Key& key) const {
    if (is_among(key, kOfTransitions)) {
      // The attempts of the retry policy may never end. For less than an outage, its own alerts do.
      if (retried_.contains(key.owner)) return problem.kind != kResourceDown;
      return busy_.contains(key.owner) ||
             (lacks_only_drained_nodes(view_) && !failed_.contains(key.owner));
    }
    switch (problem.kind) {
      case kMirrorNotCurrent:
        return is_explained(view_.mirror_copies[problem.subject]);
      case kWitnessOneSided:
        return !std::ranges::all_of(view_.mirror_copies, &view::MirrorCopy::is_current);
      case kNoStandby:
        return std::ranges::any_of(view_.mirror_copies, [&](const view::MirrorCopy& copy) {
          const view::Service* service = named(view_.services, key.owner);
          return service != nullptr && service->mirror == copy.mirror && !copy.is_current();
        });
      case kWitnessTrouble:
        // Every set-up and removal passes through this state.
        return view_.cluster.witness->reports.at(view_.nodes[problem.subject].name).trouble ==
               model::witness_trouble::kUnarmed;
      default:
        return false;
    }
  }

  const View& view_;
  std::map<std::string, std::string> owners_;  ///< the service of each resource
  std::set<std::string> busy_;                 ///< the owners that the cluster is working on
  std::set<std::string> retried_;
  std::set<std::string> failed_;
};

bool is_mirror_watched(const View& view, const Key& key) {
  const bool needs_mount = is(key, kMirrorLowSpace) || is(key, kMirrorFileSystemErrors);
  bool exists = std::ranges::any_of(
      view.services, [&](const view::Service& each) { return each.mirror == key.owner; });
  for (const view::MirrorCopy& copy : view.mirror_copies) {
    if (copy.mirror != key.owner) continue;
    exists = true;
    if (!key.node.empty() && copy.node != key.node) continue;
    if (is(key, kMirrorNotCurrent) || (copy.report && (!needs_mount || copy.report->free_percent)))
      return true;
  }
  return !exists;
}

bool is_finding_watched(const View& view, const Key& key, const view::Node* node) {
  if (is(key, kNodeNotReady)) {
    // An observer that has neither a finding nor a service to compare publishes nothing.
    return node == nullptr || node->is_observed ||
           std::ranges::all_of(view.services, &view::Service::is_compared);
  }
  const view::Service* service = named(view.services, key.owner);
  if (service == nullptr) return true;
  return is(key, kNoFailover) ? service->standby.has_value() : service->is_compared;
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
  if (is_of_mirror(key)) return origin == nullptr || is_mirror_watched(view, key);
  if (!key.task.starts_with("witness-") && !is(key, kNodeHeld)) return true;
  // A guard that does not run reports neither a hold nor its certificates.
  const auto lacks_guard = [](const auto& each) {
    return each.second.trouble == model::witness_trouble::kNoGuard;
  };
  return !view.cluster.witness ||
         (std::ranges::count(view.problems, kWitnessNoReport, &view::Problem::kind) == 0 &&
          std::ranges::none_of(view.cluster.witness->reports, lacks_guard));
}

std::chrono::seconds delay_of(const Key& key) {
  if (is_among(key, kUrgent) || key.task == kCannotServe) return {};
  return std::chrono::seconds(is_among(key, kObserved) ? 3 : 30);
}

}  // namespace systole::crmd::problems
