#include "lib/cli/fence_history.h"

#include <gtest/gtest.h>

namespace systole::cli {
namespace {

client::FenceEvent event(int state, std::int64_t date) {
  client::FenceEvent made;
  made.target = "n1";
  made.action = "off";
  made.origin = "n2";
  made.delegate = state == 2 ? "n3" : "";
  made.client = "tool.7";
  made.state = state;
  made.date = date;
  return made;
}

class History : public testing::Test {
 protected:
  History() { use_zone("UTC"); }
  ~History() override {
    ::unsetenv("TZ");
    ::tzset();
  }

  static void use_zone(const char* zone) {
    ::setenv("TZ", zone, 1);
    ::tzset();
  }
};

TEST_F(History, IsToldInLocalTime) {
  use_zone("WEST+3:30");
  EXPECT_EQ(fence_event_text(event(2, 86400), {}, {}),
            "turning off of n1 by n3 for tool.7@n2 successful at 1970-01-01 20:30:00 -03:30");
}

TEST_F(History, SaysOfAFailure_WhetherTheSameHasSucceededSince) {
  const auto is_made_good_by = [](const client::FenceEvent& other) {
    return fence_event_text(event(4, 10), {&other, 1}, {})
        .ends_with("(a later attempt from n3 succeeded)");
  };
  EXPECT_TRUE(is_made_good_by(event(2, 11)));
  EXPECT_FALSE(is_made_good_by(event(2, 9)));
  client::FenceEvent unfencing = event(2, 11);
  unfencing.action = "on";
  EXPECT_FALSE(is_made_good_by(unfencing));
  client::FenceEvent elsewhere = event(2, 11);
  elsewhere.target = "n9";
  EXPECT_FALSE(is_made_good_by(elsewhere));
}

TEST_F(History, IsToldInTheWordsThatClientsParse) {
  EXPECT_EQ(fence_event_text(event(2, 0), {}, {.named_parts = true}),
            "turning off of n1 successful: delegate=n3, client=tool.7, origin=n2, "
            "completed='1970-01-01 00:00:00Z'");
  client::FenceEvent failed = event(4, 0);
  failed.action = "reboot";
  failed.result.reason = "no contact";
  EXPECT_EQ(fence_event_text(failed, {}, {.named_parts = true}),
            "reboot of n1 failed (no contact): client=tool.7, origin=n2, "
            "completed='1970-01-01 00:00:00Z'");
  EXPECT_EQ(fence_event_text(event(1, 0), {}, {.named_parts = true}),
            "turning off of n1 pending: client=tool.7, origin=n2");
}

TEST_F(History, ShowsWhatRunsFirst_ThenTheNewest) {
  std::vector<client::FenceEvent> events = {event(2, 10), event(4, 30), event(1, 5), event(2, 20)};
  sort_history(events);
  EXPECT_EQ(events[0].state, 1);
  EXPECT_EQ(events[1].date, 30);
  EXPECT_EQ(events[3].date, 10);
}

}  // namespace
}  // namespace systole::cli
