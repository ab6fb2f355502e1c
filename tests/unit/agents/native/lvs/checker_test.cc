#include "agents/native/lvs/checks/checker.h"

#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <thread>

#include "lib/process/unique_fd.h"

namespace systole::lvs {
namespace {

using namespace std::chrono_literals;

/// Answers one request on a loopback port. With an empty answer it hangs instead.
class OneShotServer {
 public:
  explicit OneShotServer(const std::string& answer) : socket_(socket(AF_INET, SOCK_STREAM, 0)) {
    address_.sin_family = AF_INET;
    address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address_;
    EXPECT_EQ(bind(socket_.get(), reinterpret_cast<sockaddr*>(&address_), size), 0);
    getsockname(socket_.get(), reinterpret_cast<sockaddr*>(&address_), &size);
    listen(socket_.get(), 1);
    if (answer.empty()) return;
    thread_ = std::jthread([this, answer] {
      const process::UniqueFd client(accept(socket_.get(), nullptr, nullptr));
      char request[1024];
      recv(client.get(), request, sizeof request, 0);
      send(client.get(), answer.data(), answer.size(), MSG_NOSIGNAL);
    });
  }
  ~OneShotServer() { shutdown(socket_.get(), SHUT_RDWR); }

  Check check(Parameters parameters) const {
    parameters.insert({{"service", "192.0.2.1:" + std::to_string(ntohs(address_.sin_port))},
                       {"real_servers", "127.0.0.1"},
                       {"check_interval", "1h"},
                       {"check_timeout", "1h"}});
    return read_config(parameters)->services[0].servers[0].checks[0];
  }

 private:
  process::UniqueFd socket_;
  sockaddr_in address_{};
  std::jthread thread_;
};

/// The first result of a check, while another check hangs.
HealthState first_state(const std::string& answer, const Parameters& parameters) {
  const OneShotServer hanging("");
  const OneShotServer server(answer);
  const Check check = server.check(parameters);
  daemon::EventLoop loop;
  Checker checker(loop, [](const Check&, HealthState, const Health&) {});
  checker.set_checks({hanging.check({{"check", "http"}}), check});
  loop.run_until([&] { return checker.pending() < 2; }, 60s);
  return checker.health().at(check).state;
}

TEST(LvsChecker, JudgesHttpStatusAndBody) {
  const Parameters http = {{"check", "http"}, {"check_expect", "go+d"}, {"check_host", "a.test"}};
  EXPECT_EQ(first_state("HTTP/1.0 200 OK\r\n\r\ngood", http), HealthState::kUp);
  EXPECT_EQ(first_state("HTTP/1.0 200 OK\r\n\r\nbad", http), HealthState::kDown);
  EXPECT_EQ(first_state("HTTP/1.0 503 No\r\n\r\ngood", http), HealthState::kDown);
  EXPECT_EQ(first_state("HTTP/1.0 200 OK\r\n\r\n", {{"check", "https"}}), HealthState::kDown);
}

TEST(LvsChecker, SendsAndExpects) {
  const Parameters ping = {{"check_send", "PING\\r\\n"}, {"check_expect", "PONG"}};
  EXPECT_EQ(first_state("+PONG", ping), HealthState::kUp);
  EXPECT_EQ(first_state("-ERR", ping), HealthState::kDown);
}

TEST(LvsChecker, Fails_AtTheTimeout) {
  EXPECT_EQ(first_state("", {{"check", "http"}, {"check_timeout", "50ms"}}), HealthState::kDown);
  EXPECT_EQ(first_state("", {{"check", "command"},
                             {"check_command", "/bin/sleep 100"},
                             {"check_timeout", "50ms"}}),
            HealthState::kDown);
}

}  // namespace
}  // namespace systole::lvs
