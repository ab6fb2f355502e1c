#pragma once

#include <array>
#include <functional>
#include <string>
#include <utility>

#include "agents/native/mirror/core/copy.h"
#include "tests/simulation/witness/room.h"

namespace systole::simulation {

/// One resource of DRBD 8.4 with protocol C and `fencing resource-and-stonith`, on disks that do
/// not fail. It also judges the data: it numbers the completed writes, and knows what each copy
/// has.
class DrbdModel {
 public:
  struct Side {
    // On the disk. So are the two disk states below kConsistent in `state`.
    std::uint64_t last_write = 0;
    bool has_new_generation = false;
    bool has_changes = false;  ///< in that generation
    bool is_crashed_primary = false;

    bool is_up = false;
    mirror::DrbdState state{.disk = mirror::DiskState::kConsistent};
    mirror::DrbdEvents events;
    bool runs_handler = false;
    Microseconds link_timeout{};
    Task on_change;
    std::function<mirror::Answer()> ask_handler;
  };

  DrbdModel(Room& room, std::string name)
      : room_(room), world_(room.world), name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  Side& at(std::size_t side) { return sides_.at(side); }
  /// Call it several times a second.
  void tick();

  void up(std::size_t side);
  void lose_power(std::size_t side);
  void run(std::size_t side, mirror::Job job);
  // These return false if the command fails or blocks.
  bool down(std::size_t side);
  bool promote(std::size_t side);
  bool demote(std::size_t side);

  bool can_write(std::size_t side) const;
  /// Does nothing unless the write can complete.
  void write(std::size_t side);

  Spell broken_link;

 private:
  bool has_path() const { return room_.nodes_can_talk() && !room_.has(broken_link); }
  bool link_works() const;
  void changed(std::size_t side, std::string_view what);
  void lose_link(std::size_t side, mirror::Link next);
  void outdate(std::size_t side);
  void poll_handler(std::size_t side);
  void shake_hands();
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
