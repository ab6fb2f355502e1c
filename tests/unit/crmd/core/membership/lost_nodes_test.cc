#include <gtest/gtest.h>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

/// The group has a history of node 3, and then loses that node to a partition.
class PartitionedNode : public testing::Test {
 protected:
  PartitionedNode() {
    group_.form({1, 2, 3});
    CibRequest request;
    request.operation = "cib_modify";
    request.section = "status";
    request.input = "<node_state id='3'><lrm id='3'/></node_state>";
    group_.ask(1, request);
    scenes::lose(group_, {1, 2}, {3});
  }

  void replace_controller() {
    group_.view({1, 2}, {}, {{NodeNumber(3), event::LeaveReason::kProcessDown}}, true);
    ASSERT_TRUE(has_history());
    group_.start(3);
    group_.view({1, 2, 3}, {3}, {}, true);
  }

  bool has_history() { return static_cast<bool>(group_.node_state(1, 3).first_child("lrm")); }

  Group group_{3};
};

TEST_F(PartitionedNode, IsProbedAgain_TheEndOfItsOldControllerIsReportedAfterTheMerge) {
  replace_controller();
  EXPECT_FALSE(has_history());
}

TEST_F(PartitionedNode, IsProbedAgain_ItsControllerReturnsAndDiesBeforeItsReport) {
  scenes::lose(group_, {3}, {1, 2}, false);
  group_.hold_messages();
  group_.view({1, 2, 3}, {3}, {}, true);
  for (int i = 0; i < 10 && !group_[1].synchronized(); ++i) group_.deliver_some(1);
  ASSERT_TRUE(group_[1].synchronized());
  group_.stop(3);
  group_.release_messages();
  replace_controller();
  EXPECT_FALSE(has_history());
}

/// No disk stores anything, so no view gets a generation of its own.
class NodeInAnotherPartition : public testing::Test {
 protected:
  NodeInAnotherPartition() {
    group_.form({1, 2, 3});
    for (const std::uint32_t node : {1U, 2U, 3U}) group_.hold_disk(node);
  }

  Group group_{3};
};

TEST_F(NodeInAnotherPartition, IsExpected_ItWasFencedAndIsLostAgainBeforeItsReport) {
  scenes::lose(group_, {1, 2}, {3});
  scenes::fence(group_, 1, 3);
  ASSERT_EQ(group_.node_state(1, 3).attribute("expected"), "down");
  group_.start(3, "second");
  group_.hold_messages();
  group_.view({1, 2, 3}, {3}, {}, true);
  for (int i = 0; i < 10 && !group_[1].synchronized(); ++i) group_.deliver_some(1);
  ASSERT_TRUE(group_[1].synchronized());
  group_.stop(3);
  scenes::lose(group_, {1, 2}, {3});
  group_.release_messages();
  EXPECT_EQ(group_.node_state(1, 3).attribute("expected"), "member");
}

}  // namespace
}  // namespace systole::crmd
