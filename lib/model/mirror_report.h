#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// What ocf:systole:mirror publishes about the copy on its node, as transient node attributes.
///
/// The agent runs as a promotable clone. Its parameter `resource` is the name of the mirror, and
/// `nodes` has the names of its two nodes. `service add` gives the service's group the same name.
///
/// The attribute with kMirrorAttributePrefix (records.h) has the state, with the values of release
/// 0.4: current, "syncing PERCENT", outdated, disconnected, standalone, diskless or stopped. A
/// second attribute has a MirrorReport. A copy that has this report reconnects and attaches its
/// disk by itself, except in maintenance. A stop of the agent deletes both attributes.
namespace systole::model {

/// The name of the mirror follows.
inline constexpr std::string_view kMirrorReportPrefix = "systole-copy-";

/// The values of MirrorReport::disk_fault.
namespace disk_fault {
/// No readable disk holds the copy.
inline constexpr std::string_view kMissing = "missing";
/// The usual disk is missing, and those in `found_disks` may be snapshots or second paths.
inline constexpr std::string_view kUncertain = "uncertain";
/// Something other than the agent has attached a disk with another file system.
inline constexpr std::string_view kForeign = "foreign";
/// The disk lacks writes that its node has seen on it, as after a return to a snapshot.
inline constexpr std::string_view kOlder = "older";
/// The disk's sectors are larger than those of the file system.
inline constexpr std::string_view kSectors = "sectors";
/// The disk has the only complete copy, and has failed during a resync. If the copy has a disk, it
/// has failed twice, and stays disconnected.
inline constexpr std::string_view kUnreadable = "unreadable";
}  // namespace disk_fault

/// The values of MirrorReport::link_fault.
namespace link_fault {
/// Only small packets pass. A primary stays disconnected until large ones do.
inline constexpr std::string_view kLargePackets = "large-packets";
/// Both copies try to connect in vain, although the peer's address answers pings.
inline constexpr std::string_view kPort = "port";
/// The same, but that address does not answer.
inline constexpr std::string_view kSilent = "silent";
}  // namespace link_fault

/// Each flag but `is_primary` is a problem of the cluster.
struct MirrorReport {
  std::string peer{};  ///< the node with the other copy
  bool is_primary = false;

  /// The primary has lost its peer and completes no write, so its service is down. If the peer is
  /// lost and off, `systole cluster unblock --confirm` ends the wait. If the peer is online,
  /// `systole fence node PEER` does.
  bool writes_wait = false;
  /// With `writes_wait`: the seconds from the beginning of the wait until it ends by itself.
  /// Nothing if it has no limit.
  std::optional<std::int64_t> wait_limit{};

  /// No copy may be promoted, and this one is intact but may lack writes. It is best to bring the
  /// peer's copy back. Otherwise `systole cluster unblock` on this node starts the service; it
  /// needs
  /// --confirm if the peer cannot be fenced, and --force if the state is outdated.
  bool needs_consent = false;
  /// A resync was interrupted. The state is outdated, and only the peer can complete the copy.
  bool is_half_copied = false;
  /// Both copies have writes of their own. `systole mirror discard MIRROR NODE` drops those of
  /// NODE.
  bool has_split_brain = false;

  /// The disk completes no request. On the primary, the service is therefore down. The agent has
  /// the primary fenced after `stall_limit` if the other copy works; `systole fence node` does
  /// that at once.
  bool is_stalled = false;
  /// The primary completes no write, although it is not suspended and its own disk works.
  bool writes_hang = false;
  /// The file system lets no writer in, as after `fsfreeze`.
  bool is_frozen = false;
  std::string directory{};  ///< with `is_frozen`, unless it contains white space

  std::string link_fault{};    ///< empty if there is none
  std::string peer_address{};  ///< these two come with `link_fault`, if they are known
  std::optional<std::int64_t> peer_port{};

  /// These three come only from the node that has the file system mounted. The percentage is the
  /// lesser of space and inodes. To get space, delete files, or enlarge both disks and run
  /// `systole mirror grow MIRROR`.
  std::optional<std::int64_t> free_percent{};
  bool is_low_on_space = false;
  /// The kernel has flagged the file system. `systole restart SERVICE` checks and repairs it.
  bool has_file_system_errors = false;

  /// What a verify has found; both nodes report it. More than zero is a problem.
  /// `systole mirror discard MIRROR NODE` overwrites these blocks on NODE, usually the standby.
  std::optional<std::int64_t> differing_kib{};
  std::optional<std::int64_t> verify_percent{};  ///< set while a verify runs, which is no problem
  std::optional<std::int64_t> verified_at{};     ///< the end of the last one, in Unix time

  /// Of the resync that this copy gets, or of a verify. They are updated only every few seconds.
  std::optional<std::int64_t> rate_kib{};  ///< for each second
  std::optional<std::int64_t> seconds_left{};
  bool can_trim = false;  ///< the disk empties discarded blocks, which is no problem

  /// Release 0.5 reports none of these four.
  std::string disk{};             ///< the present or last name of the copy's disk
  std::string disk_fault{};       ///< empty if there is none
  std::string found_disks{};      ///< separated by commas
  std::string untested_driver{};  ///< the version of DRBD, unless it is the tested one

  bool operator==(const MirrorReport&) const = default;
};

/// The version, and then words: "1 peer=node2 primary free=8 low-space".
std::string to_text(const MirrorReport& report);

/// Nothing for another version. It skips unknown words, so that a later release can add some.
std::optional<MirrorReport> parse_mirror_report(std::string_view text);

}  // namespace systole::model
