#include "fencing/core/watchdog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/fencing/core/fake_cluster.h"

namespace systole::fencing::test {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

constexpr milliseconds kWatchdog{5000};
/// What sbd needs at most to believe that quorum is lost, and to leave the watchdog alone.
constexpr unsigned kSbdNotices = 6000;

/// Nodes on which sbd runs: whoever has had quorum and loses it is reset when the time of its
/// watchdog is over. votequorum tells the fencers before or after their group does.
class World {
 public:
  World(std::uint64_t seed, unsigned nodes) : cluster(seed), nodes_(nodes) {
    cluster.on_power_off = [this](unsigned node) { crash(node); };
  }

  Configuration configuration() const {
    Configuration made = make_configuration(nodes_, devices);
    made.levels = levels;
    made.watchdog_timeout = timeout;
    made.watchdog_configured = configured;
    configure_watchdog(made, kWatchdog);
    return made;
  }

  void start(unsigned node, milliseconds watchdog = kWatchdog) {
    const std::string boot = name_of(node) + "." + std::to_string(++boots_);
    for (unsigned other = 1; other <= nodes_; ++other) {
      if (!cluster.up(other)) continue;
      sides_[node] = sides_[other];
      break;
    }
    cluster.start(node, configuration());
    cluster.state(node).self.incarnation = {.id = boot, .watchdog = watchdog};
    boot_[node] = boot;
    tell_quorum();
  }
  void start_all() {
    for (unsigned node = 1; node <= nodes_; ++node) start(node);
    cluster.run(milliseconds(1000));
  }
  void crash(unsigned node) {
    if (!cluster.up(node)) return;
    boot_.erase(node);
    worked_.erase(node);
    quorate_.erase(node);
    cluster.crash(node);
    tell_quorum();
  }
  void split(const std::map<unsigned, int>& sides) {
    sides_ = sides;
    std::set<unsigned> left;
    std::set<unsigned> right;
    for (unsigned node = 1; node <= nodes_; ++node) (sides_[node] == 0 ? left : right).insert(node);
    cluster.partition({left, right});
    tell_quorum();
  }

  /// The node's boot, once it has had quorum and may run services; else nothing.
  std::string working_boot(unsigned node) const {
    return worked_.count(node) > 0 ? boot_.at(node) : std::string();
  }

  const HistoryEntry& only_reply() {
    EXPECT_THAT(cluster.replies, SizeIs(1));
    static const HistoryEntry kNone;
    return cluster.replies.empty() ? kNone : cluster.replies[0].entry;
  }

  FakeCluster cluster;
  std::vector<Device> devices;
  std::vector<Level> levels;
  base::WatchdogTimeout timeout{.twice = true};
  bool two_node = false;
  bool configured = false;

 private:
  void tell_quorum() {
    for (unsigned node = 1; node <= nodes_; ++node) {
      if (!cluster.up(node)) continue;
      QuorumChanged quorum{.two_node = two_node, .members = {}};
      for (unsigned other = 1; other <= nodes_; ++other) {
        if (cluster.up(other) && sides_[other] == sides_[node]) {
          quorum.members.insert(NodeNumber(other));
        }
      }
      quorum.quorate = two_node || quorum.members.size() * 2 > nodes_;
      watch(node, quorum.quorate);
      if (cluster.random() % 2 == 0) {
        cluster.post(node, quorum);
      } else {
        cluster.give(node, quorum);
      }
    }
  }

  void watch(unsigned node, bool quorate) {
    if (quorate) {
      quorate_[node] = ++losses_;
      worked_.insert(node);
      return;
    }
    const auto since = quorate_.find(node);
    if (since == quorate_.end() || since->second == 0) return;
    // One loss, one watchdog that runs down; to have quorum again stops it.
    since->second = 0;
    const std::uint64_t loss = ++losses_;
    lost_[node] = loss;
    const milliseconds noticed(cluster.random() % kSbdNotices);
    cluster.later(node, noticed + kWatchdog, [this, node, loss] {
      if (quorate_[node] == 0 && lost_[node] == loss) crash(node);
    });
  }

  unsigned nodes_;
  unsigned boots_ = 0;
  std::uint64_t losses_ = 0;
  std::map<unsigned, int> sides_;
  std::map<unsigned, std::string> boot_;
  std::set<unsigned> worked_;
  std::map<unsigned, std::uint64_t> quorate_;  ///< zero: not any more
  std::map<unsigned, std::uint64_t> lost_;
};

TEST(Watchdog, FencesALostNode_OnceThatMustHaveBeenReset) {
  World world(1, 3);
  world.start_all();
  world.crash(3);
  world.cluster.run(milliseconds(0));
  const milliseconds asked = world.cluster.now;
  world.cluster.fence(1, "n3", Action::kReboot);
  while (world.cluster.replies.empty() && world.cluster.step_once()) {
  }
  EXPECT_TRUE(world.only_reply().result.ok()) << world.only_reply().result.reason;
  EXPECT_EQ(world.only_reply().delegate, "n1");
  EXPECT_GE(world.cluster.now - asked, 2 * kWatchdog);
  EXPECT_LT(world.cluster.now - asked, 3 * kWatchdog);
  EXPECT_THAT(world.cluster.runs, IsEmpty()) << "there is no agent";
}

TEST(Watchdog, OfANodeThatWasCutOff_HasStruckBeforeThatIsTold) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    World world(seed, 3);
    world.start_all();
    world.split({{1, 0}, {2, 0}, {3, 1}});
    world.cluster.fence(1, "n3", Action::kReboot);
    while (world.cluster.replies.empty() && world.cluster.step_once()) {
    }
    EXPECT_TRUE(world.only_reply().result.ok()) << world.only_reply().result.reason;
    EXPECT_FALSE(world.cluster.up(3)) << "seed " << seed;
  }
}

TEST(Watchdog, HasALivingNodeResetItself) {
  World world(1, 3);
  world.start_all();
  world.cluster.fence(1, "n3", Action::kOff);
  world.cluster.run(milliseconds(1000));
  EXPECT_FALSE(world.cluster.up(3));
  EXPECT_THAT(world.cluster.replies, IsEmpty());
  world.cluster.run();
  EXPECT_TRUE(world.only_reply().result.ok());
}

TEST(Watchdog, NeedNotStrikeAnyMore_WhenTheNodeHasBootedSince) {
  World world(1, 3);
  world.start_all();
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run(milliseconds(1000));
  ASSERT_FALSE(world.cluster.up(3));
  world.start(3);
  world.cluster.run(milliseconds(1000));
  EXPECT_TRUE(world.only_reply().result.ok());
  EXPECT_TRUE(world.cluster.up(3)) << "the order was for the boot before";
}

TEST(Watchdog, ProvesNothing_WithoutQuorum) {
  World world(1, 3);
  world.start(1);
  world.cluster.run(milliseconds(0));
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_FALSE(world.only_reply().result.ok());
  EXPECT_THAT(world.only_reply().result.reason, HasSubstr("quorum"));
}

TEST(Watchdog, ProvesNothing_WhereBothOfTwoNodesHaveQuorum) {
  World world(1, 2);
  world.two_node = true;
  world.start_all();
  world.split({{1, 0}, {2, 1}});
  world.cluster.fence(1, "n2", Action::kReboot);
  world.cluster.run();
  EXPECT_FALSE(world.only_reply().result.ok());
  EXPECT_THAT(world.only_reply().result.reason, HasSubstr("two_node"));
  EXPECT_TRUE(world.cluster.up(2));
}

TEST(Watchdog, ProvesNothing_WhenTheExpectedVotesWereLowered) {
  World world(1, 3);
  world.start(1);
  world.cluster.run(milliseconds(0));
  world.cluster.give(
      1, QuorumChanged{.quorate = true, .members = {NodeNumber(1)}, .split_possible = true});
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_FALSE(world.only_reply().result.ok());
  EXPECT_THAT(world.only_reply().result.reason, HasSubstr("expected votes"));
}

TEST(Watchdog, ProvesNothing_WhenTwoNodeWasTurnedOffDuringASplit) {
  World world(1, 2);
  world.two_node = true;
  world.start_all();
  world.split({{1, 0}, {2, 1}});
  world.cluster.run(milliseconds(0));
  world.cluster.give(1, QuorumChanged{.quorate = true, .members = {NodeNumber(1)}});
  world.cluster.fence(1, "n2", Action::kReboot);
  world.cluster.run();
  EXPECT_FALSE(world.only_reply().result.ok());
  EXPECT_TRUE(world.cluster.up(2));
}

TEST(Watchdog, Counts_OnceTwoNodeWasTurnedOffOnBothNodes) {
  World world(1, 2);
  world.two_node = true;
  world.start_all();
  world.cluster.give(1, QuorumChanged{.quorate = true, .members = {NodeNumber(1), NodeNumber(2)}});
  world.cluster.crash(2);
  world.cluster.give(1, QuorumChanged{.quorate = true, .members = {NodeNumber(1)}});
  world.cluster.fence(1, "n2", Action::kReboot);
  world.cluster.run();
  EXPECT_TRUE(world.only_reply().result.ok()) << world.only_reply().result.reason;
}

TEST(Watchdog, FencesANode_WhoseNameIsKnownOnlyFromItsFencer) {
  World world(1, 3);
  world.start_all();
  Configuration nameless = world.configuration();
  nameless.node_ids.erase("n3");
  for (const unsigned node : {1U, 2U}) world.cluster.give(node, ConfigurationChanged{nameless});
  world.crash(3);
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_TRUE(world.only_reply().result.ok()) << world.only_reply().result.reason;
}

TEST(Watchdog, ProvesNothing_WhileCorosyncCountsTheNode) {
  World world(1, 3);
  world.start_all();
  world.cluster.crash(3);
  const QuorumChanged all{.quorate = true,
                          .members = {NodeNumber(1), NodeNumber(2), NodeNumber(3)}};
  for (const unsigned node : {1U, 2U}) world.cluster.give(node, all);
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_FALSE(world.only_reply().result.ok()) << "only its fencer has ended";
}

TEST(Watchdog, DoesNotTakeARenumberedNodeForLost) {
  World world(1, 4);
  for (const unsigned node : {1U, 2U, 3U}) world.start(node);
  world.cluster.run(milliseconds(1000));
  world.crash(3);
  world.start(4);
  world.cluster.state(4).self.name = "n3";
  world.cluster.run(milliseconds(1000));
  EXPECT_EQ(node_number(world.cluster.state(1), "n3"), NodeNumber(4));
}

TEST(Watchdog, CountsOnlyWhileSbdFollowsTheCib) {
  for (const bool follows_again : {false, true}) {
    World world(1, 3);
    world.start_all();
    world.cluster.give(3, SbdChanged{.follows = false});
    world.cluster.give(3, SbdChanged{.follows = follows_again});
    world.cluster.run(milliseconds(1000));
    world.crash(3);
    world.cluster.fence(1, "n3", Action::kReboot);
    world.cluster.run();
    EXPECT_EQ(world.only_reply().result.ok(), follows_again);
  }
}

TEST(Watchdog, ProvesNothing_WhenSbdStopsFollowingDuringTheFencing) {
  World world(1, 3);
  world.start_all();
  // The node does not carry out the order to reset itself.
  world.cluster.on_power_off = [](unsigned) {};
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.later(1, milliseconds(1000),
                      [&] { world.cluster.give(3, SbdChanged{.follows = false}); });
  world.cluster.later(1, milliseconds(2000), [&] { world.crash(3); });
  world.cluster.run();
  EXPECT_THAT(world.only_reply().result.reason, HasSubstr("no diskless sbd is known to follow"));
}

TEST(Watchdog, OfAnSbdThatStoppedFollowing_IsNone_ForAFencerThatWasAwayThen) {
  World world(1, 3);
  world.start_all();
  world.cluster.partition({{1}, {2, 3}});
  world.cluster.give(3, SbdChanged{.follows = false});
  world.cluster.run(milliseconds(1000));
  world.crash(3);
  world.cluster.partition({{1, 2}});
  world.cluster.run(milliseconds(1000));
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_EQ(world.only_reply().result.status, ExecutionStatus::kNoFenceDevice);
}

TEST(Watchdog, OfANodeThatHasKeptServices_IsNone_ForFencersThatNeverSawIt) {
  World world(1, 3);
  Configuration marked = world.configuration();
  marked.node_attributes["n3"]["systole-kept-services-1"] = "db";
  for (const unsigned node : {1U, 2U}) {
    world.start(node);
    world.cluster.post(node, ConfigurationChanged{marked});
  }
  world.cluster.run(milliseconds(1000));
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_EQ(world.only_reply().result.status, ExecutionStatus::kNoFenceDevice);
}

TEST(Watchdog, OfANodeWithoutSbd_IsNone) {
  World world(1, 3);
  world.start(1);
  world.start(2);
  world.start(3, milliseconds(0));
  world.cluster.run(milliseconds(1000));
  world.crash(3);
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_EQ(world.only_reply().result.status, ExecutionStatus::kNoFenceDevice);
}

TEST(Watchdog, OfANodeWithoutSbd_IsNone_ForAFencerThatHasNeverSeenTheNode) {
  World world(1, 3);
  world.start(1);
  world.start(2);
  world.start(3, milliseconds(0));
  world.cluster.run(milliseconds(1000));
  world.crash(3);
  world.crash(1);
  world.start(1);
  world.cluster.run(milliseconds(1000));
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_EQ(world.only_reply().result.status, ExecutionStatus::kNoFenceDevice);
}

TEST(Watchdog, IsWaitedForLonger_WhenAQuorumDeviceCanDelayTheLossOfQuorum) {
  constexpr milliseconds kSyncTimeout(30000);
  World world(1, 2);
  world.start_all();
  world.cluster.crash(2);
  world.cluster.give(
      1, QuorumChanged{
             .quorate = true, .members = {NodeNumber(1)}, .device_sync_timeout = kSyncTimeout});
  const milliseconds asked = world.cluster.now;
  world.cluster.fence(1, "n2", Action::kReboot);
  while (world.cluster.replies.empty() && world.cluster.step_once()) {
  }
  EXPECT_TRUE(world.only_reply().result.ok()) << world.only_reply().result.reason;
  EXPECT_GT(world.cluster.now - asked, kSyncTimeout + kWatchdog);
}

TEST(Watchdog, ThatIsSlow_IsWaitedFor) {
  for (const base::WatchdogTimeout timeout :
       {base::WatchdogTimeout{.twice = true}, {.fixed = milliseconds(12000)}}) {
    World world(1, 3);
    world.timeout = timeout;
    world.start(1);
    world.start(2);
    world.start(3, milliseconds(60000));
    world.cluster.run(milliseconds(1000));
    world.crash(3);
    const milliseconds asked = world.cluster.now;
    world.cluster.fence(1, "n3", Action::kReboot);
    while (world.cluster.replies.empty() && world.cluster.step_once()) {
    }
    EXPECT_TRUE(world.only_reply().result.ok()) << world.only_reply().result.reason;
    EXPECT_GT(world.cluster.now - asked, milliseconds(60000));
  }
}

TEST(Watchdog, IsTheLastResort) {
  World world(1, 3);
  world.devices = {make_device("zap", "n3")};
  world.start_all();
  world.crash(3);
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run(milliseconds(1000));
  EXPECT_TRUE(world.only_reply().result.ok());
  world.cluster.replies.clear();
  world.cluster.behave = [](unsigned, const RunAgent&) {
    return AgentBehaviour{.result = failure(ExecutionStatus::kError, "no power there either")};
  };
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_TRUE(world.only_reply().result.ok());
}

TEST(Watchdog, TakesPartInTheTopology_OnlyWhereALevelNamesIt) {
  World world(1, 3);
  const auto level = [](const std::string& node, const std::string& device) {
    return Level{.target = {.kind = LevelTarget::Kind::kName, .name = node, .value = {}},
                 .index = 1,
                 .devices = {device}};
  };
  world.levels = {level("n2", "zap"), level("n3", "watchdog")};
  world.start_all();
  world.cluster.fence(1, "n2", Action::kReboot);
  world.cluster.run();
  EXPECT_EQ(world.only_reply().result.status, ExecutionStatus::kNoFenceDevice);
  EXPECT_TRUE(world.cluster.up(2));
  world.cluster.replies.clear();
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_TRUE(world.only_reply().result.ok());
}

TEST(Watchdog, ProvesNothingToAFencerThatWasStopped_WhileTheNodeWasTakenBack) {
  World world(1, 3);
  world.start_all();
  world.split({{1, 0}, {2, 0}, {3, 1}});
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run(milliseconds(1000));
  ASSERT_THAT(world.cluster.state(1).watchdogs.waits, SizeIs(1));
  const RunId run = world.cluster.state(1).watchdogs.waits.begin()->first;
  // Its machine stands still. Node 3 gets quorum with node 2 meanwhile, and none of that has been
  // heard when it goes on and finds its time to be over.
  world.cluster.partition({{1}, {2, 3}});
  world.cluster.give(
      1, TimerFired{{.kind = TimerKey::Kind::kWatchdog, .operation = {}, .number = run.value()}});
  world.cluster.run(milliseconds(1000));
  for (const FakeCluster::Reply& reply : world.cluster.replies) {
    EXPECT_FALSE(reply.entry.result.ok());
  }
}

TEST(Watchdog, IsADeviceOfTheClusterOwn_WhereThePropertyAndSbdAreThere) {
  const auto devices = [](Configuration configuration, milliseconds watchdog) {
    configure_watchdog(configuration, watchdog);
    std::vector<std::string> found;
    for (const Device& device : configuration.devices) {
      found.push_back(device.id);
    }
    return found;
  };
  Configuration configuration = make_configuration(2, {});
  EXPECT_THAT(devices(configuration, kWatchdog), IsEmpty());
  configuration.watchdog_timeout.fixed = milliseconds(10000);
  EXPECT_THAT(devices(configuration, kWatchdog), ElementsAre("watchdog"));
  EXPECT_THAT(devices(configuration, milliseconds(0)), IsEmpty());
  // A resource of that name is in its place, also when it is stopped.
  configuration.watchdog_configured = true;
  EXPECT_THAT(devices(configuration, kWatchdog), IsEmpty());
  Device own = make_device("watchdog", "n2");
  own.agent = kWatchdogAgent;
  configuration.devices = {own};
  EXPECT_THAT(devices(configuration, kWatchdog), ElementsAre("watchdog"));
  EXPECT_THAT(devices(configuration, milliseconds(0)), IsEmpty());
}

TEST(Watchdog, IsMonitoredAndListedWithoutAnAgent) {
  World world(1, 3);
  world.start_all();
  for (const Action action : {Action::kMonitor, Action::kList}) {
    world.cluster.give(1, ExecRequested{.token = Token(900),
                                        .device = "watchdog",
                                        .action = action,
                                        .target = "",
                                        .timeout = milliseconds(1000)});
  }
  world.cluster.run(milliseconds(1000));
  ASSERT_THAT(world.cluster.exec_replies, SizeIs(2));
  for (const ExecReply& reply : world.cluster.exec_replies) EXPECT_TRUE(reply.result.ok());
  EXPECT_EQ(world.cluster.exec_replies.back().result.output, "n1\nn2\nn3\n");
  EXPECT_THAT(world.cluster.runs, IsEmpty());
}

TEST(Watchdog, IsForTheNodesThatItsResourceNames) {
  World world(1, 3);
  world.devices = {make_device("watchdog", "n2")};
  world.devices[0].agent = kWatchdogAgent;
  world.configured = true;
  world.start_all();
  world.cluster.fence(1, "n3", Action::kReboot);
  world.cluster.run();
  EXPECT_EQ(world.only_reply().result.status, ExecutionStatus::kNoFenceDevice);
  world.cluster.replies.clear();
  world.cluster.fence(1, "n2", Action::kReboot);
  world.cluster.run();
  EXPECT_TRUE(world.only_reply().result.ok());
}

/// A random life: nodes crash, boot, are cut off and come back, and are fenced all the time.
class WatchdogLife : public testing::TestWithParam<std::uint64_t> {
 protected:
  static constexpr unsigned kNodes = 5;

  WatchdogLife() : world_(GetParam(), kNodes) {
    world_.cluster.check = [this] { check_replies(); };
  }

  unsigned pick(unsigned below) { return static_cast<unsigned>(world_.cluster.random() % below); }

  void disturb() {
    const unsigned node = 1 + pick(kNodes);
    switch (pick(6)) {
      case 0:
        return world_.crash(node);
      case 1:
      case 2:
        if (!world_.cluster.up(node)) world_.start(node);
        return;
      case 3: {
        std::map<unsigned, int> sides;
        const bool whole = pick(2) == 0;
        for (unsigned each = 1; each <= kNodes; ++each) {
          sides[each] = whole ? 0 : static_cast<int>(pick(2));
        }
        return world_.split(sides);
      }
      default:
        if (world_.cluster.up(node)) ask(node, 1 + pick(kNodes));
    }
  }

  void ask(unsigned node, unsigned target) {
    const std::string boot = world_.working_boot(target);
    const Token token = world_.cluster.fence(node, name_of(target), Action::kReboot);
    asked_[token] = {target, boot};
  }

  /// What may have run services when its fencing was asked for has ended when that succeeds.
  void check_replies() {
    for (; seen_ < world_.cluster.replies.size(); ++seen_) {
      const FakeCluster::Reply& reply = world_.cluster.replies[seen_];
      const auto asked = asked_.find(reply.token);
      if (asked == asked_.end() || !reply.entry.result.ok()) continue;
      ++successes_;
      const auto& [target, boot] = asked->second;
      ASSERT_FALSE(!boot.empty() && world_.cluster.up(target) &&
                   world_.working_boot(target) == boot)
          << boot << " lives, and was fenced, says " << reply.entry.id;
    }
  }

  World world_;
  std::map<Token, std::pair<unsigned, std::string>> asked_;
  std::size_t seen_ = 0;
  int successes_ = 0;
};

TEST_P(WatchdogLife, NeverTellsOfAnEndThatWasNone) {
  for (unsigned node = 1; node <= kNodes; ++node) world_.start(node);
  for (int event = 0; event < 200 && !HasFatalFailure(); ++event) {
    disturb();
    world_.cluster.run(milliseconds(pick(4) == 0 ? pick(20000) : pick(500)));
  }
  if (HasFatalFailure()) return;
  world_.split({});
  // Those who are still to be fenced are, once.
  for (int round = 0; round < 3; ++round) {
    for (unsigned node = 1; node <= kNodes; ++node) {
      if (!world_.cluster.up(node)) world_.start(node);
    }
    world_.cluster.run();
  }
  world_.crash(2);
  ask(1, 2);
  const int before = successes_;
  world_.cluster.run();
  EXPECT_EQ(successes_, before + 1) << "a whole cluster fences whoever is lost";
}

INSTANTIATE_TEST_SUITE_P(Seeds, WatchdogLife, testing::Range<std::uint64_t>(1, 101));

}  // namespace
}  // namespace systole::fencing::test
