#include "agents/remote/listener.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstring>
#include <deque>
#include <optional>

#include "tests/unit/agents/remote/raw_peer.h"

namespace systole::remoted {
namespace {

using namespace std::chrono_literals;

/// A listener that returns each message to its sender. Its timeouts are long unless a test is about
/// them.
class Listening : public testing::Test {
 protected:
  void SetUp() override { start(10min); }

  void start(std::chrono::milliseconds frame_timeout,
             std::chrono::milliseconds handshake_timeout = 10min) {
    listener_.emplace(
        loop_,
        ListenerOptions{.read_key = [this] { return key_; },
                        .handshakes_max = 4,
                        .handshake_timeout = handshake_timeout,
                        .frame_timeout = frame_timeout},
        Listener::Handlers{.on_connect = [this](ConnectionId, const std::string&) { ++admitted_; },
                           .on_message =
                               [this](ConnectionId id, const std::string& text) {
                                 messages_.push_back(text);
                                 listener_->send(id, text);
                               },
                           .on_disconnect = [](ConnectionId) {}});
  }

  static std::shared_ptr<const remote::Tls> tls(const char* key = "right") {
    return remote::Tls::create(remote::SharedKey{"lrmd", key}).value();
  }
  static std::string frame(std::uint64_t id, std::string_view text) {
    return remote::make_frame(id, text).value();
  }

  bool is_served(RawPeer& peer) {
    peer.write(frame(1, "ping"));
    return loop_.run_until([&] { return peer.read() || peer.received() == frame(1, "ping"); },
                           30s) &&
           !peer.read();
  }

  daemon::EventLoop loop_;
  base::Result<remote::SharedKey> key_ = remote::SharedKey{"lrmd", "right"};
  int admitted_ = 0;
  std::vector<std::string> messages_;
  std::optional<Listener> listener_;
};

TEST_F(Listening, PeerWithoutTheKeyGetsNothing) {
  for (const auto& wrong : {tls("wrong"), remote::Tls::create(remote::Side::kClient).value()}) {
    RawPeer peer(loop_, *listener_);
    EXPECT_FALSE(peer.start_tls(*wrong));
  }
  RawPeer plain(loop_, *listener_);
  plain.write(frame(1, "ping"));
  plain.end_output();
  EXPECT_TRUE(plain.wait_until_closed());
  EXPECT_EQ(plain.received(), "");
  EXPECT_EQ(admitted_, 0);
}

TEST_F(Listening, NobodyIsAdmitted_UntilThereIsAKey) {
  key_ = base::Error{base::Errc::kNoSuchFile, "no key"};
  EXPECT_FALSE(RawPeer(loop_, *listener_).start_tls(*tls()));
  key_ = remote::SharedKey{"lrmd", "right"};
  EXPECT_TRUE(RawPeer(loop_, *listener_).start_tls(*tls()));
}

TEST_F(Listening, IdleConnectionsEvictNeitherAnotherHostNorAnAdmittedPeer) {
  RawPeer admitted(loop_, *listener_, "noisy");
  ASSERT_TRUE(admitted.start_tls(*tls()));
  ASSERT_TRUE(loop_.run_until([this] { return admitted_ == 1; }, 30s));
  RawPeer cluster(loop_, *listener_, "cluster");
  std::deque<RawPeer> idle;
  for (int count = 0; count < 50; ++count) idle.emplace_back(loop_, *listener_, "noisy");
  ASSERT_TRUE(cluster.start_tls(*tls()));
  EXPECT_TRUE(is_served(cluster));
  EXPECT_TRUE(is_served(admitted));
  EXPECT_TRUE(loop_.run_until([this] { return listener_->connections() == 5; }, 30s));
}

TEST_F(Listening, SilentPeerIsDropped) {
  start(10min, 10ms);
  EXPECT_TRUE(RawPeer(loop_, *listener_).wait_until_closed());
}

TEST_F(Listening, InvalidFrameDropsItsSenderAlone) {
  RawPeer bystander(loop_, *listener_);
  ASSERT_TRUE(bystander.start_tls(*tls()));
  std::string oversized = frame(6, "x");
  const std::uint32_t size = 1U << 30U;
  std::memcpy(&oversized[remote::kHeaderSize - sizeof size], &size, sizeof size);
  for (const std::string& bad : {oversized, frame(5, "x"), frame(4, "x"), std::string(40, 'x')}) {
    RawPeer peer(loop_, *listener_);
    ASSERT_TRUE(peer.start_tls(*tls()));
    messages_.clear();
    peer.write(frame(5, "good") + bad + frame(7, "late"));
    EXPECT_TRUE(peer.wait_until_closed());
    EXPECT_THAT(messages_, testing::ElementsAre("good"));
  }
  EXPECT_TRUE(is_served(bystander));
}

TEST_F(Listening, TruncatedFrameDropsItsSender) {
  start(10ms);
  RawPeer peer(loop_, *listener_);
  ASSERT_TRUE(peer.start_tls(*tls()));
  peer.write(frame(1, "truncated").substr(0, 45));
  EXPECT_TRUE(peer.wait_until_closed());
  EXPECT_THAT(messages_, testing::IsEmpty());
}

}  // namespace
}  // namespace systole::remoted
