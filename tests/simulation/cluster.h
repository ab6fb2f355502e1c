#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "tests/simulation/exceptions.h"
#include "tests/simulation/faults.h"
#include "tests/simulation/options.h"

namespace systole::simulation {

/// How the history compares with the truth, summed over the services.
struct HistoryTotals {
  std::uint64_t incidents = 0;
  std::uint64_t outages = 0;  ///< real ones
  std::chrono::microseconds downtime{};
  std::chrono::microseconds
      reported{};  ///< the part of `downtime` that the history calls an outage
  std::chrono::microseconds uptime{};
  std::chrono::microseconds unknown{};  ///< the part of `uptime` that it calls unknown
};

/// What a run showed.
struct Verdict {
  std::optional<std::string> violation;
  std::uint64_t events = 0;
  std::uint64_t plans = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t fencings = 0;
  std::uint64_t conflicts = 0;
  std::uint64_t refusals = 0;  ///< of the interlock
  bool liveness_checked = false;
  PerFault<std::uint64_t> faults;
  HistoryTotals history;
  std::map<std::string, std::uint64_t> witness;  ///< how often each thing happened in that trial
  Dimensions dimensions;
  Exceptions exceptions;    ///< those that the run has used
  std::string fingerprint;  ///< equal for equal runs
};

/// Runs a whole cluster in virtual time: everything that happens follows from the options. A first
/// phase in which anything may fail must never break a promise; then all is repaired, and
/// everything has to run again, and to keep quiet.
Verdict simulate(const Options& options);

}  // namespace systole::simulation
