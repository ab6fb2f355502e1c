#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

/// What the observer of a node has found. No plan depends on it.
namespace systole::model {

/// A transient node attribute with a ReadinessReport. It is absent if the observer does not work,
/// or has nothing to report.
inline constexpr std::string_view kReadinessAttribute = "#systole-readiness";
/// The observer writes the value into this file, from which the controller publishes it.
inline constexpr const char* kReadinessFile = "/run/systole-observer/report";
/// The controller withdraws a report that the observer has not renewed for this long.
inline constexpr std::chrono::seconds kReadinessLifetime{90};

/// The rules of the findings. They are also rules of `systole check`.
namespace readiness_rule {
inline constexpr std::string_view kAgentMissing = "agent-missing";         ///< of a resource id
inline constexpr std::string_view kFileDiffers = "file-differs";           ///< of a path
inline constexpr std::string_view kPackageDiffers = "package-differs";     ///< of a package
inline constexpr std::string_view kAccountDiffers = "account-differs";     ///< of a user or group
inline constexpr std::string_view kHostDiffers = "host-differs";           ///< of a host name
inline constexpr std::string_view kPortTaken = "port-taken";               ///< of "80/tcp"
inline constexpr std::string_view kAddressMissing = "address-missing";     ///< of an address
inline constexpr std::string_view kImageDiffers = "image-differs";         ///< of an image
inline constexpr std::string_view kNetworkMissing = "network-missing";     ///< of a network
inline constexpr std::string_view kGuestDiffers = "guest-differs";         ///< of a guest
inline constexpr std::string_view kDataOutside = "data-outside";           ///< of a path
inline constexpr std::string_view kNotListening = "not-listening";         ///< of an address
inline constexpr std::string_view kDiskNotWritable = "disk-not-writable";  ///< of a path
inline constexpr std::string_view kForeignProcess = "foreign-process";     ///< of a unit or program
inline constexpr std::string_view kReloadFailed = "reload-failed";         ///< of a unit
inline constexpr std::string_view kJobUnassigned = "job-unassigned";       ///< of a job
inline constexpr std::string_view kJobFailed = "job-failed";               ///< of a job

inline constexpr std::array kAll = {
    kAgentMissing,  kFileDiffers,    kPackageDiffers,  kAccountDiffers, kHostDiffers,
    kPortTaken,     kAddressMissing, kImageDiffers,    kNetworkMissing, kGuestDiffers,
    kDataOutside,   kNotListening,   kDiskNotWritable, kForeignProcess, kReloadFailed,
    kJobUnassigned, kJobFailed};
}  // namespace readiness_rule

/// One reason why a service would not survive a failover. The rule and the subject identify it.
struct ReadinessFinding {
  std::string rule;  ///< a later release may have further ones
  std::string subject;
  std::string text{};         ///< a sentence without its full stop
  std::string repair{};       ///< a shell command for root
  std::string repair_node{};  ///< where it must run; empty for any node

  bool operator==(const ReadinessFinding&) const = default;
};
using ReadinessFindings = std::vector<ReadinessFinding>;

struct ServiceReadiness {
  std::string service;
  /// The serving node with which the reporting node has compared itself. The serving node names
  /// itself, and reports the findings that hold for every standby.
  std::string source;
  /// Whether no findings mean "ready". Otherwise they mean "unknown".
  bool is_complete = false;
  ReadinessFindings findings{};
  std::size_t omitted = 0;  ///< the number of further findings, which `systole check` lists
  std::string gap{};        ///< why it is incomplete, as a clause; release 0.6 gives none

  bool operator==(const ServiceReadiness&) const = default;
};

struct ReadinessReport {
  ReadinessFindings of_node{};  ///< these concern all services
  std::vector<ServiceReadiness> services{};

  bool operator==(const ReadinessReport&) const = default;
};

/// Empty for an empty report.
std::string readiness_value(const ReadinessReport& report);
/// A value of another version gives an empty report.
ReadinessReport parse_readiness_value(std::string_view value);

/// The boolean cluster property that lets changes of files and accounts follow to the other nodes.
inline constexpr std::string_view kFollowProperty = "follow-changes";

/// The cluster property that lists the accepted findings, as RULE or RULE:SUBJECT.
inline constexpr std::string_view kAcceptedProperty = "check-ignore";

/// The entry of that property which accepts only this finding.
std::string acceptance_of(std::string_view rule, std::string_view subject);

/// Whether `accepted`, a value of that property, covers a finding. A folder covers what is in it.
bool is_accepted(std::string_view accepted, std::string_view rule, std::string_view subject);

}  // namespace systole::model
