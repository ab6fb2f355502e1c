#include "crmd/shell/remote/proxy_session.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <string>
#include <vector>

#include "lib/base/strings.h"
#include "lib/ipc/server.h"

namespace systole::crmd {
namespace {

constexpr std::chrono::seconds kLimit{20};

/// A daemon and the session of its client on one loop, as in the controller.
class ProxySessions : public testing::Test {
 protected:
  void serve() {
    ipc::Server::Handlers handlers;
    handlers.on_request = [this](const ipc::Peer& peer, ipc::Message message) {
      if (message.text == "<silence/>") return;
      if (message.expects_response()) {
        EXPECT_TRUE(server_->respond(peer.connection, message.id, message.text).ok());
      } else {
        EXPECT_TRUE(server_->send_event(peer.connection, message.text).ok());
      }
    };
    server_ = ipc::Server::start(loop_, name_, std::move(handlers)).value();
  }

  void open() {
    session_ = std::make_unique<ProxySession>(
        loop_, name_,
        ProxySession::Handlers{
            .on_response =
                [this](std::int32_t request, const std::string& text) {
                  heard_.push_back(base::cat(request, " ", text));
                },
            .on_event = [this](const std::string& text) { heard_.push_back(text); },
            .on_end = [this] { ended_ = true; }});
  }

  bool hears(std::size_t count) {
    return loop_.run_until([&] { return heard_.size() >= count; }, kLimit);
  }
  bool ends() {
    return loop_.run_until([&] { return ended_; }, kLimit);
  }

  daemon::EventLoop loop_;
  std::string name_ = base::cat("proxy-session-test-", getpid());
  std::unique_ptr<ipc::Server> server_;
  std::vector<std::string> heard_;
  bool ended_ = false;
  std::unique_ptr<ProxySession> session_;  ///< last: its handlers use the others
};

TEST_F(ProxySessions, PassResponsesAndEventsOn) {
  serve();
  open();
  session_->request(7, true, "<question/>");
  session_->request(8, false, "<news/>");
  ASSERT_TRUE(hears(2));
  EXPECT_EQ(heard_, (std::vector<std::string>{"7 <question/>", "<news/>"}));
  session_->end();
  EXPECT_TRUE(ends());
}

TEST_F(ProxySessions, End_WhileTheDaemonOwesAnAnswer) {
  serve();
  open();
  session_->request(1, true, "<first/>");
  session_->request(2, true, "<silence/>");
  ASSERT_TRUE(hears(1));
  session_->end();
  EXPECT_TRUE(ends());
}

TEST_F(ProxySessions, End_WhenNobodyServes) {
  open();
  EXPECT_TRUE(ends());
}

}  // namespace
}  // namespace systole::crmd
