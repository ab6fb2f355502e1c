#include "agents/native/filesystem/plan.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

constexpr dev_t kRootDisk = 1;
constexpr dev_t kDataDisk = 2;
constexpr int kOwnId = 5;

struct Groups {
  int peer = 0;
  int master = 0;
  int from = 0;
};

Mount line(int id, int parent, dev_t number, const char* target, Groups groups = {}) {
  return {id,     parent, number,      "/",           target,     "disk",
          "ext4", false,  groups.peer, groups.master, groups.from};
}

/// The resource is on /data of a shared root, and `more` are the tables of other namespaces.
Plan plan_for(const Mounts& host, const std::vector<Mounts>& more, Claim claim = {}) {
  Namespaces spaces = {
      {"host", "", {line(1, 0, kRootDisk, "/", {1}), line(kOwnId, 1, kDataDisk, "/data", {2})}}};
  spaces[0].table.insert(spaces[0].table.end(), host.begin(), host.end());
  for (const Mounts& table : more) spaces.push_back({base::cat(spaces.size()), "path", table});
  claim.mount = spaces[0].table[1];
  claim.is_attached = true;
  return make_plan(spaces, claim);
}

Claim whole_disk() {
  Claim claim;
  claim.owns_file_system = true;
  return claim;
}

std::vector<int> owned_ids(const Plan& plan) {
  std::vector<int> ids;
  ids.reserve(plan.mounts.size());
  for (const Mount& mount : plan.mounts) ids.push_back(mount.id);
  return ids;
}

TEST(FilesystemPlan, FollowsPropagation_ChainOfSlaves) {
  const Plan plan =
      plan_for({}, {{line(10, 0, kRootDisk, "/", {7, 1}), line(11, 10, kDataDisk, "/data")},
                    {line(20, 0, kRootDisk, "/", {0, 7}), line(21, 20, kDataDisk, "/data")},
                    {line(30, 0, kRootDisk, "/", {0, 8, 1}), line(31, 30, kDataDisk, "/data")},
                    {line(40, 0, kRootDisk, "/"), line(41, 40, kDataDisk, "/data", {2})}});
  EXPECT_EQ(owned_ids(plan), (std::vector{kOwnId, 11, 21, 31}));
  ASSERT_EQ(plan.steps.size(), 1U);
  EXPECT_EQ(plan.steps[0].mount.id, kOwnId);
}

TEST(FilesystemPlan, LeavesCopy_ItHasSubmountAndDiskIsNotOwned) {
  const Mounts container = {line(10, 0, kRootDisk, "/", {0, 1}), line(11, 10, kDataDisk, "/data"),
                            line(12, 11, 3, "/data/tmp")};
  EXPECT_EQ(owned_ids(plan_for({}, {container})), std::vector{kOwnId});
  EXPECT_EQ(owned_ids(plan_for({}, {container}, whole_disk())), (std::vector{kOwnId, 11, 12}));
}

TEST(FilesystemPlan, LeavesSubmountOfCopy_ItsUnmountWouldReachTheOriginal) {
  // The root's tree is bound on /data/root, and the container has a mount of its own in the copy.
  const Mounts host = {line(6, 1, 3, "/shm"), line(7, kOwnId, kRootDisk, "/data/root", {1}),
                       line(8, 7, 3, "/data/root/shm")};
  const Mounts container = {line(10, 0, kRootDisk, "/", {0, 1}),
                            line(11, 10, kDataDisk, "/data", {0, 2}),
                            line(12, 11, kRootDisk, "/data/root", {1}),
                            line(13, 12, 3, "/data/root/shm"), line(14, 12, 4, "/data/root/tmp")};
  const Plan plan = plan_for(host, {container});
  ASSERT_EQ(plan.steps.size(), 3U);
  for (const Step& step : plan.steps) EXPECT_EQ(step.space, 0U) << step.mount.id;
}

TEST(FilesystemPlan, IsolatesParent_SubmountIsCloneOfOlderMount) {
  // The bound tree is a slave of its original, and the master of a further clone.
  const Plan plan =
      plan_for({line(6, 1, 3, "/shm"), line(7, kOwnId, kRootDisk, "/data/root", {7, 1}),
                line(8, 7, 3, "/data/root/shm"), line(9, 1, kRootDisk, "/clone", {0, 7}),
                line(10, 9, 3, "/clone/shm")},
               {});
  ASSERT_FALSE(plan.steps.empty());
  EXPECT_EQ(plan.steps[0].mount.id, 8);
  EXPECT_EQ(plan.steps[0].isolate.value_or(Mount{}).id, 7);
}

TEST(FilesystemPlan, SparesMount_AnotherResourceOwnsIt) {
  Claim claim = whole_disk();
  claim.spared = {6};
  const Plan plan =
      plan_for({line(6, 1, kDataDisk, "/other", {3})},
               {{line(10, 0, kRootDisk, "/"), line(11, 10, kDataDisk, "/other", {0, 3})}}, claim);
  EXPECT_EQ(owned_ids(plan), std::vector{kOwnId});
  EXPECT_EQ(plan.sibling.value_or(Mount{}).id, 6);
}

TEST(FilesystemPlan, MarksSteps_ContainerHasItsRootOnTheDisk) {
  const Plan plan =
      plan_for({}, {{line(10, 0, kDataDisk, "/"), line(11, 10, 3, "/proc")}}, whole_disk());
  ASSERT_EQ(plan.steps.size(), 3U);
  for (const Step& step : plan.steps) EXPECT_EQ(step.is_in_root, step.space == 1) << step.mount.id;
}

TEST(FilesystemPlan, Ends_TableHasCycle) {
  const Plan plan = plan_for({line(6, 7, kDataDisk, "/a"), line(7, 6, 3, "/a")}, {}, whole_disk());
  ASSERT_EQ(plan.steps.size(), 1U);
  EXPECT_EQ(plan.steps[0].mount.id, kOwnId);
}

}  // namespace
}  // namespace systole::native::filesystem
