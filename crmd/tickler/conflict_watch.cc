#include "crmd/tickler/conflict_watch.h"

#include <algorithm>

#include "agents/native/ip/neighbours.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/client/attribute_client.h"
#include "lib/model/address_conflict.h"
#include "lib/netlink/route_events.h"

namespace systole::tickler {
namespace {

/// DEFEND_INTERVAL of RFC 5227.
constexpr std::chrono::seconds kProbeInterval{10};
/// A proxy has answered both of its probes by then.
constexpr std::chrono::milliseconds kPublicationDelay{500};

ConflictWatch::Places choose_controls(const ServiceAddresses& configured,
                                      const ConflictWatch::Places& watched,
                                      const ConflictWatch::Places& present) {
  ConflictWatch::Places controls;
  for (const auto& place : watched) {
    const auto own = std::ranges::find_if(present, [&](const auto& each) {
      return each.second == place.second && each.first.family() == place.first.family() &&
             !configured.every.contains(each.first);
    });
    if (own != present.end()) controls.insert(*own);
  }
  return controls;
}

}  // namespace

ConflictWatch::ConflictWatch(daemon::EventLoop& loop, Warn warn)
    : loop_(loop),
      warn_(std::move(warn)),
      ipv4_(loop, false, [this](const ClaimTap::Claim& claim) { on_claim(claim); }),
      ipv6_(loop, true, [this](const ClaimTap::Claim& claim) { on_claim(claim); }) {}

void ConflictWatch::follow(const ServiceAddresses& configured, const Places& present) {
  resources_ = configured.defended;
  Places watched = present;
  std::erase_if(watched, [&](const auto& each) { return !resources_.contains(each.first); });
  Places controls = choose_controls(configured, watched, present);
  if (watched == watched_ && controls == controls_) return;
  for (const auto& place : watched_) {
    if (!watched.contains(place)) conflicts_.forget(Address(place.first.bytes()));
  }
  watched_ = std::move(watched);
  controls_ = std::move(controls);
  links_.clear();
  std::set<netlink::IpAddress> addresses;
  for (const Places* places : {&watched_, &controls_}) {
    for (const auto& [address, link] : *places) addresses.insert(address);
  }
  for (ClaimTap* tap : {&ipv4_, &ipv6_}) {
    if (const auto followed = tap->follow(addresses); !followed) warn_(followed.error().message);
  }
  if (!published_.value_or("").empty()) publish_soon();
  if (!round_.pending()) round_ = loop_.call_after(kProbeInterval, [this] { begin_round(); });
}

void ConflictWatch::read_links() {
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  auto links = socket ? netlink::list_links(*socket) : socket.error();
  if (!links) return warn_(links.error().message);
  links_ = *std::move(links);
}

void ConflictWatch::begin_round() {
  round_.cancel();
  conflicts_.begin_round();
  read_links();
  for (const Places* places : {&controls_, &watched_}) {
    for (const auto& [address, index] : *places) {
      const auto link = std::ranges::find(links_, index, &netlink::Link::index);
      if (link != links_.end() && link->uses_arp && link->carrier)
        (address.is_ipv6() ? ipv6_ : ipv4_).probe(address, *link);
    }
  }
  // A conflict is published in each round, because a controller that restarts loses the attribute.
  const bool is_settled = published_ == "" && conflicts_.all().empty();
  if (!is_settled) publish_soon();
  if (!is_settled || !watched_.empty())
    round_ = loop_.call_after(kProbeInterval, [this] { begin_round(); });
}

void ConflictWatch::on_claim(const ClaimTap::Claim& claim) {
  if (links_.empty()) read_links();
  const auto link = std::ranges::find(links_, claim.link, &netlink::Link::index);
  // Linux answers for an address on each of its interfaces.
  if (link == links_.end() ||
      std::ranges::any_of(links_, [&](const auto& each) { return each.mac == claim.sender; }))
    return;
  const std::string machine = native::ip::mac_text(claim.sender);
  if (controls_.contains({claim.address, claim.link})) return conflicts_.note_proxy(machine);
  if (!watched_.contains({claim.address, claim.link}) ||
      !conflicts_.note_claim(Address(claim.address.bytes()), machine))
    return;
  publish_soon();
  // After a stop, an announcement would draw the clients away from the address's next holder.
  const auto holders = netlink::links_holding(claim.address);
  if (!holders || std::ranges::count(*holders, claim.link) == 0) return;
  const auto announced =
      native::ip::Neighbours(claim.address).announce(*link, {.count = 1, .background = false});
  if (!announced) warn_(announced.error().message);
}

void ConflictWatch::publish_soon() {
  if (publication_.pending()) return;
  publication_ = loop_.call_after(kPublicationDelay, [this] {
    publication_.cancel();
    if (const auto done = publish(); !done)
      base::log(base::LogLevel::kDebug, done.error().message, ", ignoring");
  });
}

base::Result<void> ConflictWatch::publish() {
  const std::map<Address, std::string> machines = conflicts_.all();
  std::vector<model::AddressConflict> conflicts;
  for (const auto& [address, resource] : resources_) {
    if (const auto found = machines.find(Address(address.bytes())); found != machines.end())
      conflicts.push_back({resource, address.text(), found->second});
  }
  const std::string value = model::address_conflicts_value(conflicts);
  const std::string name(model::kAddressConflictsAttribute);
  const auto attributes = client::AttributeClient::connect("systole-tickler");
  if (!attributes) return attributes.error();
  const auto found = (*attributes)->query(name, "localhost");
  if (!found && found.error().code != base::Errc::kNotFound) return found.error();
  const std::string before = found && !found->empty() ? found->front().value.value_or("") : "";
  if (value != before) {
    auto updated =
        (*attributes)
            ->update({.name = name, .value = value.empty() ? std::nullopt : std::optional(value)});
    if (!updated) return updated;
    for (const model::AddressConflict& each : conflicts) {
      base::log(base::LogLevel::kWarning, "Another machine uses the address ", each.address,
                "; its MAC address is ", each.machine);
    }
  }
  published_ = value;
  return {};
}

}  // namespace systole::tickler
