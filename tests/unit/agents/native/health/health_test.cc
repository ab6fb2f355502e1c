#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include "agents/native/health/accept_queue.h"
#include "agents/native/health/attempt.h"
#include "lib/process/unique_fd.h"

namespace systole::health {
namespace {

using namespace std::chrono_literals;

TEST(Target, IsRead) {
  EXPECT_EQ(*parse_url("http://web"), (Target{Protocol::kHttp, "web", 80, "/"}));
  EXPECT_EQ(*parse_url("HTTPS://[::1]?a=b@c#d"), (Target{Protocol::kHttps, "::1", 443, "/?a=b@c"}));
  EXPECT_EQ(*parse_url("tcp://[::1]:5432"), (Target{Protocol::kTcp, "::1", 5432}));
  EXPECT_EQ(*parse_host_or_url("fd00::1"), (Target{Protocol::kEcho, "fd00::1"}));
}

TEST(Target, IsRefused_IfMalformed) {
  for (const char* text :
       {"", "web:80", "-c", "a b", "192.0.2", "ftp://web", "http://", "http://#", "http://[]",
        "http://::1", "http://[web]", "http://web:0", "http://web:65536", "http://web/a b",
        "http://u:p@web/", "tcp://web", "tcp://web:1/path"}) {
    EXPECT_FALSE(parse_host_or_url(text)) << text;
  }
  EXPECT_FALSE(parse_url("web"));
}

TEST(HungServer, IsNoticed_AlthoughTheKernelConnects) {
  const process::UniqueFd server(socket(AF_INET, SOCK_STREAM, 0));
  sockaddr_in bound{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
  socklen_t size = sizeof bound;
  ASSERT_EQ(bind(server.get(), reinterpret_cast<sockaddr*>(&bound), size), 0);
  ASSERT_EQ(getsockname(server.get(), reinterpret_cast<sockaddr*>(&bound), &size), 0);
  const auto address = netlink::IpAddress::parse("127.0.0.1").value_or(netlink::IpAddress());
  const std::uint16_t port = ntohs(bound.sin_port);
  EXPECT_EQ(attempt({Protocol::kTcp, "web", port}, address, 30s).outcome, lvs::Outcome::kFailed);

  ASSERT_EQ(listen(server.get(), 8), 0);
  ASSERT_EQ(attempt({Protocol::kTcp, "web", port}, address, 30s).outcome, lvs::Outcome::kPassed);
  EXPECT_TRUE(is_accept_queue_stuck({address, port}, 60ms));
  EXPECT_FALSE(is_accept_queue_stuck({address.last_in_network(24), port}, 60ms));
  const process::UniqueFd accepted(accept(server.get(), nullptr, nullptr));
  EXPECT_FALSE(is_accept_queue_stuck({address, port}, 60ms));
  EXPECT_EQ(attempt({Protocol::kHttp, "web", port, "/"}, address, 60ms).reason, "timed out");
}

}  // namespace
}  // namespace systole::health
