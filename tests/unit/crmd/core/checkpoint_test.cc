#include "crmd/core/checkpoint.h"

#include <gtest/gtest.h>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

/// Node 2 was fenced, and node 1 has set a transient attribute since.
class LoneRestart : public testing::Test {
 protected:
  LoneRestart() {
    group_.form({1, 2});
    group_.ask(1, Group::option("a", "1"));
    group_.stop(2);
    scenes::lose(group_, {1}, {2});
    scenes::fence(group_, 1, 2);
    set_attribute("fail-count-web#monitor_10000", "value++");
  }

  void set_attribute(const std::string& name, const std::string& value) {
    AttributeRequest request;
    request.name = name;
    request.value = value;
    group_.handle(1, event::AttributeCall{request});
    group_.handle(1, event::TimerFired{{TimerId::Kind::kCollected, 0}});
  }

  void respawn(const std::string& incarnation = "first") {
    group_.respawn(1, incarnation);
    group_.view({1}, {1}, {}, true);
  }

  bool has_fail_count(std::uint32_t node) {
    return group_.cib(node).find(R"(name="fail-count-web#monitor_10000" value="1")") !=
           std::string::npos;
  }

  Group group_{2};
};

TEST_F(LoneRestart, StatusSurvives_AnyNumberOfRestarts) {
  ASSERT_GT(group_.checkpoints[1].size(), 1U) << "the attribute is in the journal";
  for (int i = 0; i < 2; ++i) {
    respawn();
    EXPECT_TRUE(has_fail_count(1));
    ASSERT_TRUE(group_.node_state(1, 2));
    EXPECT_EQ(group_.node_state(1, 2).attribute("expected"), "down");
  }
  EXPECT_TRUE(group_.effects<effect::KeepConflict>(1).empty());
}

TEST_F(LoneRestart, StatusSurvives_ThePeerStartsAtTheSameTime) {
  group_.respawn(1);
  group_.start(2, "second");
  group_.view({1, 2}, {1, 2}, {}, true);
  EXPECT_TRUE(has_fail_count(2));
  EXPECT_TRUE(group_.same_everywhere());
}

TEST_F(LoneRestart, CheckpointIsDiscarded_BeforeThePeerCanJoin) {
  group_.start(2, "second");
  group_.hold_messages();
  group_.view({1, 2}, {2}, {}, true);
  EXPECT_TRUE(group_.checkpoints[1].empty());
}

TEST_F(LoneRestart, CheckpointIsIgnored_ItIsFromAnotherBoot) {
  respawn("second");
  EXPECT_FALSE(has_fail_count(1));
  EXPECT_FALSE(group_.node_state(1, 2));
}

TEST_F(LoneRestart, CheckpointIsIgnored_ARecordIsDamaged) {
  group_.checkpoints[1].back().pop_back();
  respawn();
  EXPECT_FALSE(group_.node_state(1, 2));
  EXPECT_TRUE(scenes::has_option(group_, 1, "a"));
}

TEST_F(LoneRestart, CheckpointIsIgnored_TheControllerWasLeaving) {
  message::RoundId round;
  for (const effect::Multicast& sent : group_.effects<effect::Multicast>(1)) {
    const auto message = decode(sent.bytes);
    ASSERT_TRUE(message.ok());
    if (const auto* begin = std::get_if<message::SyncBegin>(&message.value())) round = begin->round;
  }
  group_.checkpoints[1].push_back(encode(message::Leave{round, NodeNumber(1)}));
  respawn();
  EXPECT_FALSE(has_fail_count(1));
  EXPECT_TRUE(group_.effects<effect::Exit>(1).empty());
}

TEST_F(LoneRestart, JournalIsCompacted) {
  const std::string large(10000, 'x');
  for (int i = 0; i < 200; ++i) set_attribute("large", base::cat(i, large));
  EXPECT_LT(group_.checkpoints[1].size(), 50U);
  respawn();
  EXPECT_NE(group_.cib(1).find("199xxx"), std::string::npos);
}

TEST(LoneRestartWithAFullDisk, OverriddenConfigurationIsStillSaved) {
  Group group(2);
  group.form({1, 2});
  scenes::lose(group, {1}, {2});
  group.ask(1, Group::option("loser", "1"));
  scenes::lose(group, {2}, {1});
  group.ask(2, Group::option("winner", "1"));
  scenes::fence(group, 2, 1);
  group.fail_disk(1);
  group.start(1, "second");
  group.view({1, 2}, {1}, {}, true);
  scenes::lose(group, {1}, {2});
  group.clear();
  group.respawn(1, "second");
  EXPECT_TRUE(scenes::has_option(group, 1, "winner"));
  ASSERT_EQ(group.effects<effect::KeepConflict>(1).size(), 1U);
  EXPECT_NE(group.effects<effect::KeepConflict>(1)[0].text.find("o-loser"), std::string::npos);
}

}  // namespace
}  // namespace systole::crmd
