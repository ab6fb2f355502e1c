#include "tests/simulation/witness/stories.h"

#include <array>
#include <utility>

namespace systole::simulation {
namespace {

constexpr Microseconds kUntilEnded = 3600s;

class Story {
 public:
  explicit Story(WitnessPair& pair)
      : pair_(pair),
        world_(pair.world),
        serving_(pair.server_of(0).value_or(0)),
        standby_(1 - serving_) {}

  /// The standby has a dead disk through a shutdown of both nodes, and is then taken for repair.
  void dead_standby_disk() {
    for (DrbdModel& drbd : pair_.mirrors) begin(drbd.at(standby_).failed_disk);
    wait(45s, 55s);
    expect_service("with one dead disk");
    for (const std::size_t side : {serving_, standby_}) shut_down(side);
    switch_on(serving_);
    switch_on(standby_);
    expect_service("after a restart with one dead disk", 200s);
    wait(60s, 70s);
    shut_down(standby_);
    wait(10s, 20s);
    expect_service("while the node with the dead disk is off");
  }

  /// All storage of the serving node fails. After a power failure, that node boots first. The
  /// guard of the healthy node may be dead.
  void storage_fails() {
    if (world_.chance(30)) pair_.nodes[standby_].kill_guard(kUntilEnded);
    begin(place(serving_).var_read_only);
    for (DrbdModel& drbd : pair_.mirrors) begin(drbd.at(serving_).failed_disk);
    wait(5s, 25s);
    cut(standby_);
    cut(serving_);
    for (DrbdModel& drbd : pair_.mirrors) drbd.at(serving_).failed_disk = {};
    boot_alone(serving_);
  }

  /// One mirror still catches up when the node with its current copy shuts down.
  void long_resync() {
    cut(standby_);
    expect_service("without the standby");
    wait(5s, 10s);
    begin(pair_.mirrors.front().slow_resync);
    switch_on(standby_);
    wait(90s, 100s);
    shut_down(serving_);
    for (std::size_t i = 1; i < pair_.layout.services.size(); ++i) {
      if (!pair_.at.run_until([&] { return pair_.server_of(i).has_value(); }, 40s))
        world_.violate("the resync of one mirror keeps another service down");
    }
  }

  /// The node that has written alone boots without its configuration, and its disks are late.
  void empty_cib() {
    cut(standby_);
    expect_service("without the standby");
    wait(5s, 10s);
    cut(serving_);
    pair_.room.machine(serving_).daemon().disk().wipe();
    for (DrbdModel& drbd : pair_.mirrors) begin(drbd.at(serving_).failed_disk);
    switch_on(serving_);
    wait(10s, 50s);
    boot_alone(standby_);
  }

  /// A node cannot erase what it has stored during an unblock, and later boots alone.
  void old_unblock() {
    begin(pair_.etcd.dead);
    cut(standby_);
    wait(10s, 20s);
    pair_.nodes[serving_].unblock();
    expect_service("after an unblock", 90s);
    begin(place(serving_).var_read_only);
    switch_on(standby_);
    wait(90s, 100s);
    pair_.etcd.dead = {};
    wait(35s, 40s);
    cut(serving_);
    wait(40s, 50s);
    cut(standby_);
    boot_alone(serving_);
  }

  /// A running machine is returned to a snapshot of all its disks.
  void snapshot() {
    const std::size_t side = any_side();
    wait(0s, 10s);
    const std::function<void()> restore = pair_.nodes[side].take_snapshot();
    wait(20s, 60s);
    cut(side);
    restore();
    // Without a primary, DRBD would copy from the node that was primary in its snapshot.
    if (world_.chance(40)) cut(1 - side);
    wait(1s, 40s);
    switch_on(side);
    switch_on(1 - side);
  }

  /// The cluster stops in maintenance on the serving node. Its services must go on.
  void maintenance() {
    pair_.layout.is_in_maintenance = true;
    pair_.configure();
    wait(5s, 10s);
    const std::uint64_t before = pair_.nodes[serving_].interruptions();
    pair_.nodes[serving_].stop_cluster(60s);
    for (int second = 0; second < 120 && !world_.violation(); ++second) {
      pair_.at.run_for(1s);
      if (!pair_.all_serve()) world_.violate("a service has stopped in maintenance");
    }
    if (pair_.nodes[serving_].interruptions() != before)
      world_.violate("a service was restarted in maintenance");
    pair_.layout.is_in_maintenance = false;
    pair_.configure();
  }

  /// A node is drained and rebooted, perhaps beside a dead witness. Later the other node boots
  /// while it is off.
  void drain() {
    const std::size_t side = any_side();
    if (world_.chance(50)) begin(pair_.etcd.dead);
    wait(0s, 10s);
    pair_.layout.drained_side = side;
    pair_.configure();
    wait(20s, 30s);
    expect_service("after a drain");
    shut_down(side);
    wait(10s, 20s);
    expect_service("while a drained node is off");
    switch_on(side);
    wait(60s, 70s);
    pair_.etcd.dead = {};
    wait(35s, 40s);
    shut_down(side);
    cut(1 - side);
    boot_alone(1 - side);
    expect_service("after a lone boot beside a drained node");
    switch_on(side);
    wait(60s, 70s);
    pair_.layout.drained_side.reset();
    pair_.configure();
  }

  /// A service is removed while its standby is behind, and a new one gets its name.
  void replaced_service() {
    const std::size_t service = pair_.mirrors.size() - 1;
    begin(pair_.mirrors.back().broken_link);
    wait(15s, 20s);
    pair_.layout.stopped_service = service;
    pair_.configure();
    wait(20s, 30s);
    pair_.layout.is_stopped_service_removed = true;
    pair_.configure();
    wait(5s, 10s);
    end_faults();
    if (!pair_.settle()) return;
    pair_.troubles.cause(Trouble::kPulledPlug, any_side(), 60s);
    wait(40s, 50s);
    expect_service("after the removal of another");
    if (!pair_.settle()) return;
    pair_.mirrors.back().format();
    pair_.layout.stopped_service.reset();
    pair_.layout.is_stopped_service_removed = false;
    pair_.configure();
  }

  /// Without fencing, nobody takes over by the lease, so the survivor needs no witness.
  void no_fencing() {
    pair_.layout.is_fencing_enabled = false;
    pair_.configure();
    wait(5s, 10s);
    cut(standby_);
    wait(30s, 40s);
    begin(pair_.etcd.dead);
    wait(10s, 20s);
    if (!pair_.server_of(0)) world_.violate("a service is held although fencing is off");
    end_faults();
    wait(60s, 70s);
    pair_.layout.is_fencing_enabled = true;
    pair_.configure();
  }

  void end_faults() {
    for (Spell* spell : std::exchange(spells_, {})) *spell = {};
    for (const std::size_t side : {0U, 1U}) switch_on(side);
  }

 private:
  Room::Place& place(std::size_t side) { return pair_.room.places.at(side); }
  std::size_t any_side() { return world_.random().next() % 2; }
  void wait(Microseconds least, Microseconds most) {
    pair_.at.run_for(world_.between(least, most));
  }

  void begin(Spell& spell) {
    pair_.room.begin(spell, kUntilEnded);
    spells_.push_back(&spell);
  }

  void expect_service(std::string_view when, Microseconds patience = 40s) {
    if (!pair_.at.run_until([this] { return pair_.all_serve(); }, patience))
      world_.violate("a service does not run ", when);
  }

  void cut(std::size_t side) {
    begin(place(side).unplugged);
    pair_.room.machine(side).keep_off(true);
    pair_.room.machine(side).crash(0s);
  }

  void shut_down(std::size_t side) {
    Machine& machine = pair_.room.machine(side);
    machine.keep_off(true);
    pair_.nodes[side].shut_down(0s);
    if (!pair_.at.run_until([&] { return !machine.powered(); }, 150s))
      world_.violate("the shutdown of ", machine.name(), " does not end");
    wait(7s, 10s);
  }

  void switch_on(std::size_t side) {
    Machine& machine = pair_.room.machine(side);
    place(side).unplugged = {};
    machine.keep_off(false);
    if (!machine.powered()) machine.boot();
  }

  /// The node may serve or wait. The mirrors judge whether it was right.
  void boot_alone(std::size_t side) {
    wait(3s, 10s);
    switch_on(side);
    wait(150s, 160s);
  }

  WitnessPair& pair_;
  World& world_;
  std::size_t serving_;  ///< of the first service, when the story began
  std::size_t standby_;
  std::vector<Spell*> spells_;
};

struct NamedStory {
  std::string_view name;
  void (Story::*tell)();
};

constexpr auto kStoryTable = std::to_array<NamedStory>({
    {"no-fencing", &Story::no_fencing},
    {"dead-standby-disk", &Story::dead_standby_disk},
    {"storage-fails", &Story::storage_fails},
    {"empty-cib", &Story::empty_cib},
    {"old-unblock", &Story::old_unblock},
    {"snapshot", &Story::snapshot},
    {"long-resync", &Story::long_resync},
    {"maintenance", &Story::maintenance},
    {"drain", &Story::drain},
    {"replaced-service", &Story::replaced_service},
});
static_assert(kStoryTable.size() == kStories);

}  // namespace

void run_story(WitnessPair& pair, std::uint64_t seed) {
  const NamedStory& chosen = kStoryTable.at(seed % kStories);
  const std::string name = base::cat("story ", chosen.name);
  ++pair.room.counts[name];
  pair.world.trace(name);
  Story story(pair);
  (story.*chosen.tell)();
  if (pair.world.violation()) return;
  story.end_faults();
  pair.settle();
}

}  // namespace systole::simulation
