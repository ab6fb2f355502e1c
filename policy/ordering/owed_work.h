#pragma once

#include <deque>
#include <optional>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "lib/model/owed_work.h"
#include "policy/actions/action_plan.h"

namespace systole::policy {

/// A clone operation that ran, and whose post-notification was not completed.
struct OwedNotification {
  RscId clone;
  Task task = Task::kNone;
  RscId instance;  ///< the primitive that the notification names
  NodeId node;
};

/// Adds the work that the status section records as owed to a plan (decision 0018). The snapshot's
/// entries are untrusted: one that names nothing known is obsolete.
class OwedWork {
 public:
  /// Decides which entries still apply. `orders` are the relations of constraints and structure.
  OwedWork(ActionPlan& plan, const std::deque<StoredRelation>& orders);

  /// Makes the owed restarts and promotions required. Call it before relations are propagated, so
  /// that dependent resources follow.
  void require_actions();
  std::vector<OwedNotification> notifications() const;
  /// Adds the recorded entries to `out`, each with the action that completes it, or as obsolete.
  /// Call it when the plan is final.
  void describe(model::Obligations& out) const;

 private:
  /// An entry that applies, or that may apply once `probe` has run.
  struct Item {
    const model::OwedAction* entry = nullptr;
    Task task = Task::kNone;
    Task cause = Task::kNone;
    RscId resource;
    NodeId node;
    std::optional<ActionId> probe = std::nullopt;
  };

  std::optional<Item> resolve(const model::OwedAction& entry);
  std::optional<RscId> spare_instance(const std::vector<RscId>& named, NodeId node) const;
  bool is_still_ordered(const Item& item) const;
  bool has_run(const Item& item) const;
  std::optional<ActionId> completing_action(const Item& item) const;
  void follow_migration(const Item& item, model::Obligations& out) const;

  ActionPlan& plan_;
  const Status& status_;
  /// Primitives by their name in the operation history.
  std::unordered_map<std::string_view, std::vector<RscId>> by_name_;
  /// The first sides of mandatory orders, by the resource that follows.
  std::unordered_multimap<RscId, ResourceTask> firsts_;
  std::unordered_multimap<RscId, const SetTask*> first_sets_;  ///< the same, through barriers
  std::vector<Item> items_;
  std::vector<const model::OwedAction*> obsolete_;
};

}  // namespace systole::policy
