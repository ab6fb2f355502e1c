#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "tests/simulation/dimensions.h"
#include "tests/simulation/votequorum.h"

namespace systole::simulation {

/// One run. What is left out is drawn from the seed.
struct Options {
  std::uint64_t seed = 1;
  std::optional<std::uint32_t> nodes{};
  std::optional<QuorumMode> quorum{};
  std::optional<std::uint32_t> remotes{};  ///< nodes that are no members of Corosync
  std::optional<int> resources{};          ///< a group or a clone counts as one
  bool watchdogs = false;                  ///< nothing but their watchdogs fences the nodes
  bool verbose = false;
  /// Plans are corrupted. The run checks only that nothing runs twice, and that everything runs
  /// after the healing.
  bool hostile = false;
  bool only_warns = false;  ///< the property interlock is warn
  /// A folder for the input of each plan, as NODE-PLAN-MILLISECONDS.xml; empty: they are not kept.
  std::string plan_inputs{};
  /// Ends with a recovery while an unrelated operation is in flight.
  bool liveness = true;
  bool history = true;                           ///< compares the history with what really happened
  std::optional<std::chrono::seconds> faulty{};  ///< how long things go wrong
  bool basic = false;                            ///< no dimension is drawn
  Dimensions with{};                             ///< the run has these, even if it is basic
  bool splits = false;          ///< two nodes, and no faults but those of SplitTrial
  bool devices = false;         ///< with `splits`, but the faults are those of DeviceTrial
  bool retries = false;         ///< all resources have failure-policy=retry, and nobody cleans up
  bool constant_fault = false;  ///< with `retries`, and no fault but that of ConstantFault
  bool witness = false;         ///< two nodes with mirrors and a witness; see witness/trial.h
};

/// Whether Dimension::kMigrations has an effect.
inline bool allows_more_migrations(const Options& options) {
  return !options.devices && !options.hostile && !options.constant_fault;
}

}  // namespace systole::simulation
