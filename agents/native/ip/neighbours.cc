#include "agents/native/ip/neighbours.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/icmp6.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <syslog.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "agents/native/common/small_file.h"
#include "agents/native/ip/announcers.h"
#include "lib/base/log.h"
#include "lib/netlink/route_events.h"

namespace systole::native::ip {
namespace {

using Clock = std::chrono::steady_clock;

/// More than one, because a single packet may be lost.
constexpr int kCollisionProbes = 3;

sockaddr_ll link_address(const netlink::Link& link, const netlink::IpAddress& address) {
  sockaddr_ll result{};
  result.sll_family = AF_PACKET;
  result.sll_protocol = htons(address.is_ipv6() ? ETHERTYPE_IPV6 : ETHERTYPE_ARP);
  result.sll_ifindex = link.index;
  return result;
}

/// Whether the descriptor became readable before the deadline.
bool wait_readable(int fd, Clock::time_point deadline) {
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
  pollfd wait{fd, POLLIN, 0};
  return left.count() > 0 && poll(&wait, 1, static_cast<int>(left.count())) > 0;
}

/// Waits until the deadline, and returns false as soon as the link no longer has the address.
base::Result<bool> stays_until(netlink::RouteEvents& events, const netlink::IpAddress& address,
                               int link, Clock::time_point deadline) {
  for (bool waiting = true;; waiting = wait_readable(events.fd(), deadline)) {
    if (const auto read = events.read(); !read) return read.error();
    const auto links = netlink::links_holding(address);
    if (!links) return links.error();
    if (std::ranges::find(*links, link) == links->end()) return false;
    if (!waiting) return true;
  }
}

/// The caller of the agent may wait until all of the agent's descriptors are closed.
void detach_from_caller(int kept) {
  closelog();  // syslog() would otherwise write to a closed or reused descriptor.
  setsid();
  const int null = open("/dev/null", O_RDWR | O_CLOEXEC);
  for (int fd = 0; fd <= STDERR_FILENO; ++fd) dup2(null, fd);
  if (kept > STDERR_FILENO + 1) close_range(STDERR_FILENO + 1, kept - 1, 0);
  close_range(kept + 1, ~0U, 0);
}

}  // namespace

base::Result<void> Neighbours::open_socket() {
  // With protocol 0 the socket receives nothing until listen_on() binds it.
  if (!socket_) socket_ = process::UniqueFd(socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (!socket_) return system_error("open a packet socket", errno);
  return {};
}

base::Result<void> Neighbours::listen_on(const netlink::Link& link) {
  if (base::Result<void> opened = open_socket(); !opened) return opened;
  if (address_.is_ipv6()) {
    // Without a filter, the node's other IPv6 traffic could push the answer out of the queue.
    std::array<sock_filter, 6> code = {{{BPF_LD | BPF_B | BPF_ABS, 0, 0, 6},
                                        {BPF_JMP | BPF_JEQ | BPF_K, 0, 3, IPPROTO_ICMPV6},
                                        {BPF_LD | BPF_B | BPF_ABS, 0, 0, 40},
                                        {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, ND_NEIGHBOR_ADVERT},
                                        {BPF_RET | BPF_K, 0, 0, 128},
                                        {BPF_RET | BPF_K, 0, 0, 0}}};
    const sock_fprog program{code.size(), code.data()};
    if (setsockopt(socket_.get(), SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) != 0) {
      return system_error("filter a packet socket", errno);
    }
  }
  const sockaddr_ll local = link_address(link, address_);
  if (bind(socket_.get(), reinterpret_cast<const sockaddr*>(&local), sizeof local) != 0) {
    return system_error("listen on " + link.name, errno);
  }
  return {};
}

base::Result<void> Neighbours::send_all(const netlink::Link& link,
                                        const std::vector<Packet>& packets) {
  for (const Packet& packet : packets) {
    sockaddr_ll to = link_address(link, address_);
    to.sll_halen = packet.destination.size();
    std::ranges::copy(packet.destination, to.sll_addr);
    // A full queue is the same as a packet that is lost on the wire.
    if (sendto(socket_.get(), packet.bytes.data(), packet.bytes.size(), MSG_DONTWAIT,
               reinterpret_cast<const sockaddr*>(&to), sizeof to) < 0 &&
        errno != ENOBUFS && errno != EAGAIN) {
      return system_error("send on " + link.name, errno);
    }
  }
  return {};
}

std::optional<netlink::MacAddress> Neighbours::read_claim(const std::set<netlink::MacAddress>& own,
                                                          Clock::time_point deadline) {
  // The queue is read once more after the deadline, because this process may have been delayed.
  // The count limits that last reading during a flood.
  for (int late = 0; late < 1000; late += Clock::now() >= deadline ? 1 : 0) {
    std::array<uint8_t, 128> buffer{};
    sockaddr_ll from{};
    socklen_t from_size = sizeof from;
    const ssize_t size = recvfrom(socket_.get(), buffer.data(), buffer.size(), MSG_DONTWAIT,
                                  reinterpret_cast<sockaddr*>(&from), &from_size);
    if (size < 0) {
      if (!wait_readable(socket_.get(), deadline)) break;
      continue;
    }
    netlink::MacAddress sender{};
    std::copy_n(from.sll_addr, sender.size(), sender.begin());
    // Frames of a VLAN that this node has not configured arrive as PACKET_OTHERHOST.
    if (!own.contains(sender) && from.sll_pkttype != PACKET_OTHERHOST &&
        claims(std::span(buffer).first(static_cast<size_t>(size)), address_)) {
      return sender;
    }
  }
  return std::nullopt;
}

base::Result<std::optional<netlink::MacAddress>> Neighbours::ask(
    const netlink::Link& link, const Packet& question, const std::set<netlink::MacAddress>& own,
    std::chrono::milliseconds wait) {
  std::optional<netlink::MacAddress> owner;
  if (const base::Result<void> bound = listen_on(link); !bound) return bound.error();
  const Clock::time_point began = Clock::now();
  for (int count = 1; count <= kCollisionProbes && !owner; ++count) {
    if (const base::Result<void> sent = send_all(link, {question}); !sent) return sent.error();
    owner = read_claim(own, began + wait * count / kCollisionProbes);
  }
  return owner;
}

base::Result<std::optional<netlink::MacAddress>> Neighbours::find_other_owner(
    const netlink::Link& link, std::set<netlink::MacAddress> own, std::chrono::milliseconds wait) {
  if (!link.mac || !link.uses_arp || !link.carrier) return std::optional<netlink::MacAddress>();
  const netlink::MacAddress sender = *link.mac;
  own.insert(sender);
  return ask(link, collision_probe({address_, sender}), own, wait);
}

base::Result<bool> Neighbours::answers(const netlink::Link& link, const Station& asker,
                                       std::chrono::milliseconds wait) {
  const auto owner = ask(link, request_for(asker, address_), {asker.mac}, wait);
  if (!owner) return owner.error();
  return owner->has_value();
}

base::Result<void> Neighbours::repeat(const netlink::Link& link, const std::vector<Packet>& packets,
                                      const AnnouncementPlan& plan) {
  if (plan.count < 2) return {};
  base::Result<netlink::RouteEvents> events = netlink::RouteEvents::open();
  if (!events) return events.error();
  for (int sent = 1; sent < plan.count; ++sent) {
    // An announcement after a stop would draw the traffic away from the address's next owner.
    const auto stays = stays_until(*events, address_, link.index, Clock::now() + plan.interval);
    if (!stays) return stays.error();
    if (!*stays) break;
    if (base::Result<void> done = send_all(link, packets); !done) return done;
  }
  return {};
}

base::Result<void> Neighbours::announce(const netlink::Link& link, const AnnouncementPlan& plan) {
  if (plan.count == 0 || !link.uses_arp || !link.carrier) return {};
  if (!link.mac) {
    return {base::Errc::kUnsupported,
            base::cat("cannot announce the address: ", link.name, " is not an Ethernet interface")};
  }
  Station station{address_, *link.mac};
  station.router = address_.is_ipv6() &&
                   read_sysctl("net/ipv6/conf/" + link.name + "/forwarding").value_or("0") != "0";
  const std::vector<Packet> packets = announcement(station, plan.targets);
  if (base::Result<void> opened = open_socket(); !opened) return opened;
  if (base::Result<void> sent = send_all(link, packets); !sent) return sent;
  if (!plan.background || plan.count == 1) return repeat(link, packets, plan);

  const pid_t child = fork();
  if (child < 0) return system_error("start the background announcements", errno);
  if (child > 0) return record_announcer(plan.announcers_file, child);
  detach_from_caller(socket_.get());
  const base::Result<void> done = repeat(link, packets, plan);
  if (!done) base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
  _exit(done ? 0 : 1);
}

}  // namespace systole::native::ip
