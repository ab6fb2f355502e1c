#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "lib/base/result.h"
#include "policy/status/options.h"

/// The requests that a person makes to the fencer of this node. They block, and need no quorum.
namespace systole::crmd::fences {

/// The delays against a fence race matter only if the target may be fencing this node too.
enum class Delays : std::uint8_t { kKept, kSkipped };

/// Runs `action`, "off" or "reboot", within the cluster's fencing timeout. The error has the
/// fencer's reason, with secrets masked.
base::Result<void> fence_now(const std::string& node, const std::string& action,
                             const policy::ClusterOptions& options, Delays delays);

/// Records a person's statement that the node is off. If that is wrong, its services can run twice.
/// It repeats the statement twice at most, while the node stays unclean. Success means only that
/// the fencer has taken it.
base::Result<void> confirm_off(const std::string& node);

/// Whether a person has made that statement within the last `period`. False if that is unknown.
bool was_confirmed_off(const std::string& node, std::chrono::seconds period);

}  // namespace systole::crmd::fences
