#pragma once

#include <array>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "agents/native/mirror/core/copy.h"
#include "tests/simulation/witness/room.h"

namespace systole::simulation {

/// One resource of DRBD 8.4 with protocol C and `fencing resource-and-stonith`. It also judges the
/// data: each completed write has a block of its own, and the model knows which blocks each disk
/// lacks. Like DRBD, its resyncs follow the metadata and never that knowledge.
class DrbdModel {
 public:
  struct Disk {
    std::set<std::uint64_t> missing;  ///< the truth
    std::set<std::uint64_t> bitmap;   ///< the blocks that the next resync copies
    std::uint64_t resyncs = 0;        ///< stands for the history of DRBD's generations
    bool needs_all_blocks = false;
    bool has_new_generation = false;
    bool has_changes = false;  ///< in that generation
    bool is_crashed_primary = false;
    /// The flags for the next attach. They are out of date while the disk is attached.
    mirror::DiskState state = mirror::DiskState::kConsistent;
    bool is_peer_outdated = false;
  };
  struct Snapshot {
    Disk disk;
    std::uint64_t completed_writes = 0;
  };
  struct Side {
    Disk disk;
    Spell failed_disk;
    bool is_up = false;
    mirror::DrbdState state;
    mirror::DrbdEvents events;
    /// The watcher's private attribute, which outlasts the watcher but not a boot.
    std::optional<mirror::WriteCount> published_count;
    std::uint64_t writes = 0;  ///< the kernel's counter
    bool runs_handler = false;
    Microseconds link_timeout{};
    Task on_change;
    std::function<mirror::Answer()> ask_handler;

    bool has_disk() const { return state.disk != mirror::DiskState::kDiskless; }
  };

  DrbdModel(Room& room, std::string name)
      : room_(room), world_(room.world), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  Side& at(std::size_t side) { return sides_.at(side); }
  /// Call it several times a second.
  void tick();

  /// It does not connect.
  void up(std::size_t side);
  void lose_power(std::size_t side);
  // These return false if the command fails or blocks.
  bool run(std::size_t side, mirror::Job job);
  bool down(std::size_t side);
  bool promote(std::size_t side);
  bool demote(std::size_t side);

  bool can_write(std::size_t side) const;
  /// Every request fails at once, because neither disk is within reach.
  bool fails_requests(std::size_t side) const;
  /// Does nothing unless the write can complete.
  void write(std::size_t side);

  Snapshot take_snapshot(std::size_t side) const;
  /// DRBD must be down on that side.
  void restore(std::size_t side, const Snapshot& snapshot);
  /// A new mirror gets the name and the disks. DRBD must be down on both sides.
  void format();
  /// Call it when the cluster takes both copies for current.
  void check_both_copies();

  Spell broken_link;
  Spell slow_resync;

 private:
  bool has_path() const { return room_.nodes_can_talk() && !room_.has(broken_link); }
  bool link_works() const;
  Disk stored_disk(std::size_t side) const;
  void changed(std::size_t side, std::string_view what);
  void lose_link(std::size_t side, mirror::Link next);
  void attach(std::size_t side);
  void lose_disk(std::size_t side);
  void degrade(std::size_t side, mirror::DiskState state);
  void poll_handler(std::size_t side);
  void shake_hands();
  void connect_without_disk(std::size_t diskless);
  void establish(std::size_t side, mirror::Link link);
  void finish_resync(std::size_t source);
  void check_writer(std::size_t side);

  Room& room_;
  World& world_;
  std::string name_;
  std::array<Side, 2> sides_;
  Microseconds resync_end_{};
  std::uint64_t completed_writes_ = 0;
};

}  // namespace systole::simulation
