#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"

/// The files with which the commands and the daemons keep the units of systemd
/// from starting on a standby (decision 0058). A unit with a start condition starts only while one
/// of its permits exists. A permit is an empty file, so it needs no free space. The numbers in the
/// names are the versions of the formats.
namespace systole::model {

inline constexpr std::string_view kAdministratorsUnits = "/etc/systemd/system";
/// The permanent drop-in with the condition. It sorts before kStartDropIn, which overrides its
/// description.
inline constexpr std::string_view kConditionDropIn = "40-systole-guard-1.conf";
/// The folder for the drop-ins that the nodes need not have alike, and that no backup needs.
inline constexpr std::string_view kControlledUnits = "/etc/systemd/system.control";
/// There, the condition again. An empty Condition line in a drop-in resets those that sort before.
inline constexpr std::string_view kLastConditionDropIn = "zzz-systole-guard-1.conf";
/// There, the drop-in that lets a unit's enabled triggers start and stop with it.
inline constexpr std::string_view kTriggersDropIn = "zzz-systole-triggers-1.conf";
/// The drop-in that every release writes below /run before a start. It counts as a permit.
inline constexpr std::string_view kStartDropIn = "50-pacemaker.conf";

/// The executor's permits, from the start or the adoption of a unit until its stop.
inline constexpr std::string_view kClaimPermits = "/run";
/// For the same, when /run has no inode left.
inline constexpr std::string_view kSparePermits = "/dev";
/// The controller's permits for units in maintenance.
inline constexpr std::string_view kMaintenancePermits = "/run/crm";
/// The controller's permits for units whose start condition serves no resource. They outlast a
/// reboot.
inline constexpr std::string_view kLastingPermits = "/var/lib/pacemaker";

inline constexpr std::string_view kPermitPrefix = "systole-permit-1.";

inline std::string permit_path(std::string_view folder, std::string_view unit) {
  return base::cat(folder, "/", kPermitPrefix, unit);
}

/// The drop-in's line with the units of the resources that it serves.
inline constexpr std::string_view kOwnersLine = "# Resources: ";

/// The result refers to `text`.
inline std::vector<std::string_view> condition_owners(std::string_view text) {
  const std::size_t line = text.find(kOwnersLine);
  if (line == std::string_view::npos) return {};
  text.remove_prefix(line + kOwnersLine.size());
  return base::split(text.substr(0, text.find('\n')), " ");
}

/// A parameter of a unit's starts and probes: the directories that its group mounts before it,
/// separated by kMountSeparator.
inline constexpr std::string_view kMountsParameter = "CRM_meta_systole_mounts";
inline constexpr std::string_view kMountSeparator = "|";

/// A parameter of the operations of a health check: the first address of its group.
inline constexpr std::string_view kAddressParameter = "CRM_meta_systole_address";

/// A transient node attribute: the managed units that run there without a claim, separated by
/// blanks.
inline constexpr std::string_view kStrayUnitsAttribute = "#systole-stray-units-1";

}  // namespace systole::model
