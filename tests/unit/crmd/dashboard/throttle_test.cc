#include "crmd/dashboard/actions/throttle.h"

#include <gtest/gtest.h>

namespace systole::crmd::dashboard {
namespace {

using namespace std::chrono_literals;

TEST(Throttle, DoublesThePauseOfOneUser_UpToAMinute) {
  Throttle throttle;
  Throttle::Time now{};
  for (const std::chrono::seconds pause : {1s, 2s, 4s, 8s, 16s, 32s, 60s, 60s}) {
    ASSERT_EQ(throttle.begin("ann", now), 0s);
    throttle.end("ann", true, now);
    EXPECT_EQ(throttle.begin("ann", now), pause);
    now += pause;
  }
  EXPECT_EQ(throttle.begin("bob", now - 1s), 0s);
  ASSERT_EQ(throttle.begin("ann", now), 0s);
  throttle.end("ann", false, now);
  EXPECT_EQ(throttle.begin("ann", now), 0s);
}

TEST(Throttle, AllowsOneAttemptForEachUser_AndFourInAll) {
  Throttle throttle;
  EXPECT_EQ(throttle.begin("a", {}), 0s);
  EXPECT_GT(throttle.begin("a", {}), 0s);
  for (const char* user : {"b", "c", "d"}) EXPECT_EQ(throttle.begin(user, {}), 0s);
  EXPECT_GT(throttle.begin("e", {}), 0s);
}

}  // namespace
}  // namespace systole::crmd::dashboard
