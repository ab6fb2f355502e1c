#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/wire/operation.h"

/// The parameters with which resources run, for their stops.
///
/// A plan knows the configuration as it is now. A stop with that would look for the new address or
/// directory, find nothing, succeed, and leave the old one in use; that of a deleted resource would
/// have no parameters at all. They are part of the replica, so that they outlive a controller and
/// the holder of a remote node's connection, and not of the CIB, whose status is read by users who
/// may not see passwords.
namespace systole::crmd {

/// Of one node, by resource; without what describes an operation (CRM_meta_*).
using RunningParameters = std::map<std::string, std::vector<std::pair<std::string, std::string>>>;

/// An operation is ordered. A start counts from now on: one that fails may have done half its work.
void note_order(RunningParameters& running, const Operation& order);

/// An order has its result. A reload that succeeds and a probe that finds the resource tell how it
/// runs now.
void note_result(RunningParameters& running, const Operation& order, const OperationResult& result);

/// Gives a stop the parameters with which its resource runs, if they are known.
void stop_as_it_runs(const RunningParameters& running, Operation& stop);

}  // namespace systole::crmd
