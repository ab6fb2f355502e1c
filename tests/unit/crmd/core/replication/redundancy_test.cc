#include "crmd/core/replication/redundancy.h"

#include <gtest/gtest.h>

#include "lib/cib/storage_notices.h"
#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

class Disks : public testing::Test {
 protected:
  Disks() {
    group_.form({1, 2});
    group_.clear();
  }

  std::vector<effect::ReplyCib> replies() const { return group_.effects<effect::ReplyCib>(1); }
  void stall(std::uint32_t node) {
    group_.handle(node, event::TimerFired{{TimerId::Kind::kDiskStalled, 0}});
  }
  /// What node 1 shows of node 2.
  cib::StorageNotices notices() { return cib::read_storage_notices(group_.node_state(1, 2)); }
  std::vector<std::string> alerts() const {
    std::vector<std::string> tasks;
    for (const effect::Alert& alert : group_.effects<effect::Alert>(2)) {
      tasks.push_back(std::get<ConfigurationAlert>(alert.event).task);
    }
    return tasks;
  }

  Group group_{2};
};

TEST_F(Disks, ChangeSucceedsAndTheFaultIsReported_ThePeersDiskIsFull) {
  group_.fail_disk(2);
  group_.ask(1, Group::option("a", "1"));
  ASSERT_EQ(replies().size(), 1U);
  EXPECT_FALSE(replies()[0].answer.error);
  EXPECT_EQ(notices().disk_error, "disk full");
  group_.fail_disk(2, false);
  group_.handle(2, event::TimerFired{{TimerId::Kind::kPersist, 0}});
  EXPECT_EQ(notices().disk_error, "");
  EXPECT_EQ(alerts(), (std::vector<std::string>{"disk-failed", "disk-recovered"}));
}

TEST_F(Disks, OnlyTheFirstChangeWaits_ThePeersDiskHangs) {
  group_.hold_disk(2);
  group_.ask(1, Group::option("a", "1"));
  EXPECT_TRUE(replies().empty());
  stall(2);
  EXPECT_EQ(replies().size(), 1U);
  EXPECT_FALSE(notices().disk_error.empty());
  group_.view({1, 2}, {1, 2}, {}, true);
  group_.ask(1, Group::option("b", "1"));
  ASSERT_EQ(replies().size(), 2U);
  EXPECT_FALSE(replies()[1].answer.error);
}

TEST_F(Disks, ChangeNeedsBothDisksAgain_ThePeersDiskHasRecovered) {
  group_.hold_disk(2);
  group_.ask(1, Group::option("a", "1"));
  stall(2);
  group_.release_disk(2);
  group_.handle(2, event::TimerFired{{TimerId::Kind::kPersist, 0}});
  EXPECT_EQ(notices().disk_error, "");
  group_.hold_disk(2);
  group_.ask(1, Group::option("b", "1"));
  EXPECT_EQ(replies().size(), 1U);
}

TEST_F(Disks, OnlyTheFirstChangeWaits_EveryWriteOfThePeerIsSlow) {
  for (std::size_t change = 1; change <= 3; ++change) {
    group_.hold_disk(2);
    group_.ask(1, Group::option("a", std::to_string(change)));
    EXPECT_EQ(replies().size(), change == 1 ? 0U : change);
    stall(2);
    group_.release_disk(2);
  }
  EXPECT_EQ(alerts(), std::vector<std::string>{"disk-failed"});
}

TEST_F(Disks, ChangeWaitsForOneDisk_AllDisksHang) {
  group_.hold_disk(1);
  group_.hold_disk(2);
  group_.ask(1, Group::option("a", "1"));
  stall(1);
  stall(2);
  EXPECT_TRUE(replies().empty());
  group_.release_disk(2);
  ASSERT_EQ(replies().size(), 1U);
  EXPECT_FALSE(replies()[0].answer.error);
}

TEST_F(Disks, ChangeFails_AllDisksAreFull) {
  group_.fail_disk(1);
  group_.fail_disk(2);
  group_.ask(1, Group::option("a", "1"));
  ASSERT_EQ(replies().size(), 1U);
  ASSERT_TRUE(replies()[0].answer.error);
  EXPECT_EQ(replies()[0].answer.error->code, base::Errc::kNoSpace);
}

TEST_F(Disks, ConflictIsAlertedOnceAndShownUntilItsFileIsDeleted) {
  const std::vector<std::string> files = {"/cib/conflict-1.xml"};
  group_.handle(2, event::ConflictsListed{files});
  group_.handle(2, event::ConflictsListed{files});
  EXPECT_EQ(alerts(), std::vector<std::string>{"conflict"});
  scenes::lose(group_, {1}, {2});
  scenes::fence(group_, 1, 2);
  EXPECT_EQ(notices().conflict_files, files) << "also while the node is down";
  group_.start(2, "second");
  group_.view({1, 2}, {2}, {}, true);
  EXPECT_TRUE(notices().conflict_files.empty());
}

}  // namespace
}  // namespace systole::crmd
