#include "lib/netlink/tcp_sockets.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <vector>

namespace systole::netlink {
namespace {

constexpr uint32_t kListeningStates = 1U << TCP_LISTEN;
constexpr uint32_t kConnectedStates = 1U << TCP_SYN_RECV | 1U << TCP_ESTABLISHED |
                                      1U << TCP_CLOSE_WAIT | 1U << TCP_FIN_WAIT1 |
                                      1U << TCP_CLOSING | 1U << TCP_LAST_ACK;

inet_diag_req_v2 diagnostic_request(uint8_t family, uint32_t states) {
  inet_diag_req_v2 request{};
  request.sdiag_family = family;
  request.sdiag_protocol = IPPROTO_TCP;
  request.idiag_states = states;
  return request;
}

TcpSocket parse_tcp_socket(const Reply& reply) {
  const auto header = reply.header<inet_diag_msg>();
  const auto end_of = [&](const uint32_t* words, uint16_t port) {
    const Bytes bytes(reinterpret_cast<const uint8_t*>(words),
                      header.idiag_family == AF_INET6 ? 16 : 4);
    return TcpEnd{IpAddress::from_bytes(bytes).value_or(IpAddress()), ntohs(port)};
  };
  return {end_of(header.id.idiag_src, header.id.idiag_sport),
          end_of(header.id.idiag_dst, header.id.idiag_dport),
          header.idiag_state == TCP_LISTEN &&
              reply.attributes(sizeof header).get<uint8_t>(INET_DIAG_SKV6ONLY).value_or(0) != 0};
}

base::Result<void> dump_tcp_sockets(Socket& socket, uint32_t states,
                                    const std::function<void(const Reply&)>& visit) {
  for (const uint8_t family : {AF_INET, AF_INET6}) {
    const Request request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, diagnostic_request(family, states));
    if (const auto done = socket.for_each(request, visit); !done)
      return failed_to("list the TCP sockets", done.error());
  }
  return {};
}

}  // namespace

base::Result<void> for_each_tcp_socket(Socket& socket, TcpSockets which,
                                       const std::function<void(const TcpSocket&)>& visit) {
  return dump_tcp_sockets(socket,
                          which == TcpSockets::kListening ? kListeningStates : kConnectedStates,
                          [&](const Reply& reply) { visit(parse_tcp_socket(reply)); });
}

base::Result<std::size_t> abort_tcp_sockets(
    Socket& socket, const std::function<bool(const TcpSocket&)>& is_chosen) {
  std::vector<inet_diag_req_v2> chosen;
  const auto listed = dump_tcp_sockets(socket, kConnectedStates, [&](const Reply& reply) {
    if (!is_chosen(parse_tcp_socket(reply))) return;
    const auto header = reply.header<inet_diag_msg>();
    chosen.push_back(diagnostic_request(header.idiag_family, kConnectedStates));
    // The id has a cookie, so the request cannot hit a later socket with the same ports.
    chosen.back().id = header.id;
  });
  if (!listed) return listed.error();
  std::size_t count = 0;
  for (const inet_diag_req_v2& each : chosen) {
    const auto done = socket.execute(Request(SOCK_DESTROY, 0, each));
    if (!done && done.error().code != base::Errc::kNotFound)
      return failed_to("abort a TCP socket", done.error());
    if (done) ++count;
  }
  return count;
}

}  // namespace systole::netlink
