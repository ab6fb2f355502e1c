#include <gtest/gtest.h>

#include "fencing/witness/core/memory.h"
#include "fencing/witness/core/messages.h"
#include "fencing/witness/etcd.h"
#include "lib/witness/board.h"
#include "lib/witness/etcd_version.h"

namespace systole::witness {
namespace {

TEST(EtcdVersion, OnlyTheReleasesBeforeTheFixLoseWrites) {
  for (const char* version : {"2.3.8", "3.3.25", "3.4.20", "3.5.0-rc.1", "3.5.4"})
    EXPECT_TRUE(loses_writes_alone(version)) << version;
  for (const char* version : {"3.4.21", "3.4.100", "3.5.5", "3.6.0", "4.0.0", "", "3.4", "a.b.c"})
    EXPECT_FALSE(loses_writes_alone(version)) << version;
}

TEST(EtcdVersion, AnOldReleaseNeedsSeveralVotingMembers) {
  const char* const old = R"({"version":"3.4.16"})";
  EXPECT_TRUE(judge_etcd_durability(old, R"({"members":[{},{},{}]})"));
  EXPECT_FALSE(judge_etcd_durability(old, R"({"members":[{}]})"));
  EXPECT_FALSE(judge_etcd_durability(old, R"({"members":[{},{"isLearner":true}]})"));
  EXPECT_FALSE(judge_etcd_durability(old, ""));
  EXPECT_TRUE(judge_etcd_durability(R"({"version":"3.4.23"})", R"({"members":[{}]})"));
  EXPECT_TRUE(judge_etcd_durability("", ""));
}

TEST(WitnessFormats, VersionOneOfThePromisesOpens) {
  const std::string text =
      "systole-guard-promises-1 waiver=7.1 deposed=8.2 overrides id=4f revision=12";
  const Promises promises{{{"all", "7.1"}}, "8.2", "4f", 12};
  EXPECT_EQ(parse_promises(text + "\n"), promises);
  EXPECT_EQ(parse_promises(to_text(promises)), promises);
  EXPECT_FALSE(parse_promises(""));
}

TEST(WitnessFormats, VersionTwoOfThePromisesOpens) {
  const std::string text = "systole-guard-promises-2 promised=current:db=7.1,holder=7.2 id=4f";
  const Promises promises{.promised = {{"current:db", "7.1"}, {"holder", "7.2"}}, .id = "4f"};
  EXPECT_EQ(parse_promises(text + "\r\n"), promises);
  EXPECT_EQ(to_text(promises), text);
  EXPECT_FALSE(parse_promises("systole-guard-promises-3"));
}

TEST(WitnessFormats, AnUpgradedGuardKeepsTheRightsOfTheOldOne) {
  EXPECT_EQ(parse_boot_memory("memory-2 rights=all=idle,holder=promised requests=holder=7.1")
                .value_or({})
                .tenures,
            (Tenures{{{"holder", Tenure::kPromised}}, {{"holder", "7.1"}}}));
}

TEST(WitnessFormats, OnlyAGuardWithSeparateRightsIsHeard) {
  EXPECT_FALSE(parse_peer_message("1 name=b armed clear"));
  EXPECT_EQ(
      parse_peer_message("1 name=b clear separate-rights idle=holder").value_or({}).rights.idle,
      (RightSet{"all", "holder"}));
}

TEST(WitnessFormats, SettingsOpenAsEditorsSaveThem) {
  const std::string line = "systole-witness-settings-1 id=4f urls=https://a:1,http://b:2";
  for (const std::string& text :
       {line, line + "\r\n\r\n", "\xEF\xBB\xBF" + line, "\n " + line + " \t"}) {
    EXPECT_EQ(to_text(parse_settings(text).value_or({})), line + "\n");
  }
  for (const std::string& text : {std::string(), line + ",file:///x", line + " id=../x"})
    EXPECT_FALSE(parse_settings(text)) << text;
}

TEST(WitnessFormats, ADamagedRecordDoesNotNameNobody) {
  EXPECT_EQ(parse_record("systole-witness-1"), Record());
  EXPECT_EQ(parse_record("systole-witness-1 holder=node1"), (Record{{{"all", "node1"}}}));
  EXPECT_EQ(parse_record("systole-witness-2"), Record());
  EXPECT_EQ(parse_record("systole-witness-2 current:db=node1,holder=node2"),
            (Record{{{"current:db", "node1"}, {"holder", "node2"}}}));
  const Record third{
      .owners = {{"holder", "a"}},
      .nodes = {{"a", {Milliseconds(2000), true, "7", "8"}}, {"b", {Milliseconds(4000)}}}};
  EXPECT_EQ(
      parse_record(
          "systole-witness-3 rights=holder=a terms=a=2000,b=4000 relying=a boots=a=7 clones=a=8"),
      third);
  for (const char* text :
       {"", "systole-witness-3", "systole-witness-4 terms=a=1", "systole-witness-3 terms=a=x",
        "systole-witness-3 terms=a=1 relying=b", "systole-witness-3 terms=a=1 right",
        "systole-witness-1 hold", "systole-witness-1 holder=", "systole-witness-1 all=node1",
        "systole-witness-2 current:db", "systole-witness-2 holder=a,"})
    EXPECT_FALSE(parse_record(text)) << text;
}

TEST(WitnessFormats, OnlyACompleteAnswerOfEtcdCounts) {
  const std::string range =
      R"({"header":{},"kvs":[{"mod_revision":"5","value":"c3lzdG9sZS13aXRuZXNzLTE="}]})";
  const std::string responses =
      R"("responses":[{"response_put":{}},{"response_range":)" + range + "}]}";
  EXPECT_EQ(parse_etcd_answer(range).revision, 5);
  EXPECT_TRUE(parse_etcd_answer(R"({"header":{},"succeeded":true,)" + responses).was_written);
  EXPECT_FALSE(parse_etcd_answer(R"({"header":{},)" + responses).was_written);
  EXPECT_EQ(parse_etcd_answer(R"({"header":{},"succeeded":true})").trouble, "missing");
  for (std::size_t size = 0; size < range.size(); ++size)
    EXPECT_EQ(parse_etcd_answer(range.substr(0, size)).trouble, "silent");
}

TEST(WitnessFormats, AHalfWrittenBoardIsNotRead) {
  const Board old_board{
      .lease_end = Milliseconds(9999), .exempt = {"a", "b"}, .notes = {"one", "two words"}};
  const Board new_board{.lease_end = Milliseconds(10000), .is_active = true};
  const std::string text = to_text(new_board);
  std::string file = to_text(old_board);
  EXPECT_EQ(parse_board(file), old_board);
  for (std::size_t i = 0; i < text.size(); ++i) {
    file.at(i) = text[i];
    const std::optional<Board> read = parse_board(file);
    EXPECT_TRUE(!read || read == old_board || read == new_board) << i;
  }
  EXPECT_EQ(parse_board(file), new_board);
}

}  // namespace
}  // namespace systole::witness
