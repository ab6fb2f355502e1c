#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>

namespace systole::model {

/// A warning as those of lib/model/node_warnings.h. Each entry is the name of an Impairment.
inline constexpr std::string_view kImpairmentsAttribute = "#systole-impaired";

/// The history records an impairment when it begins, and at this interval while it lasts.
inline constexpr std::chrono::minutes kImpairmentRecordInterval{5};

/// Something that hinders the cluster software on a node that still runs.
enum class Impairment : std::uint8_t {
  kProcessorPressure,
  kMemoryPressure,
  kNoDescriptors,
  kRunFull,
  kSharedMemoryFull,
  kLogFileBlocked,
  kSyslogBlocked,
  kRetransmissions,
  kControllerKilled,
  kExecutorKilled,
  kFencerKilled,
  kControllerHung,
  kExecutorHung,
  kFencerHung,
  kMonitorOverdue,
};
using Impairments = std::set<Impairment>;

/// "/run is nearly full"
std::string_view impairment_text(Impairment impairment);

std::string impairments_value(const Impairments& impairments);
/// Skips the names that this release does not know.
Impairments parse_impairments_value(std::string_view value);

}  // namespace systole::model
