// CIBs of later Pacemaker releases, and CIBs that no controller can run on.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "tests/unit/crmd/core/scenes.h"

namespace systole::crmd {
namespace {

class UsableCib : public testing::Test {
 protected:
  void store(std::uint32_t node, std::string_view feature_set) {
    group_.disks()[node].text = base::cat(
        "<cib crm_feature_set='", feature_set, "' validate-with='none' epoch='9'><configuration>",
        "<crm_config/><nodes/><resources><primitive "
        "id='r'/></resources><constraints/></configuration></cib>");
  }

  /// Returns whether the request was accepted.
  bool change(const std::string& operation, const std::string& input) {
    CibRequest request;
    request.operation = operation;
    request.input = input;
    group_.clear();
    group_.ask(1, request);
    return !group_.effects<effect::ReplyCib>(1).at(0).answer.error;
  }

  std::string_view feature_set(std::uint32_t node) {
    return group_[node].document().root().attribute_or("crm_feature_set", "");
  }

  void expect_stays_out(std::uint32_t node, std::string_view reason) {
    const auto exits = group_.effects<effect::Exit>(node);
    ASSERT_EQ(exits.size(), 1U);
    EXPECT_EQ(exits[0].after, effect::After::kStayDown);
    EXPECT_NE(exits[0].reason.find(reason), std::string::npos) << exits[0].reason;
    EXPECT_TRUE(group_.effects<effect::Persist>(node).empty());
  }

  Group group_{3};
};

TEST_F(UsableCib, LaterFeatureSetsAreChangedAndKept) {
  for (const std::string_view later : {"3.17.4", "3.19.6", "3.20.5"}) {
    group_ = Group(3);
    store(1, later);
    group_.form({1, 2, 3});
    group_.ask(2, Group::option("batch-limit", "1"));
    EXPECT_TRUE(scenes::has_option(group_, 3, "batch-limit"));
    EXPECT_EQ(group_.node_state(3, 2).attribute("join"), "member");
    EXPECT_TRUE(group_.same_everywhere());
    EXPECT_NE(group_.disks()[3].text.find(base::cat("crm_feature_set=\"", later)),
              std::string::npos);
  }
}

TEST_F(UsableCib, UnknownFeatureSetOnDiskKeepsTheNodeOut) {
  store(1, "3.21.0");
  group_.start(1);
  expect_stays_out(1, "feature set 3.21.0 is newer than");
}

TEST_F(UsableCib, FileWithoutAConfigurationKeepsTheNodeOut) {
  group_.disks()[1].text = "<cib validate-with='none'/>";
  group_.start(1);
  expect_stays_out(1, "no configuration section");
}

TEST_F(UsableCib, FeatureSetIsRaisedByAPatch) {
  group_.form({1, 2, 3});
  const std::string patch =
      "<diff format='2'><change operation='modify' path='/cib'><change-result>"
      "<cib crm_feature_set='3.19.0' epoch='50' num_updates='0' "
      "admin_epoch='0'/></change-result></change></diff>";
  EXPECT_TRUE(change("cib_apply_diff", patch));
  EXPECT_EQ(feature_set(2), "3.19.0");
}

TEST_F(UsableCib, ChangeThatWouldMakeItUnusableIsRefused) {
  store(1, "3.20.0");
  group_.form({1, 2, 3});
  EXPECT_FALSE(change("cib_modify", "<cib crm_feature_set='3.21.0'/>"));
  EXPECT_FALSE(change("cib_replace", "<cib validate-with='none' epoch='50'/>"));
  EXPECT_TRUE(group_[2].document().root().first_child("configuration"));
  EXPECT_EQ(feature_set(2), "3.20.0");
}

TEST_F(UsableCib, NewerSpellingDecidesReplicatedChanges) {
  group_.form({1, 2, 3});
  group_.ask(1, Group::option("stonith-enabled", "true"));
  group_.ask(1, Group::option("fencing-enabled", "false"));
  group_.stop(3);
  scenes::lose(group_, {1, 2}, {3});
  // A lost node may be deleted only if it does not have to be fenced.
  EXPECT_TRUE(change("cib_delete", "<node id='3'/>"));
  EXPECT_TRUE(group_.same_everywhere());
}

}  // namespace
}  // namespace systole::crmd
