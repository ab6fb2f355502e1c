#include "lib/daemon/log_queue.h"

#include <gtest/gtest.h>

#include <future>

namespace systole::daemon {
namespace {

using namespace std::chrono_literals;

LogQueue::Line loss_line(std::size_t count) {
  return {.text = base::cat("(", count, " lost)")};
}

TEST(LogQueue, DropsAndCounts_WhileTheDestinationBlocks) {
  std::promise<void> entered;
  std::promise<void> released;
  std::string written;
  const auto write = [&](const LogQueue::Line& line) {
    if (written.empty()) {
      entered.set_value();
      released.get_future().wait();
    }
    written += line.text;
    return true;
  };
  LogQueue queue({write, loss_line}, 2);
  queue.push({.text = "a"});
  entered.get_future().wait();
  for (const char* text : {"b", "c", "d", "e", "f"}) queue.push({.text = text});
  EXPECT_FALSE(queue.flush(5ms));
  EXPECT_GT(queue.blocked_for(), 0ms);
  released.set_value();
  ASSERT_TRUE(queue.flush(1min));
  EXPECT_EQ(written, "abc(3 lost)");
  EXPECT_EQ(queue.blocked_for(), 0ms);
}

TEST(LogQueue, CountsFailedWrites) {
  bool full = true;
  std::string written;
  const auto write = [&](const LogQueue::Line& line) {
    if (!full) written += line.text;
    return !full;
  };
  LogQueue queue({write, loss_line}, 100);
  for (const char* text : {"a", "b"}) queue.push({.text = text});
  ASSERT_TRUE(queue.flush(1min));
  full = false;
  queue.push({.text = "c"});
  ASSERT_TRUE(queue.flush(1min));
  EXPECT_EQ(written, "(2 lost)c");
}

}  // namespace
}  // namespace systole::daemon
