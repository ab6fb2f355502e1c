#include "lib/corosync_conf/parse.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/corosync_conf/source.h"

namespace systole::corosync_conf {
namespace {

using namespace std::chrono_literals;
using base::cat;
using testing::HasSubstr;

std::string conf(int nodes, std::string_view totem, std::string_view quorum) {
  std::string text = cat("totem {\nversion: 2\n", totem, "}\nquorum {\n",
                         "provider: corosync_votequorum\n", quorum, "}\nnodelist {\n");
  for (int id = 1; id <= nodes; ++id) {
    text += cat("node {\nname: n", id, "\nnodeid: ", id, "\nring0_addr: 192.0.2.", id, "\n}\n");
  }
  return text + "}\n";
}

std::string refusal(std::string_view text) {
  const auto settings = parse(text);
  return settings ? "accepted" : settings.error().message;
}

TEST(CorosyncConf, AppliesDefaults_TwoNodes) {
  const Settings settings = parse(conf(2, "", "")).value();
  EXPECT_EQ(settings.token, 3000ms);
  EXPECT_EQ(settings.consensus, 3600ms);
  EXPECT_EQ(settings.expected_votes, 2U);
  EXPECT_TRUE(settings.votequorum);
  EXPECT_FALSE(settings.two_node || settings.wait_for_all || settings.last_man_standing);
  EXPECT_FALSE(settings.auto_tie_breaker || settings.device);
}

TEST(CorosyncConf, GrowsTheToken_MoreThanTwoNodes) {
  EXPECT_EQ(parse(conf(4, "", ""))->token, 4300ms);
  EXPECT_EQ(parse(conf(4, "", ""))->consensus, 5160ms);
  EXPECT_EQ(parse(conf(4, "token: 1000\ntoken_coefficient: 0\n", ""))->token, 1000ms);
  EXPECT_EQ(parse(conf(4, "consensus: 9000\n", ""))->consensus, 9000ms);
}

TEST(CorosyncConf, TwoNodeImpliesWaitForAll_UnlessTurnedOff) {
  EXPECT_TRUE(parse(conf(2, "", "two_node: 1\n"))->wait_for_all);
  EXPECT_FALSE(parse(conf(2, "", "two_node: 1\nwait_for_all: 0\n"))->wait_for_all);
}

TEST(CorosyncConf, ReadsTieBreakers) {
  const auto breaker = [](std::string_view more) {
    return parse(conf(4, "", cat("auto_tie_breaker: 1\n", more)))->auto_tie_breaker;
  };
  EXPECT_EQ(breaker(""), TieBreaker());
  EXPECT_EQ(breaker("auto_tie_breaker_node: highest\n"),
            (TieBreaker{TieBreaker::Kind::kHighest, {}}));
  EXPECT_EQ(breaker("auto_tie_breaker_node: 3 1\n"),
            (TieBreaker{TieBreaker::Kind::kListed, {3, 1}}));
}

TEST(CorosyncConf, CountsTheVotesOfTheDevice) {
  const Settings settings =
      parse(conf(4, "", "device {\nmodel: net\nnet {\nhost: q\nalgorithm: lms\n}\n}\n")).value();
  const QuorumDevice device = settings.device.value_or(QuorumDevice());
  EXPECT_EQ(device.votes, 3U);
  EXPECT_EQ(device.algorithm, "lms");
  EXPECT_EQ(device.host, "q");
  EXPECT_EQ(settings.expected_votes, 7U);
  EXPECT_EQ(parse(conf(4, "", "device {\nmodel: net\nvotes: 1\n}\n"))->expected_votes, 5U);
}

TEST(CorosyncConf, ReadsLinksAndVotes_CommentsTabsAndCarriageReturns) {
  const Settings settings = parse(
                                "# a {\r\nnodelist {\r\n\tnode{\r\n\t\tring0_addr : fd00::1\r\n"
                                "\t\tring1_addr:b\r\n\t\tquorum_votes: 3\r\n\t}\r\n}")
                                .value();
  EXPECT_EQ(settings.nodes, (std::vector<Node>{{0, "fd00::1", 3, {{0, "fd00::1"}, {1, "b"}}}}));
  EXPECT_FALSE(settings.votequorum);
}

TEST(CorosyncConf, PrefersTheRuntimeTimeouts) {
  const auto settings = interpret({{"nodelist.node.0.ring0_addr", {"a", 0}},
                                   {"runtime.config.totem.token", {"700", 0}},
                                   {"runtime.config.totem.consensus", {"900", 0}}});
  EXPECT_EQ(settings->token, 700ms);
  EXPECT_EQ(settings->consensus, 900ms);
}

TEST(CorosyncConf, NamesTheLine_BadInput) {
  EXPECT_THAT(refusal(conf(2, "token: 3000 # ms\n", "")), HasSubstr("line 3: totem.token must"));
  EXPECT_THAT(refusal(conf(2, "", "two_node: yes\n")), HasSubstr("line 6: quorum.two_node must"));
  EXPECT_THAT(refusal("\ntotem {\n"), HasSubstr("line 2: this section has no closing"));
  EXPECT_THAT(refusal("}\n"), HasSubstr("line 1: '}' closes no section"));
  EXPECT_THAT(refusal("totem { token: 1 }\n"), HasSubstr("line 1: '{' must be the last"));
  EXPECT_THAT(refusal("<cib/>\n"), HasSubstr("line 1: expected"));
  EXPECT_THAT(refusal(conf(1, "", "") + conf(1, "", "")), HasSubstr("must be unique"));
  EXPECT_THAT(refusal(""), HasSubstr("no nodelist"));
  EXPECT_THAT(refusal("\xEF\xBB\xBF" + conf(1, "", "")), HasSubstr("byte order mark"));
}

TEST(CorosyncConf, NamesTheFile_Unreadable) {
  EXPECT_EQ(read_file("/nonexistent/corosync.conf").error().code, base::Errc::kNoSuchFile);
  EXPECT_THAT(read_file("/").error().message, HasSubstr("cannot read /:"));
  EXPECT_EQ(read_file("/dev/zero").error().code, base::Errc::kTooLarge);
}

}  // namespace
}  // namespace systole::corosync_conf
