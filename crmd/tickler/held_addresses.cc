#include "crmd/tickler/held_addresses.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>

#include "lib/base/log.h"
#include "lib/client/cib_client.h"
#include "lib/netlink/addresses.h"

namespace systole::tickler {
namespace {

/// Linux gives lo this index in every network namespace.
constexpr int kLoopbackLink = 1;
/// Many addresses that start together cause one query.
constexpr std::chrono::milliseconds kQueryDelay{50};
constexpr std::chrono::milliseconds kQueryRetryDelay{500};

bool is_usable(const netlink::InterfaceAddress& entry) {
  return (entry.flags & (IFA_F_TENTATIVE | IFA_F_DADFAILED)) == 0;
}

}  // namespace

base::Result<void> HeldAddresses::start() {
  constexpr std::array<unsigned, 2> kGroups = {RTNLGRP_IPV4_IFADDR, RTNLGRP_IPV6_IFADDR};
  auto events = netlink::Socket::subscribe(netlink::Protocol::kRoute, kGroups);
  if (!events) return events.error();
  auto watch = loop_.watch(events_.emplace(*std::move(events)).fd(), {.readable = true},
                           [this](daemon::Readiness) { read_events(); });
  if (!watch) return watch.error();
  watch_ = *std::move(watch);
  refresh_after({});
  return {};
}

void HeldAddresses::read_events() {
  if (!events_) return;
  // The guard renews a leased address again and again, which changes nothing here.
  const auto is_renewal = [&](const netlink::Reply& message) {
    const auto entry = netlink::parse_address(message);
    return message.type == RTM_NEWADDR && entry && is_usable(*entry) &&
           present_.contains({entry->address, entry->link});
  };
  const auto news = events_->read_notifications();
  if (news && !news->overrun && std::ranges::all_of(news->messages, is_renewal)) return;
  const auto before = present_;
  read_interfaces();
  const auto is_unknown = [&](const std::pair<netlink::IpAddress, int>& each) {
    return !before.contains(each) && !configured_.all.contains(each.first);
  };
  if (std::ranges::any_of(present_, is_unknown)) refresh_after(kQueryDelay);
  update();
}

void HeldAddresses::read_interfaces() {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  const auto entries = socket ? netlink::list_addresses(*socket, AF_UNSPEC) : socket.error();
  if (!entries) {
    base::log(base::LogLevel::kWarning, entries.error().message, ", ignoring");
    return refresh_after(kQueryRetryDelay);
  }
  present_.clear();
  for (const netlink::InterfaceAddress& entry : *entries) {
    if (is_usable(entry)) present_.emplace(entry.address, entry.link);
  }
}

base::Result<void> HeldAddresses::read_configuration() {
  const auto cib = client::open_cib({.client_name = "systole-tickler"});
  const auto head = cib ? (*cib)->call({.options = cib::CallOption::kNoChildren}) : cib.error();
  if (!head) return head.error();
  std::string version;
  for (const std::string_view name : {"admin_epoch", "epoch", "cib-last-written"})
    version += head->data ? base::cat(head->data->root().attribute_or(name, ""), " ") : "";
  if (!version.empty() && version == version_) return {};
  const auto configuration = (*cib)->query("configuration");
  if (!configuration) return configuration.error();
  configured_ = read_service_addresses(configuration->root());
  version_ = version;
  return {};
}

void HeldAddresses::refresh() {
  refresh_.cancel();
  if (const auto read = read_configuration(); !read) {
    base::log(base::LogLevel::kDebug, read.error().message, ", ignoring");
    refresh_after(kQueryRetryDelay);
  }
  read_interfaces();
  update();
}

void HeldAddresses::refresh_after(std::chrono::milliseconds delay) {
  if (!refresh_.pending()) refresh_ = loop_.call_after(delay, [this] { refresh(); });
}

void HeldAddresses::update() {
  std::map<Address, int> held;
  for (const auto& [address, link] : present_) {
    if (configured_.all.contains(address) &&
        (link != kLoopbackLink || configured_.on_loopback.contains(address)))
      held.emplace(Address(address.bytes()), link);
  }
  held_ = std::move(held);
  changed_();
}

}  // namespace systole::tickler
