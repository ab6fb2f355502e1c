#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

/// What DRBD 8.4 says about one device.
namespace systole::model {

/// From the worst to the best.
enum class DiskState : std::uint8_t {
  kUnknown,   ///< only of the peer
  kDiskless,  ///< also while a disk is being attached or detached
  kInconsistent,
  kOutdated,
  kConsistent,  ///< intact, but DRBD does not know whether the peer has later writes
  kUpToDate,
};

enum class Link : std::uint8_t {
  kStandAlone,  ///< it does not try to connect
  kConnecting,
  kEstablished,
  kSyncSource,
  kSyncTarget,
  kVerifying,
};

struct DrbdState {
  Link link = Link::kStandAlone;
  bool is_primary = false;
  bool is_peer_primary = false;
  DiskState disk = DiskState::kDiskless;
  DiskState peer_disk = DiskState::kUnknown;
  bool is_suspended = false;
  std::int64_t out_of_sync_kib = 0;
  std::int64_t link_kib = 0;  ///< data sent and received; this counter wraps

  /// These describe a resync or a verify. A verify that begins in the middle has 0 percent there.
  std::int64_t percent = 0;
  std::int64_t left_kib = 0;
  std::int64_t rate_kib = 0;  ///< in each of the last 20 seconds or so
  std::int64_t size_kib = 0;  ///< of the device; not in /proc/drbd, and needed only for a verify

  bool is_linked() const { return link >= Link::kEstablished; }
  bool has_long_work() const { return link > Link::kEstablished; }
  bool is_up_to_date() const { return disk == DiskState::kUpToDate; }
  bool is_in_sync() const { return is_up_to_date() && peer_disk == DiskState::kUpToDate; }
  /// DRBD has recorded on the disk that the peer's copy is out of date. It then writes alone
  /// without asking its handler, also after a reboot.
  bool is_ahead() const {
    return !is_linked() && is_up_to_date() &&
           (peer_disk == DiskState::kInconsistent || peer_disk == DiskState::kOutdated);
  }
  /// Writes to this copy may not reach the peer's, whether or not they are connected.
  bool is_peer_behind() const {
    return is_ahead() || (is_linked() && is_up_to_date() && peer_disk != DiskState::kUpToDate);
  }
};

/// Reads the text of /proc/drbd. Nothing if it has no such device.
std::optional<DrbdState> parse_proc_drbd(std::string_view text, std::int64_t minor);

/// What has happened since the last look at the state, which may not show it any more.
struct DrbdEvents {
  bool was_linked = false;    ///< a connection, a resync or a verify has begun or ended well
  bool was_degraded = false;  ///< this node's disk was less than up to date
  bool was_verifying = false;
  bool found_split_brain = false;
};

/// Adds one line of `drbdsetup events2`.
void read_event(std::string_view line, DrbdEvents& events);

/// The rest of the first word that begins with `key`, such as "minor:". Empty if there is none.
std::string_view field_of(std::string_view text, std::string_view key);

}  // namespace systole::model
