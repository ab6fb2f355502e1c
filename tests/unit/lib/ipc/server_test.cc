#include "lib/ipc/server.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <qb/qbipc_common.h>
#include <qb/qbipcc.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <random>
#include <thread>
#include <vector>

#include "lib/ipc/client.h"
#include "lib/ipc/connect_error.h"
#include "lib/ipc/credentials.h"
#include "lib/ipc/probe.h"
#include "tests/unit/lib/ipc/echo.h"
#include "tests/unit/lib/ipc/server_thread.h"

namespace systole::ipc {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Ipc, RequestIsAnswered) {
  Echo echo;
  auto client = Client::connect(echo->name());
  ASSERT_TRUE(client.ok()) << client.error().message;
  for (int i = 0; i < 100; ++i) {
    const std::string text = base::cat("<ping n=\"", i, "\"/>");
    EXPECT_EQ((*client)->request(text, seconds(5)).value_or(""), text);
  }
  EXPECT_EQ((*client)->server_pid(), getpid());
}

TEST(Ipc, PeerIsWhoTheKernelSays) {
  Echo echo;
  auto client = Client::connect(echo->name());
  ASSERT_TRUE((*client)->request("<a/>", seconds(5)).ok());
  Peer peer;
  echo->in_loop([&](Server& server) { peer = *server.peer(server.connections().at(0)); });
  EXPECT_EQ(peer.pid, getpid());
  EXPECT_EQ(peer.uid, geteuid());
  EXPECT_EQ(peer.uuid.size(), 36u);
  EXPECT_EQ(peer.privileged, geteuid() == 0);
}

TEST(Ipc, EventIsDelivered) {
  Echo echo;
  auto client = Client::connect(echo->name());
  ASSERT_TRUE((*client)->send("<event/>").ok());
  const auto event = (*client)->next_event(seconds(5));
  ASSERT_TRUE(event.ok());
  EXPECT_EQ(**event, "<event/>");
  EXPECT_FALSE((*client)->next_event(milliseconds(20))->has_value());
}

TEST(Ipc, LargeMessagesTravelCompressed) {
  Echo echo;
  auto client = Client::connect(echo->name());
  const std::string text = "<x a=\"" + std::string(3000000, 'y') + "\"/>";
  EXPECT_EQ((*client)->request(text, seconds(10)).value_or(""), text);
}

TEST(Ipc, LargeAnswersNeedNoLargerBuffer_AlsoIfTheyCannotBeCompressed) {
  std::string text;
  std::mt19937 random(text.size());
  while (text.size() < 2'000'000) text.push_back(static_cast<char>('0' + random() % 64));
  Server* server = nullptr;
  const auto answer = [&](const Peer& peer, const Message& message) {
    EXPECT_TRUE(server->send_event(peer.connection, text).ok());
    EXPECT_TRUE(server->respond(peer.connection, message.id, text).ok());
  };
  ServerThread thread({.on_connect = {}, .on_request = answer, .on_disconnect = {}});
  thread.in_loop([&](Server& running) { server = &running; });
  auto client = Client::connect(thread.name());
  for (int i = 0; i < 2; ++i) {
    EXPECT_TRUE((*client)->request("<x/>", seconds(30)).value_or("") == text);
    EXPECT_TRUE((*client)->next_event(seconds(30)).value() == text);
  }
}

TEST(Ipc, ClientWithLargeRequests_HoldsNobodyUp_AlsoWhenItHasLeft) {
  for (const bool leaves : {false, true}) {
    std::vector<std::size_t> sizes;
    ServerThread server(
        {.on_connect = {},
         .on_request = [&](const Peer&,
                           const Message& message) { sizes.push_back(message.text.size()); },
         .on_disconnect = {}});
    auto large = Client::connect(server.name());
    auto small = Client::connect(server.name());
    ASSERT_TRUE(large.ok() && small.ok());
    constexpr std::size_t kRequests = 10;
    // All are there when the server looks.
    server.in_loop([&](Server&) {
      for (std::size_t i = 0; i < kRequests; ++i) {
        EXPECT_TRUE((*large)->send(std::string(std::size_t{2} << 20, ' ')).ok());
      }
      if (leaves) large->reset();
      EXPECT_TRUE((*small)->send("<small/>").ok());
    });
    std::size_t count = 0;
    for (int i = 0; i < 1000 && count <= kRequests; ++i) {
      server.in_loop([&](Server&) { count = sizes.size(); });
      std::this_thread::sleep_for(milliseconds(10));
    }
    ASSERT_EQ(count, kRequests + 1) << leaves;
    EXPECT_GT(sizes.back(), 10u) << leaves;
  }
}

TEST(Ipc, RequestIsRefused_WhenItFitsNoBuffer) {
  Echo echo;
  auto client = Client::connect(echo->name());
  std::string noise(1000000, ' ');
  unsigned state = 1;
  for (char& byte : noise) {
    state = state * 1103515245 + 12345;
    byte = static_cast<char>(1 + (state >> 16) % 255);
  }
  EXPECT_EQ((*client)->request(noise, seconds(5)).error().code, Errc::kTooLarge);
  EXPECT_TRUE((*client)->request("<a/>", seconds(5)).ok());
}

TEST(Ipc, RequestTimesOut_AndTheLateResponseIsNotMistaken) {
  ConnectionId connection;
  std::int32_t first_id = 0;
  ServerThread* self = nullptr;
  ServerThread server(
      {.on_connect = {},
       .on_request =
           [&](const Peer& peer, Message message) {
             if (message.text == "<slow/>") {
               connection = peer.connection;
               first_id = message.id;
               return;
             }
             EXPECT_TRUE(self->server().respond(connection, first_id, "<late/>").ok());
             EXPECT_TRUE(self->server().respond(connection, message.id, "<fast/>").ok());
           },
       .on_disconnect = {}});
  self = &server;
  auto client = Client::connect(server.name());
  EXPECT_EQ((*client)->request("<slow/>", milliseconds(50)).error().code, Errc::kTimeout);
  EXPECT_EQ((*client)->request("<next/>", seconds(5)).value_or(""), "<fast/>");
}

TEST(Ipc, ResponseIsRefused_WhenNoneIsExpectedOrTheSecondTime) {
  std::vector<Errc> codes;
  ServerThread* self = nullptr;
  ServerThread server({.on_connect = {},
                       .on_request =
                           [&](const Peer& peer, Message message) {
                             const auto respond = [&] {
                               const auto sent =
                                   self->server().respond(peer.connection, message.id, "<a/>");
                               if (!sent) codes.push_back(sent.error().code);
                             };
                             respond();
                             if (message.expects_response()) respond();
                           },
                       .on_disconnect = {}});
  self = &server;
  auto client = Client::connect(server.name());
  ASSERT_TRUE((*client)->send("<a/>").ok());
  ASSERT_TRUE((*client)->request("<a/>", seconds(5)).ok());
  server.in_loop([](Server&) {});
  EXPECT_THAT(codes, testing::ElementsAre(Errc::kInvalidArgument, Errc::kInvalidArgument));
}

TEST(Ipc, ConnectFails_WhenNobodyServes) {
  EXPECT_EQ(Client::connect(unique_service_name()).error().code, Errc::kNotConnected);
}

/// A socket of that name, bound as libqb binds them.
int listen_as(const std::string& name) {
  sockaddr_un address = {};
  address.sun_family = AF_UNIX;
  name.copy(&address.sun_path[1], sizeof address.sun_path - 2);
  const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const bool listening =
      bind(fd, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0 && listen(fd, 1) == 0;
  EXPECT_TRUE(listening) << std::strerror(errno);
  return fd;
}

TEST(Ipc, ConnectIsReset_WhenTheServerEndsMeanwhile) {
  const std::string name = unique_service_name();
  const int fd = listen_as(name);
  std::thread ends([fd] {
    const int accepted = accept(fd, nullptr, nullptr);
    char byte = 0;
    EXPECT_EQ(recv(accepted, &byte, 1, MSG_PEEK), 1);
    close(accepted);
    close(fd);
  });
  const auto client = Client::connect(name);
  ends.join();
  EXPECT_EQ(client.error().code, Errc::kReset);
  EXPECT_EQ(as_absent(client.error()).code, Errc::kNotConnected);
  EXPECT_EQ(as_absent({Errc::kTimeout, "late"}).code, Errc::kTimeout);
}

TEST(Ipc, ServingFails_WhenTheNameIsTaken) {
  Echo echo;
  daemon::EventLoop loop;
  EXPECT_EQ(Server::start(loop, echo->name(), {}).error().code, Errc::kExists);
}

TEST(Ipc, ConnectTimesOut_WhenTheServerIsStuck) {
  Echo echo;
  std::promise<void> release;
  std::thread blocker([&] { echo->in_loop([&](Server&) { release.get_future().wait(); }); });
  std::this_thread::sleep_for(milliseconds(50));
  const auto client =
      Client::connect(echo->name(), {.connect_timeout = milliseconds(100), .buffer_size = 0});
  EXPECT_EQ(client.error().code, Errc::kTimeout);
  release.set_value();
  blocker.join();
  EXPECT_TRUE(Client::connect(echo->name()).ok());
}

TEST(Ipc, RequestFails_WhenTheServerDies) {
  auto echo = std::make_unique<Echo>();
  auto client = Client::connect((*echo)->name());
  std::thread killer([&] {
    std::this_thread::sleep_for(milliseconds(50));
    echo.reset();
  });
  const auto began = std::chrono::steady_clock::now();
  EXPECT_EQ((*client)->request("<silent/>", seconds(30)).error().code, Errc::kNotConnected);
  EXPECT_LT(std::chrono::steady_clock::now() - began, seconds(2));
  killer.join();
}

TEST(Ipc, QueuedRequestsAreDelivered_WhenTheClientLeavesAtOnce) {
  Echo echo;
  std::promise<void> release;
  std::thread blocker;
  {
    auto client = Client::connect(echo->name());
    blocker = std::thread([&] { echo->in_loop([&](Server&) { release.get_future().wait(); }); });
    std::this_thread::sleep_for(milliseconds(50));
    for (int i = 0; i < 120; ++i) ASSERT_TRUE((*client)->send("<silent/>").ok());
  }
  release.set_value();
  blocker.join();
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 1; }));
  EXPECT_EQ(echo.requests, 120);
}

TEST(Ipc, QueuedRequestsAreDelivered_WhenTheClientLeavesWithEventsUnread) {
  Echo echo;
  std::promise<void> release;
  std::thread blocker;
  {
    auto client = Client::connect(echo->name());
    ASSERT_TRUE((*client)->send("<event/>").ok());
    ASSERT_TRUE(echo.wait_for([&] { return echo.requests == 1; }));
    blocker = std::thread([&] { echo->in_loop([&](Server&) { release.get_future().wait(); }); });
    std::this_thread::sleep_for(milliseconds(50));
    for (int i = 0; i < 120; ++i) ASSERT_TRUE((*client)->send("<silent/>").ok());
  }
  release.set_value();
  blocker.join();
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 1; }));
  EXPECT_EQ(echo.requests, 121);
}

// Sends `count` requests from a process of its own, which leaves at once. It executes a program:
// after a fork alone the heap may be locked for ever by the server's thread, which is busy.
pid_t send_and_leave(const std::string& name, int count) {
  std::string program = SENDING_CLIENT;
  std::string target = name;
  std::string number = std::to_string(count);
  char* argv[] = {program.data(), target.data(), number.data(), nullptr};
  pid_t child = 0;
  EXPECT_EQ(posix_spawn(&child, program.c_str(), nullptr, nullptr, argv, environ), 0);
  return child;
}

TEST(Ipc, RequestsAreDelivered_WhenManyWereSentBeforeTheClientLeft) {
  Echo echo;
  int sent = 0;
  for (int round = 0; round < 20; ++round) {
    for (const int count : {301, 701, 1201}) {
      send_and_leave(echo->name(), count);
      sent += count;
    }
    for (int status = 0; waitpid(-1, &status, 0) > 0;) EXPECT_EQ(status, 0);
  }
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 60; }));
  EXPECT_EQ(echo.requests, sent);
}

TEST(Ipc, ClientThatIsStoppedWhileItSends_HoldsNobodyUp) {
  std::promise<void> release;
  std::atomic<int> requests = 0;
  ServerThread* self = nullptr;
  ServerThread server(
      {.on_connect = {},
       .on_request =
           [&](const Peer& peer, Message message) {
             if (message.expects_response()) {
               EXPECT_TRUE(self->server().respond(peer.connection, message.id, message.text).ok());
             } else if (++requests == 1) {
               release.get_future().wait();
             }
           },
       .on_disconnect = {}});
  self = &server;
  auto bystander = Client::connect(server.name());
  // More than the socket takes: the client comes to a stand with a request in the ring that it has
  // not announced yet.
  const pid_t child = send_and_leave(server.name(), 1000);
  while (requests == 0) std::this_thread::sleep_for(milliseconds(5));
  std::this_thread::sleep_for(milliseconds(200));
  kill(child, SIGSTOP);
  release.set_value();
  EXPECT_TRUE((*bystander)->request("<a/>", seconds(2)).ok());
  kill(child, SIGCONT);
  waitpid(child, nullptr, 0);
  for (int i = 0; i < 500 && requests < 1000; ++i) std::this_thread::sleep_for(milliseconds(10));
  EXPECT_EQ(requests, 1000);
}

TEST(Ipc, ClientThatIsKilled_DisturbsNobody) {
  Echo echo;
  auto bystander = Client::connect(echo->name());
  for (int i = 0; i < 5; ++i) {
    const pid_t child = fork();
    if (child == 0) {
      auto client = Client::connect(echo->name());
      for (int n = 0; n < 10 && client.ok(); ++n) (void)(*client)->send("<silent/>").ok();
      kill(getpid(), SIGKILL);
    }
    waitpid(child, nullptr, 0);
    EXPECT_TRUE((*bystander)->request("<a/>", seconds(5)).ok());
  }
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 5; }));
  EXPECT_EQ(echo.requests, 55);
}

TEST(Ipc, DisconnectFromInsideAHandler_IsSafe) {
  ServerThread* self = nullptr;
  std::atomic<int> requests = 0;
  ServerThread server({.on_connect = {},
                       .on_request =
                           [&](const Peer& peer, Message) {
                             ++requests;
                             self->server().disconnect(peer.connection, "test");
                           },
                       .on_disconnect = {}});
  self = &server;
  auto client = Client::connect(server.name());
  EXPECT_EQ((*client)->request("<a/>", seconds(5)).error().code, Errc::kNotConnected);
  EXPECT_EQ(requests, 1);
  EXPECT_TRUE(Client::connect(server.name()).ok());
}

// A client of libqb without our framing.
class RawClient {
 public:
  explicit RawClient(const std::string& name) : qb_(qb_ipcc_connect(name.c_str(), 131072)) {}
  ~RawClient() { qb_ipcc_disconnect(qb_); }
  RawClient(const RawClient&) = delete;
  RawClient& operator=(const RawClient&) = delete;

  void send(const std::string& bytes) { qb_ipcc_send(qb_, bytes.data(), bytes.size()); }

  bool disconnected() {
    char buffer[1000];
    for (int i = 0; i < 100; ++i) {
      if (qb_ipcc_recv(qb_, buffer, sizeof buffer, 20) == -ENOTCONN) return true;
    }
    return false;
  }

 private:
  qb_ipcc_connection_t* qb_;
};

std::string header(std::int32_t id, std::int32_t size, std::string rest) {
  qb_ipc_request_header head = {};
  head.id = id;
  head.size = size;
  return std::string(reinterpret_cast<const char*>(&head), sizeof head) + std::move(rest);
}

TEST(Junk, CostsOnlyTheConnection) {
  Echo echo;
  auto bystander = Client::connect(echo->name());
  const std::vector<std::string> frames = {
      header(1, 16, ""),                          // shorter than a header
      header(1, 0, std::string(100, '\1')),       // no size
      header(1, -5, std::string(100, '\1')),      // negative size
      header(1, 100000, std::string(100, '\1')),  // more than was sent, inside the ring
      header(1, 0x7fffffff, std::string(100, '\1')),
      header(1, 60, std::string(44, '\1')),
      header(1, 60, std::string(44, '\0')),
  };
  for (const std::string& frame : frames) {
    RawClient raw(echo->name());
    raw.send(frame);
    EXPECT_TRUE(raw.disconnected());
    EXPECT_TRUE((*bystander)->request("<a/>", seconds(5)).ok());
  }
  EXPECT_EQ(echo.requests, static_cast<int>(frames.size()));
}

TEST(Junk, ClientThatAsksForHugeBuffers_IsRefused) {
  Echo echo;
  // The second is the least that is negative as an int. libqb allocates before it asks whether it
  // may, which keeps the sanitizer, and so the server, busy for a while.
  for (const std::size_t size : {kBufferSizeMax + 1, std::size_t{0x80000000}}) {
    qb_ipcc_connection_t* client = qb_ipcc_connect(echo->name().c_str(), size);
    EXPECT_EQ(client, nullptr);
    if (client != nullptr) qb_ipcc_disconnect(client);
  }
  EXPECT_TRUE(Client::connect(echo->name(), {.connect_timeout = seconds(60)}).ok());
}

TEST(BackPressure, EventsWait_WhileTheClientIsBehind) {
  Echo echo;
  auto client = Client::connect(echo->name());
  ASSERT_TRUE((*client)->request("<a/>", seconds(5)).ok());
  const std::string padding(1000, 'p');
  echo->in_loop([&](Server& server) {
    const auto all = server.connections();
    for (int i = 0; i < 3000; ++i) server.broadcast(all, base::cat("<e n=\"", i, "\">", padding));
  });
  for (int i = 0; i < 3000; ++i) {
    const auto event = (*client)->next_event(seconds(5));
    ASSERT_TRUE(event.ok());
    ASSERT_TRUE(event->has_value());
    EXPECT_EQ(**event, base::cat("<e n=\"", i, "\">", padding));
  }
}

TEST(BackPressure, ClientThatNeverReads_IsDisconnectedAtTheBound) {
  Echo echo({.backlog_bytes_max = 1 << 20});
  auto sleeper = Client::connect(echo->name());
  auto reader = Client::connect(echo->name());
  ASSERT_TRUE((*sleeper)->request("<a/>", seconds(5)).ok());
  ASSERT_TRUE((*reader)->request("<a/>", seconds(5)).ok());
  const std::string text(100000, 'e');
  for (int i = 0; i < 20; ++i) {
    echo->in_loop([&](Server& server) { server.broadcast(server.connections(), text); });
    EXPECT_TRUE((*reader)->next_event(seconds(5))->has_value());
  }
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 1; }));
  EXPECT_TRUE((*reader)->request("<a/>", seconds(5)).ok());
}

TEST(Attached, EventsAndTheEndArrive) {
  daemon::EventLoop loop;
  auto echo = std::make_unique<Echo>();
  auto client = Client::connect((*echo)->name());
  std::vector<std::string> events;
  bool ended = false;
  ASSERT_TRUE((*client)
                  ->attach(
                      loop, [&](std::string text) { events.push_back(std::move(text)); },
                      [&] {
                        ended = true;
                        client->reset();
                      })
                  .ok());
  for (const char* text : {"<a/>", "<b/>", "<c/>"}) ASSERT_TRUE((*client)->send(text).ok());
  EXPECT_TRUE(loop.run_until([&] { return events.size() == 3; }, seconds(5)));
  EXPECT_THAT(events, testing::ElementsAre("<a/>", "<b/>", "<c/>"));
  echo.reset();
  EXPECT_TRUE(loop.run_until([&] { return ended; }, seconds(5)));
}

TEST(Probe, TellsWhoServes_AndDisturbsNobody) {
  Echo echo;
  daemon::EventLoop loop;
  std::vector<Result<ServerIdentity>> answers;
  Probe probe(loop, echo->name(), seconds(5),
              [&](Result<ServerIdentity> answer) { answers.push_back(std::move(answer)); });
  ASSERT_TRUE(loop.run_until([&] { return !answers.empty(); }, seconds(5)));
  ASSERT_TRUE(answers[0].ok()) << answers[0].error().message;
  EXPECT_EQ(answers[0]->pid, getpid());
  EXPECT_TRUE(echo.wait_for([&] { return echo.disconnects == 1; }));
  EXPECT_EQ(echo.requests, 0);
}

TEST(Probe, TellsThatNobodyServes_OrThatTheServerIsStuck) {
  daemon::EventLoop loop;
  std::vector<Errc> codes;
  const auto note = [&](const Result<ServerIdentity>& answer) {
    codes.push_back(answer.ok() ? Errc::kInternal : answer.error().code);
  };
  const Probe missing(loop, unique_service_name(), seconds(5), note);
  ASSERT_TRUE(loop.run_until([&] { return codes.size() == 1; }, seconds(5)));
  Echo echo;
  std::promise<void> release;
  std::thread blocker([&] { echo->in_loop([&](Server&) { release.get_future().wait(); }); });
  std::this_thread::sleep_for(milliseconds(50));
  const Probe stuck(loop, echo->name(), milliseconds(50), note);
  EXPECT_TRUE(loop.run_until([&] { return codes.size() == 2; }, seconds(5)));
  release.set_value();
  blocker.join();
  EXPECT_THAT(codes, testing::ElementsAre(Errc::kNotConnected, Errc::kTimeout));
}

}  // namespace
}  // namespace systole::ipc
