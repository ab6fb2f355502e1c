#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agents/remote/environment_file.h"
#include "agents/remote/watchdog_check.h"

namespace systole::remoted {
namespace {

TEST(EnvironmentFile, ReadsAssignmentsAsAShellDoes) {
  using testing::Pair;
  const EnvironmentFile file = parse_environment_file(
      "\xEF\xBB\xBF# comment\r\nA=1\r\n\r\n  export B=\"x y\" # why\nC='#'\nD=\nE=a=b#c\t# why");
  EXPECT_THAT(file.variables, testing::ElementsAre(Pair("A", "1"), Pair("B", "x y"), Pair("C", "#"),
                                                   Pair("D", ""), Pair("E", "a=b#c")));
  EXPECT_THAT(file.invalid_lines, testing::IsEmpty());
}

TEST(EnvironmentFile, NamesTheLinesThatItCannotRead) {
  const EnvironmentFile file = parse_environment_file("A = 1\r\nB=x y\nC=\"x\nD=1\n1=2\nE\nF= 1");
  EXPECT_THAT(file.invalid_lines, testing::ElementsAre(1, 2, 3, 5, 6, 7));
  EXPECT_THAT(file.variables, testing::SizeIs(1));
}

TEST(WatchdogCheck, FailsOnlyIfTheClusterWouldNotWaitForTheReset) {
  const base::Milliseconds sbd{5000};
  EXPECT_TRUE(check_watchdog("", std::nullopt));
  EXPECT_TRUE(check_watchdog("0", std::nullopt));
  EXPECT_TRUE(check_watchdog("10s", sbd));
  EXPECT_TRUE(check_watchdog("-1", sbd));
  EXPECT_FALSE(check_watchdog("3s", sbd));
  EXPECT_FALSE(check_watchdog("10s", std::nullopt));
  EXPECT_FALSE(check_watchdog("-1", std::nullopt));
}

}  // namespace
}  // namespace systole::remoted
