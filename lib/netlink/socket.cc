#include "lib/netlink/socket.h"

#include <libmnl/libmnl.h>
#include <linux/genetlink.h>

#include <cerrno>

#include "lib/base/strings.h"

namespace systole::netlink {
namespace {

using base::Errc;
using base::Result;

/// The kernel fills a datagram of a dump up to 32 KiB.
constexpr size_t kDatagramSize = 32768;
constexpr int kDumpAttempts = 100;
constexpr int kDatagramsPerRead = 1024;

Errc code_of(int number) {
  switch (number) {
    case EEXIST:
      return Errc::kExists;
    case ENOENT:
    case ESRCH:
    case ENODEV:
    case EADDRNOTAVAIL:
      return Errc::kNotFound;
    case EPERM:
    case EACCES:
      return Errc::kPermission;
    case EOPNOTSUPP:
    case EAFNOSUPPORT:
    case EPROTONOSUPPORT:
      return Errc::kUnsupported;
    case EBUSY:
    case EADDRINUSE:
      return Errc::kBusy;
    case EINVAL:
    case ERANGE:
      return Errc::kInvalidArgument;
    default:
      return Errc::kIo;
  }
}

base::Error error_of(int number) {
  return {code_of(number), std::strerror(number)};
}

Reply reply_of(const nlmsghdr& message) {
  const auto* payload = static_cast<const uint8_t*>(mnl_nlmsg_get_payload(&message));
  return {message.nlmsg_type, {payload, payload + mnl_nlmsg_get_payload_len(&message)}};
}

/// Receives one datagram and calls `visit` for each message in it. Returns 0 or an errno.
template <typename Visit>
int receive_datagram(mnl_socket* socket, const Visit& visit) {
  // A link with many virtual functions does not fit the usual size, so the size is read first.
  const ssize_t waiting = recv(mnl_socket_get_fd(socket), nullptr, 0, MSG_PEEK | MSG_TRUNC);
  if (waiting < 0) return errno;
  const size_t size = std::max(kDatagramSize, static_cast<size_t>(waiting));
  const auto buffer = std::make_unique_for_overwrite<uint8_t[]>(size);
  int length = static_cast<int>(mnl_socket_recvfrom(socket, buffer.get(), size));
  if (length < 0) return errno;
  for (const auto* message = reinterpret_cast<const nlmsghdr*>(buffer.get());
       mnl_nlmsg_ok(message, length); message = mnl_nlmsg_next(message, &length)) {
    visit(*message);
  }
  return 0;
}

/// The verdict in NLMSG_ERROR or NLMSG_DONE. Both begin with a negative errno or zero.
Result<void> verdict_of(const nlmsghdr& message) {
  const Reply reply = reply_of(message);
  const int number = -reply.header<int>();
  if (number <= 0) return {};
  base::Error error = error_of(number);
  if ((message.nlmsg_flags & NLM_F_ACK_TLVS) != 0) {
    const size_t header = reply.type == NLMSG_ERROR ? sizeof(nlmsgerr) : sizeof(int);
    if (const auto text = reply.attributes(header).string(NLMSGERR_ATTR_MSG)) {
      error.message += base::cat(" (", *text, ")");
    }
  }
  return error;
}

/// Calls `visit` for each reply, and gives up after more than `most_replies`. Returns whether the
/// replies are consistent.
Result<bool> exchange(mnl_socket* socket, const Request& request, uint32_t sequence,
                      std::size_t most_replies, const std::function<void(const Reply&)>& visit) {
  std::vector<uint8_t> bytes(request.bytes().begin(), request.bytes().end());
  auto* header = reinterpret_cast<nlmsghdr*>(bytes.data());
  header->nlmsg_flags |= NLM_F_REQUEST | NLM_F_ACK;
  header->nlmsg_seq = sequence;
  if (mnl_socket_sendto(socket, bytes.data(), bytes.size()) < 0) return error_of(errno);

  bool consistent = true;
  std::size_t count = 0;
  Reply reply;  // One buffer serves for all replies.
  std::optional<Result<void>> verdict;
  while (!verdict) {
    const int number = receive_datagram(socket, [&](const nlmsghdr& message) {
      if (message.nlmsg_seq != sequence) return;
      if ((message.nlmsg_flags & NLM_F_DUMP_INTR) != 0) consistent = false;
      if (message.nlmsg_type == NLMSG_ERROR || message.nlmsg_type == NLMSG_DONE) {
        verdict = verdict_of(message);
      } else if (message.nlmsg_type >= NLMSG_MIN_TYPE) {
        const auto* payload = static_cast<const uint8_t*>(mnl_nlmsg_get_payload(&message));
        reply.type = message.nlmsg_type;
        reply.payload.assign(payload, payload + mnl_nlmsg_get_payload_len(&message));
        visit(reply);
        ++count;
      }
    });
    if (number != 0 && number != EINTR) return error_of(number);
    if (count > most_replies) return {Errc::kTooLarge, "the table is too large"};
  }
  if (!*verdict) return verdict->error();
  return consistent;
}

int bus_of(Protocol protocol) {
  switch (protocol) {
    case Protocol::kRoute:
      return NETLINK_ROUTE;
    case Protocol::kGeneric:
      return NETLINK_GENERIC;
    case Protocol::kSocketDiagnostics:
      return NETLINK_SOCK_DIAG;
    case Protocol::kNetfilter:
      return NETLINK_NETFILTER;
  }
  return NETLINK_ROUTE;
}

}  // namespace

void Socket::Close::operator()(mnl_socket* socket) const {
  mnl_socket_close(socket);
}

Result<Socket> Socket::create(Protocol protocol, int flags) {
  Socket socket(mnl_socket_open2(bus_of(protocol), SOCK_CLOEXEC | flags));
  if (!socket.socket_ || mnl_socket_bind(socket.socket_.get(), 0, MNL_SOCKET_AUTOPID) < 0) {
    return failed_to("open a netlink socket", error_of(errno));
  }
  return socket;
}

Result<Socket> Socket::open(Protocol protocol) {
  Result<Socket> socket = create(protocol, 0);
  if (!socket) return socket;
  // verdict_of() relies on NETLINK_CAP_ACK: an error does not repeat the request.
  for (const int option : {NETLINK_CAP_ACK, NETLINK_EXT_ACK}) {
    int on = 1;
    if (mnl_socket_setsockopt(socket->socket_.get(), option, &on, sizeof on) < 0) break;
  }
  return socket;
}

Result<Socket> Socket::subscribe(Protocol protocol, std::span<const unsigned> groups) {
  Result<Socket> socket = create(protocol, SOCK_NONBLOCK);
  if (!socket) return socket;
  for (unsigned group : groups) {
    if (mnl_socket_setsockopt(socket->socket_.get(), NETLINK_ADD_MEMBERSHIP, &group, sizeof group) <
        0) {
      return failed_to("subscribe to netlink notifications", error_of(errno));
    }
  }
  return socket;
}

Result<std::vector<Reply>> Socket::query(const Request& request) {
  for (int attempt = 0; attempt < kDumpAttempts; ++attempt) {
    std::vector<Reply> replies;
    const Result<bool> consistent = exchange(socket_.get(), request, ++sequence_, most_replies_,
                                             [&](const Reply& reply) { replies.push_back(reply); });
    if (!consistent) return consistent.error();
    if (*consistent) return replies;
  }
  return {Errc::kBusy, "the kernel's table changed during every attempt to read it"};
}

Result<void> Socket::for_each(const Request& request,
                              const std::function<void(const Reply&)>& visit) {
  const Result<bool> done = exchange(socket_.get(), request, ++sequence_, most_replies_, visit);
  if (!done) return done.error();
  return {};
}

Result<void> Socket::execute(const Request& request) {
  const Result<std::vector<Reply>> replies = query(request);
  if (!replies) return replies.error();
  return {};
}

Result<uint16_t> Socket::generic_family(std::string_view name) {
  Request request = Request::generic(GENL_ID_CTRL, CTRL_CMD_GETFAMILY, 1);
  request.put_string(CTRL_ATTR_FAMILY_NAME, name);
  const Result<std::vector<Reply>> replies = query(request);
  if (!replies) return failed_to(base::cat("find the netlink family ", name), replies.error());
  for (const Reply& reply : *replies) {
    if (const auto id = reply.attributes(kGenericHeaderSize).get<uint16_t>(CTRL_ATTR_FAMILY_ID)) {
      return *id;
    }
  }
  return {Errc::kProtocol, base::cat("the kernel gave no number for the netlink family ", name)};
}

Result<Notifications> Socket::read_notifications() {
  Notifications read;
  for (int count = 0; count < kDatagramsPerRead; ++count) {
    const int number = receive_datagram(socket_.get(), [&](const nlmsghdr& message) {
      if (message.nlmsg_type >= NLMSG_MIN_TYPE) read.messages.push_back(reply_of(message));
    });
    if (number == EAGAIN) break;
    if (number == ENOBUFS) {
      read.overrun = true;
    } else if (number != 0 && number != EINTR) {
      return failed_to("read netlink notifications", error_of(number));
    }
  }
  return read;
}

int Socket::fd() const {
  return mnl_socket_get_fd(socket_.get());
}

base::Error failed_to(std::string_view what, const base::Error& error) {
  return {error.code, base::cat("cannot ", what, ": ", error.message)};
}

}  // namespace systole::netlink
