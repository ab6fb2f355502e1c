#include "fencing/shell/stonith_service.h"

#include <gtest/gtest.h>
#include <sched.h>

#include <future>
#include <thread>

#include "lib/client/fencer_message.h"
#include "lib/daemon/event_loop.h"
#include "lib/ipc/endpoints.h"
#include "tests/unit/lib/ipc/stranger.h"

namespace systole::fencing {
namespace {

/// The service before a core that knows one device, whose parameters ordinary users may not see. It
/// has a network namespace of its own, to which names of endpoints belong.
class StonithServiceTest : public testing::Test {
 protected:
  void SetUp() override {
    if (!ipc::can_be_stranger() || unshare(CLONE_NEWNET) != 0) {
      GTEST_SKIP() << "needs root, the group haclient and network namespaces";
    }
    std::promise<void> ready;
    thread_ = std::thread([this, &ready] {
      daemon::EventLoop loop;
      const State state;
      StonithService service(
          state, [&service](const Event& event) { answer(service, event); },
          {.may_fence = [](const std::string&, std::string_view) { return false; },
           .hide_parameters =
               [](const std::string&, std::vector<QueryRow>& rows) {
                 for (QueryRow& row : rows) row.device.parameters.clear();
               },
           .may_read_device = [](const std::string&, std::string_view) { return false; }},
          [](const fence_test::Ask&) { return base::Result<void>(); });
      EXPECT_TRUE(service.start(loop).ok());
      loop_ = &loop;
      ready.set_value();
      loop.run();
    });
    ready.get_future().wait();
  }
  void TearDown() override {
    if (!thread_.joinable()) return;
    loop_->stop();
    thread_.join();
  }

  static void answer(StonithService& service, const Event& event) {
    const auto* query = std::get_if<QueryRequested>(&event);
    if (query == nullptr) return;
    QueryRow row;
    row.device.id = "f";
    row.device.parameters = {{"passwd", "secret"}};
    service.apply(QueryReply{.token = query->token, .rows = {row}});
  }

  static std::string devices(ipc::Client& client) {
    const xml::Document input = client::query_input("", "off");
    const auto reply = client.request(
        client::fencer_call_message({.op = "st_query", .call = 2, .options = 4096}, &input),
        std::chrono::seconds(5));
    return reply ? *reply : reply.error().message;
  }

  std::thread thread_;
  daemon::EventLoop* loop_ = nullptr;
};

TEST_F(StonithServiceTest, TellsParametersOfDevices_OnlyThoseWhoMayKnowThem) {
  const auto root = ipc::Client::connect(ipc::endpoint::kFencer);
  const auto stranger = ipc::connect_as_stranger(ipc::endpoint::kFencer);
  ASSERT_TRUE(root.ok() && stranger);
  EXPECT_NE(devices(**root).find("secret"), std::string::npos);
  const std::string seen = devices(*stranger);
  EXPECT_NE(seen.find("id=\"f\""), std::string::npos) << seen;
  EXPECT_EQ(seen.find("secret"), std::string::npos) << seen;
}

}  // namespace
}  // namespace systole::fencing
