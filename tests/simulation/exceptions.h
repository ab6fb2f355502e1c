#pragma once

#include <array>
#include <bitset>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace systole::simulation {

/// The exceptions to the promises. doc/internals/simulation.md gives the reason for each. A run
/// uses an exception only if a check would have failed without it.
enum class Exception : std::uint8_t {
  kTwoQuorums,
  kDcWithoutQuorum,
  kNoRecord,
  kEditedOrder,
  kCloneInstance,
  kPromotionOrder,
  kOwedWorkLost,
  kProbedParameter,
  kDemotedParameter,
  kMinorityWorked,
  kRenamed,
  kUnseenStop,
  kUnmanaged,
  kMigrationSwap,
  kUnseenAddition,
  kTicketLost,
  kUnlinkedClocks,
  kUnrecorded,
  kLateRecords,
  kUnsavedStop,
};

/// In the order of the enumerators.
inline constexpr std::array<std::string_view, 20> kExceptionNames = {
    "two-quorums",       "dc-without-quorum", "no-record",       "edited-order",
    "clone-instance",    "promotion-order",   "owed-work-lost",  "probed-parameter",
    "demoted-parameter", "minority-worked",   "renamed",         "unseen-stop",
    "unmanaged",         "migration-swap",    "unseen-addition", "ticket-lost",
    "unlinked-clocks",   "unrecorded",        "late-records",    "unsaved-stop"};
static_assert(static_cast<std::size_t>(Exception::kUnsavedStop) + 1 == kExceptionNames.size());

/// The most runs in 1,000 that may use the exception. A fault that hides behind it raises its rate.
constexpr std::uint64_t ceiling_of(Exception exception) {
  switch (exception) {
    case Exception::kCloneInstance:
    case Exception::kTicketLost:
    case Exception::kUnrecorded:
      return 80;
    case Exception::kPromotionOrder:
    case Exception::kRenamed:
    case Exception::kUnlinkedClocks:
      return 25;
    case Exception::kTwoQuorums:
      return 2;
    default:
      return 12;
  }
}

using Exceptions = std::bitset<kExceptionNames.size()>;

}  // namespace systole::simulation
