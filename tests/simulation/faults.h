#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace systole::simulation {

/// The kinds of faults and of operator actions. Each is counted when it takes effect.
enum class Fault : std::uint8_t {
  kPowerCut,
  kPowerCutInStep,
  kColdStart,
  kPartition,
  kQuorumTrouble,
  kControllerKilled,
  kExecutorKilled,
  kFencerKilled,
  kKeeperKilled,
  kKilledInStep,
  kControllerHangs,
  kFencerHangs,
  kClockJump,
  kInterruptedWrite,
  kTornWrite,
  kUnsyncedName,
  kDiskFull,
  kDiskSlow,
  kDiskHangs,
  kServiceDies,
  kAgentFails,
  kStopFails,
  kAgentTimesOut,
  kAgentVerySlow,
  kDeviceFails,
  kDeviceSlow,
  kDeviceLies,
  kFalseConfirmation,
  kWatchdogReset,
  kRemoteUnreachable,
  kRemotePowerCut,
  kOperatorFences,
  kShutdown,
  kEdit,
  kRefresh,
  kAttributeChange,
  // Those of the dimensions.
  kResourceAdded,
  kResourceDeleted,
  kResourceRenamed,
  kResourceRegrouped,
  kNodeAdded,
  kNodeRemoved,
  kNodeRenumbered,
  kForeignNodeIds,
  kTicketRevoked,
  kMaintenance,
  kDeviceChanged,
  kOneWayLoss,
};

/// In the order of the enumerators.
inline constexpr std::array<std::string_view, 48> kFaultNames = {
    "power-cut",        "power-cut-in-step",
    "cold-start",       "partition",
    "quorum-trouble",   "controller-killed",
    "executor-killed",  "fencer-killed",
    "keeper-killed",    "killed-in-step",
    "controller-hangs", "fencer-hangs",
    "clock-jump",       "interrupted-write",
    "torn-write",       "unsynced-name",
    "disk-full",        "disk-slow",
    "disk-hangs",       "service-dies",
    "agent-fails",      "stop-fails",
    "agent-times-out",  "agent-very-slow",
    "device-fails",     "device-slow",
    "device-lies",      "false-confirmation",
    "watchdog-reset",   "remote-unreachable",
    "remote-power-cut", "operator-fences",
    "shutdown",         "edit",
    "refresh",          "attribute-change",
    "resource-added",   "resource-deleted",
    "resource-renamed", "resource-regrouped",
    "node-added",       "node-removed",
    "node-renumbered",  "foreign-node-ids",
    "ticket-revoked",   "maintenance",
    "device-changed",   "one-way-loss"};
static_assert(static_cast<std::size_t>(Fault::kOneWayLoss) + 1 == kFaultNames.size());

/// One number for each kind of fault.
template <typename Number>
struct PerFault {
  std::array<Number, kFaultNames.size()> values{};

  Number& operator[](Fault fault) { return values[static_cast<std::size_t>(fault)]; }
  Number operator[](Fault fault) const { return values[static_cast<std::size_t>(fault)]; }
};

}  // namespace systole::simulation
