// Random sequences of live migrations between nodes whose clocks differ. The simulation of whole
// clusters needs tens of thousands of seeds to combine a migration, a clock jump and a refresh.
#include <random>

#include "tests/unit/crmd/core/running_cluster.h"
#include "tests/unit/seeds.h"

namespace systole::crmd {
namespace {

class MigrationSequence : public RunningCluster, public testing::WithParamInterface<int> {
 protected:
  std::uint32_t draw(std::uint32_t count) { return 1 + random_() % count; }

  void place_on(std::uint32_t node) {
    configure(primitive("guest", meta("allow-migrate")), prefer("guest", static_cast<int>(node)));
    home_ = node;
  }

  void migrate(std::uint32_t target) {
    const std::uint32_t source = home_;
    const std::string to = base::cat("migrate_to guest node", source);
    const std::uint32_t outcome = draw(5);
    steps_ += base::cat(" migrate:", source, ">", target, "/", outcome);
    if (outcome == 1) fail_once(to);
    if (outcome == 2) fail_once(base::cat("migrate_from guest node", target));
    if (outcome == 3) hold(to);
    place_on(target);
    if (outcome != 3) return;
    place_on(source);
    release(to);
  }

  void take_a_step() {
    const std::uint32_t kind = draw(7);
    const std::uint32_t node = draw(3);
    if (kind <= 2) {
      if (node != home_) migrate(node);
    } else if (kind == 3) {
      clocks_[node] = std::int64_t{1000} * draw(9);
      steps_ += base::cat(" clock:", node, "=", clocks_[node]);
    } else if (kind == 4) {
      steps_ += " new-dc";
      restart_controller(group_[1].coordinator()->value());
    } else if (kind == 5) {
      steps_ += base::cat(" refresh:", node);
      refresh("guest", node);
    } else if (kind == 6) {
      steps_ += base::cat(" controller:", node);
      restart_controller(node);
    } else {
      steps_ += " restart";
      configure(primitive("guest", meta("target-role", "Stopped")), "");
      EXPECT_EQ(nodes_of("guest"), std::vector<std::uint32_t>{});
      expect_settled();
      place_on(home_);
    }
  }

  std::mt19937 random_{static_cast<std::uint32_t>(GetParam())};
  std::uint32_t home_ = 0;
  std::string steps_;
};

TEST_P(MigrationSequence, RunsTheGuestOnceAndSettles) {
  for (const std::uint32_t node : {1, 2, 3}) clocks_[node] = std::int64_t{1000} * draw(9);
  steps_ = base::cat("clocks:", clocks_[1], ",", clocks_[2], ",", clocks_[3]);
  place_on(1);
  for (int step = 0; step < 12 && !HasFailure(); ++step) {
    take_a_step();
    EXPECT_EQ(nodes_of("guest").size(), 1U);
    expect_settled();
  }
  EXPECT_FALSE(HasFailure()) << steps_;
}

INSTANTIATE_TEST_SUITE_P(Seeds, MigrationSequence,
                         testing::Range(0, static_cast<int>(tests::seed_count(10, 1000))));

}  // namespace
}  // namespace systole::crmd
