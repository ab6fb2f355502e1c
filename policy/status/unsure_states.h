#pragma once

#include "policy/status/status.h"

/// What the records of a primitive leave possible, whatever role a plan assumes for it. An
/// operation that has failed or has no result may have done all of its work, or none. With
/// on-fail=ignore it counts as a success, unless it is a demotion.
namespace systole::policy {

/// Whether the record has no proof that the resource is stopped. Returns false for a record without
/// operations.
bool may_still_run(const Status& status, RscId id, const HistoryLink& link);

/// Whether the record has no proof that the instance is unpromoted or stopped.
bool may_still_be_promoted(const Status& status, RscId id, const HistoryLink& link);

/// Whether the instance is active on the node, and its role or its record leave a promotion
/// possible.
bool may_be_promoted_on(const Status& status, RscId id, NodeId node);

/// Whether the node has shut down in order while it was allowed to stop the resource.
bool has_left_without(const Status& status, RscId id, NodeId node);

/// Whether the operation is a probe that has shown that the resource cannot run on its node.
bool finds_it_impossible(const model::HistoryOperation& op);

}  // namespace systole::policy
