#pragma once

#include "lib/model/snapshot.h"
#include "policy/status/status.h"

namespace systole::crmd::what_if {

/// A copy of the snapshot of a settled cluster that gives the same plans after a failure, but
/// faster. Most of a plan's time goes into the history: each resource has a probe on each node, and
/// the digest of each operation is compared with a configuration that no failure changes.
///
/// The copy shares its text with `status.snapshot`.
model::Snapshot lean_snapshot(const policy::Status& status);

}  // namespace systole::crmd::what_if
