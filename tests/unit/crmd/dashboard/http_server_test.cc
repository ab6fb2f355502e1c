#include "crmd/dashboard/http_server.h"

#include <arpa/inet.h>
#include <gmock/gmock.h>

#include <array>

#include "crmd/dashboard/listener.h"

namespace systole::crmd::dashboard {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

class Http : public testing::Test {
 protected:
  void SetUp() override {
    auto listener = open_listener("127.0.0.1:0");
    ASSERT_TRUE(listener);
    port_ = static_cast<std::uint16_t>(std::stoi(listener->port));
    ASSERT_TRUE(server_.start(std::move(listener->socket), std::nullopt));
  }

  /// Sends `request` and returns what arrives until the server closes the connection.
  std::string exchange(const std::string& request) const {
    const process::UniqueFd fd(socket(AF_INET, SOCK_STREAM, 0));
    const sockaddr_in address{AF_INET, htons(port_), {htonl(INADDR_LOOPBACK)}, {}};
    EXPECT_EQ(connect(fd.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    send(fd.get(), request.data(), request.size(), MSG_NOSIGNAL);
    std::string answer;
    std::array<char, 4096> buffer{};
    for (ssize_t size = 0; (size = read(fd.get(), buffer.data(), buffer.size())) > 0;) {
      answer.append(buffer.data(), static_cast<std::size_t>(size));
    }
    return answer;
  }

  HttpServer server_{[](const Request& request) { return error_response(404, request.path); }};
  std::uint16_t port_ = 0;
};

TEST_F(Http, EscapesThePath_InAnError) {
  EXPECT_THAT(exchange("GET /a%22b HTTP/1.0\r\n\r\n"), HasSubstr(R"({"error":"/a\"b"})"));
}

TEST_F(Http, Refuses_WritesBodiesAndOversizedRequests) {
  EXPECT_THAT(exchange("POST / HTTP/1.0\r\n\r\n"), StartsWith("HTTP/1.1 405"));
  EXPECT_THAT(exchange("GET / HTTP/1.0\r\nContent-Length: 9\r\n\r\n"), StartsWith("HTTP/1.1 413"));
  EXPECT_THAT(exchange("GET /" + std::string(40000, 'a')), StartsWith("HTTP/1.1 414"));
  EXPECT_THAT(exchange("GET / HTTP/1.1\r\nno colon\r\n\r\n"), StartsWith("HTTP/1.1 400"));
}

TEST_F(Http, ClosesTheConnection_WhenARequestNeverEnds) {
  EXPECT_EQ(exchange("GET / HTTP/1.1\r\n"), "");
}

TEST(Listener, Refuses_MalformedAddresses) {
  for (const char* address : {"", "9664", "127.0.0.1:", "127.0.0.1:65536", "name:9664"}) {
    const auto listener = open_listener(address);
    ASSERT_FALSE(listener) << address;
    EXPECT_EQ(listener.error().code, base::Errc::kUsage);
  }
}

}  // namespace
}  // namespace systole::crmd::dashboard
