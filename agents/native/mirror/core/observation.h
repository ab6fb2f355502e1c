#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "agents/native/mirror/core/peer_message.h"
#include "agents/native/mirror/core/write_count.h"
#include "lib/base/duration.h"
#include "lib/model/drbd_state.h"

/// The inputs of the core. The watcher makes an observation each second, and after each event.
namespace systole::mirror {

using base::Milliseconds;
using model::DiskState;
using model::DrbdEvents;
using model::DrbdState;
using model::Link;
using Seconds = std::chrono::seconds;

/// A longer time between two observations means that the watcher or its machine was paused.
inline constexpr Milliseconds kLongestStep = Seconds(3);

enum class PeerNode : std::uint8_t {
  kAbsent,  ///< lost, or stopped with its resources running, or the cluster cannot be asked
  kOnline,
  kOff,  ///< fenced, or confirmed by a person
};

enum class Fencing : std::uint8_t {
  kDisabled,
  kStopsNode,
  kLeavesNodeRunning,  ///< a device such as fence_scsi is configured
};

/// What the CIB says. The defaults apply until it has been read.
struct ClusterFacts {
  bool is_known = false;
  PeerNode peer_node = PeerNode::kAbsent;
  std::optional<PeerMessage> peer{};  ///< only while its node is online
  bool has_quorum = false;            ///< or the cluster ignores its absence
  bool is_in_maintenance = true;
  Fencing fencing = Fencing::kDisabled;
  Seconds fencing_time{};            ///< of the slowest fencing of either node
  bool is_peer_all_current = false;  ///< in all of its mirrors

  bool operator==(const ClusterFacts&) const = default;
};

/// The kernel's counters for the disk below DRBD.
struct DiskActivity {
  bool is_probe_pending = false;  ///< the watcher's own read has not returned
  std::uint64_t probes = 0;       ///< these three count what has completed
  std::uint64_t reads = 0;
  std::uint64_t writes = 0;
  bool has_pending_writes = false;
};

/// The writes to the DRBD device, and the watcher's own use of the file system on it.
struct WriteActivity {
  std::uint64_t completed = 0;  ///< changes when writes complete
  bool has_pending_writes = false;
  bool is_probe_entering = false;  ///< it waits for the file system to let a writer in
  bool is_probe_writing = false;   ///< it waits for a synced write
  std::uint64_t probes = 0;        ///< of both kinds that have ended
};

/// How the peer's address has answered pings.
enum class LinkTest : std::uint8_t { kNone, kPasses, kDropsLarge, kSilent };

struct FileSystemState {
  std::int64_t free_percent = 100;
  bool has_errors = false;
};

/// See rule 4 in doc/internals/witness.md.
struct WitnessFacts {
  bool is_used = false;
  bool is_listed = true;  ///< as far as the guard knows
  bool permits = false;   ///< the guard has just said yes to Decision::question
};

struct WriteCounts {
  std::optional<WriteCount> own{};   ///< as it is on the disk
  std::optional<WriteCount> peer{};  ///< only while its node is online; it may be seconds old
};

struct Observation {
  Milliseconds now{};  ///< since the boot, including the time in which the machine was suspended
  std::int64_t wall_seconds = 0;
  int local_hour = 0;
  DrbdState drbd{};
  DrbdEvents events{};
  ClusterFacts cluster{};
  DiskActivity activity{};
  WriteActivity writing{};
  LinkTest link_test = LinkTest::kNone;          ///< if a test has ended since the last observation
  std::optional<FileSystemState> file_system{};  ///< nothing unless it is mounted here
  bool is_job_running = false;
  bool was_invalidated = false;  ///< Job::kInvalidate has succeeded since the last observation
  WitnessFacts witness{};
  WriteCounts counts{};
};

/// For how long a condition has been true without a break. A pause of the watcher counts as one
/// step, so a machine that resumes draws no conclusion from the time that it has missed.
class Stopwatch {
 public:
  Milliseconds track(bool condition, Milliseconds now) {
    elapsed_ =
        condition && last_ ? elapsed_ + std::min(now - *last_, kLongestStep) : Milliseconds();
    last_ = condition ? std::optional(now) : std::nullopt;
    return elapsed_;
  }
  Milliseconds elapsed() const { return elapsed_; }

 private:
  std::optional<Milliseconds> last_;
  Milliseconds elapsed_{};
};

}  // namespace systole::mirror
