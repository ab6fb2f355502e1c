#include "lib/cluster/cluster.h"
#include "lib/cluster/statistics.h"

#include <gtest/gtest.h>

namespace systole::cluster {
namespace {

/// Nodes 1 to `present` of `configured` nodes, each with one vote, are members.
bool allows_split(Quorum quorum, std::uint32_t present, std::uint32_t configured) {
  std::vector<ConfiguredNode> nodes;
  for (std::uint32_t number = 1; number <= configured; ++number) {
    nodes.push_back({.number = NodeNumber(number), .name = {}, .votes = 1});
    if (number <= present) quorum.members.emplace_back(number);
  }
  return expected_votes_allow_split(quorum, nodes);
}

TEST(ExpectedVotes, AllowNoSplit_WhenTheyCoverAllVotes) {
  EXPECT_FALSE(allows_split({.members = {}, .expected_votes = 3}, 2, 3));
  EXPECT_FALSE(allows_split({.members = {}, .expected_votes = 4}, 2, 4)) << "auto_tie_breaker";
  EXPECT_FALSE(allows_split({.members = {}, .expected_votes = 3, .device_votes = 1}, 1, 2));
}

TEST(ExpectedVotes, AllowNoSplit_WhenALoneNodeHasNotSeenAllVotesYet) {
  EXPECT_FALSE(allows_split({.members = {}, .expected_votes = 2, .device_votes = 1}, 1, 2));
  EXPECT_TRUE(allows_split({.members = {}, .expected_votes = 1, .device_votes = 1}, 1, 2));
}

TEST(ExpectedVotes, AllowASplit_WhenLoweredForAMinority) {
  EXPECT_TRUE(allows_split({.members = {}, .expected_votes = 1}, 1, 3));
  EXPECT_TRUE(allows_split({.members = {}, .expected_votes = 1}, 1, 2));
  EXPECT_FALSE(allows_split({.members = {}, .expected_votes = 3}, 3, 5)) << "a true majority";
}

TEST(ExpectedVotes, OfLastManStanding_AllowASplitIfTheAbsentNodesCanBeAQuorum) {
  Quorum quorum{.members = {}, .expected_votes = 3, .last_man_standing = true};
  EXPECT_TRUE(allows_split(quorum, 2, 8));
  quorum.expected_votes = 5;
  EXPECT_TRUE(allows_split(quorum, 3, 5)) << "the other two may expect only two votes";
  quorum.wait_for_all = true;
  EXPECT_TRUE(allows_split(quorum, 3, 5)) << "one of the three may have come from the other two";
  EXPECT_FALSE(allows_split(quorum, 4, 5));
  quorum.auto_tie_breaker = true;
  EXPECT_TRUE(allows_split(quorum, 4, 5));
}

TEST(TokenAge, IsTheSame_AfterAnyUptime) {
  for (const std::uint64_t wraps : {0U, 1U, 15U})
    EXPECT_EQ(token_age((wraps << 32) + 1200).count(), 1200);
}

}  // namespace
}  // namespace systole::cluster
