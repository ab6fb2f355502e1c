#include "lib/base/peer_protocol.h"

#include <gtest/gtest.h>

namespace systole::base {
namespace {

constexpr NodeNumber kOne{1};
constexpr NodeNumber kTwo{2};
constexpr NodeNumber kThree{3};

TEST(PeerProtocol, ParsesALevelAndARange) {
  EXPECT_EQ(*parse_protocol_range("2"), (ProtocolRange{2, 2}));
  EXPECT_EQ(*parse_protocol_range("1-3"), (ProtocolRange{1, 3}));
  EXPECT_EQ(to_string(ProtocolRange{2, 2}), "2");
  EXPECT_EQ(to_string(ProtocolRange{1, 3}), "1-3");
}

TEST(PeerProtocol, RejectsMalformedRanges) {
  for (const char* text : {"", "0", "2-1", "1-", "-2", "1-2-3", "two", "1,2"}) {
    EXPECT_FALSE(parse_protocol_range(text)) << text;
  }
}

TEST(PeerProtocol, ChoosesTheHighestCommonLevel) {
  const ProtocolChoice choice =
      negotiate_protocol({{kOne, {{1, 3}, true}}, {kTwo, {{2, 4}, true}}, {kThree, {{1, 2}}}});
  EXPECT_EQ(choice.level, 2U);
  EXPECT_TRUE(choice.incompatible.empty());
}

TEST(PeerProtocol, KeepsTheIncumbent_MoreNodesJoinWithAnotherLevel) {
  const ProtocolChoice choice =
      negotiate_protocol({{kOne, {{3, 4}}}, {kTwo, {{3, 4}}}, {kThree, {{1, 2}, true}}});
  EXPECT_EQ(choice.level, 2U);
  EXPECT_EQ(choice.incompatible, (std::set{kOne, kTwo}));
}

TEST(PeerProtocol, KeepsTheOlderMember_BothHadQuorumAlone) {
  const ProtocolChoice choice = negotiate_protocol(
      {{kOne, {{2, 2}, true, Milliseconds(50)}}, {kTwo, {{1, 1}, true, Milliseconds(90000)}}});
  EXPECT_EQ(choice.incompatible, std::set{kOne});
}

TEST(PeerProtocol, KeepsTheLargerSet_ThereIsNoIncumbent) {
  const ProtocolChoice choice =
      negotiate_protocol({{kOne, {{1, 1}}}, {kTwo, {{1, 1}}}, {kThree, {{2, 2}}}});
  EXPECT_EQ(choice.level, 1U);
  EXPECT_EQ(choice.incompatible, std::set{kThree});
}

}  // namespace
}  // namespace systole::base
