#include "crmd/dashboard/event_hub.h"

#include <gtest/gtest.h>

#include <future>

namespace systole::crmd::dashboard {
namespace {

constexpr std::chrono::hours kNoPings{1};

SharedState state_with(const std::string& json) {
  return std::make_shared<const ClusterState>(ClusterState{.snapshot = {}, .status_json = json});
}

TEST(EventHub, SendsTheStatus_OnOneLineWithItsStringsUnchanged) {
  EventHub hub(kNoPings);
  hub.publish(state_with("{\n  \"a\": \"  b\\n  c\"\n}\n"));
  EXPECT_EQ(hub.subscribe()(), "event: status\ndata: {\"a\": \"  b\\n  c\"}\n\n");
}

TEST(EventHub, SkipsToTheNewestState_ForASlowClient) {
  EventHub hub(kNoPings);
  const Stream stream = hub.subscribe();
  for (const char* json : {"1", "2"}) {
    hub.publish(state_with(json));
    hub.history_changed();
  }
  EXPECT_EQ(stream(), "event: status\ndata: 2\n\nevent: history\ndata: {}\n\n");
  hub.publish(base::Error{base::Errc::kNotConnected, "a\nb"});
  EXPECT_EQ(stream(), "event: unavailable\ndata: {\"error\":\"a\\nb\"}\n\n");
}

TEST(EventHub, EndsAWaitingStream_WhenItIsClosed) {
  EventHub hub(kNoPings);
  const Stream stream = hub.subscribe();
  ASSERT_TRUE(stream());
  auto next = std::async(std::launch::async, std::cref(stream));
  hub.close();
  EXPECT_EQ(next.get(), std::nullopt);
}

}  // namespace
}  // namespace systole::crmd::dashboard
