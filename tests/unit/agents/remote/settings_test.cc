#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agents/remote/watchdog_check.h"

namespace systole::remoted {
namespace {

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
