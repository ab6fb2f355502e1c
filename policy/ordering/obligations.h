#pragma once

#include <deque>
#include <optional>

#include "lib/model/owed_work.h"
#include "policy/actions/action_plan.h"

namespace systole::policy {

/// An order by which an operation of one resource forces another, active one to restart, or to be
/// promoted again.
struct ForcingOrder {
  ResourceTask first;
  ResourceTask then;
};
std::optional<ForcingOrder> as_forcing_order(const Status& status, const StoredRelation& relation);

/// The migrate_from that the plan runs for the primitive.
std::optional<ActionId> arrival_of(const ActionPlan& plan, RscId id);

/// The same work, owed on another node.
model::OwedAction owed_on(const Node& node, model::OwedAction entry);

/// The work that becomes owed while the final `plan` is executed (decision 0018). `orders` are the
/// relations of constraints and structure.
model::Obligations find_obligations(const ActionPlan& plan,
                                    const std::deque<StoredRelation>& orders);

}  // namespace systole::policy
