#include "agents/native/ip/holdings.h"

#include <unistd.h>

#include <algorithm>

#include "agents/native/ip/corosync_socket.h"
#include "agents/native/network/service_address.h"
#include "lib/base/log.h"

namespace systole::native::ip {
namespace {

using base::Result;

bool is_resources_claim(const Claim& claim, const Call& call, const Identity& identity) {
  return claim.resource == call.instance() && claim.address == identity.address;
}

Result<Survey> begin_survey(const Call& call, netlink::Socket& socket, const Identity& identity) {
  Survey survey{.identity = identity,
                .resource = std::string(call.instance()),
                .noprefixroute = call.flag("noprefixroute")};
  // A start claims before it adds, so in this order an address never lacks its claim.
  auto addresses = netlink::list_addresses(socket, identity.address.family());
  if (!addresses) return addresses.error();
  survey.addresses = *std::move(addresses);
  Result<Claims> claims = read_claims(call.state_directory());
  if (!claims) return claims.error();
  survey.claims = *std::move(claims);
  const auto nic = netlink::find_link(socket, identity.nic);
  if (!nic && nic.error().code != base::Errc::kNotFound) return nic.error();
  if (nic) survey.nic = nic->index;
  return survey;
}

Result<void> add_evidence(const Call& call, netlink::Socket& socket, Survey& survey) {
  auto routes = netlink::list_routes(socket, survey.identity.address.family());
  if (!routes) return routes.error();
  survey.routes = *std::move(routes);
  survey.used_by_corosync = corosync_uses(survey.identity.address);
  // The list of announcers exists from a start to the next stop.
  survey.started_without_claim = access(call.state_file("ip").c_str(), F_OK) == 0 &&
                                 std::ranges::none_of(survey.claims, [&](const Claim& claim) {
                                   return is_resources_claim(claim, call, survey.identity);
                                 });
  return {};
}

/// The claims must be locked.
Result<void> claim_entry(const Call& call, const Identity& identity,
                         const netlink::InterfaceAddress& entry, bool is_adopted) {
  Result<Claims> claims = read_claims(call.state_directory());
  if (!claims) return claims.error();
  std::erase_if(*claims, [&](const Claim& claim) { return claim.has_place_of(entry); });
  claims->push_back({entry.address, entry.prefix_length, entry.link, !identity.nic.empty(),
                     identity.prefix_length.value_or(0), std::string(call.instance()), is_adopted,
                     entry.created});
  return write_claims(call.state_directory(), *claims);
}

/// The claims must be locked.
Result<void> drop_claims(const Call& call, const Identity& identity, const Holdings& holdings) {
  Result<Claims> claims = read_claims(call.state_directory());
  if (!claims) return claims.error();
  const size_t dropped = std::erase_if(*claims, [&](const Claim& claim) {
    return is_resources_claim(claim, call, identity) ||
           std::ranges::any_of(holdings.own,
                               [&](const Holding& each) { return claim.has_place_of(each.entry); });
  });
  return dropped == 0 ? Result<void>() : write_claims(call.state_directory(), *claims);
}

}  // namespace

Result<Holdings> find_holdings(const Call& call, netlink::Socket& socket,
                               const Identity& identity) {
  Result<Survey> survey = begin_survey(call, socket, identity);
  if (!survey) return survey.error();
  std::vector<Holding> found;
  bool undecided = false;
  for (const netlink::InterfaceAddress& entry : survey->addresses) {
    if (entry.address != identity.address) continue;
    const auto link = netlink::find_link(socket, entry.link);
    if (!link && link.error().code == base::Errc::kNotFound) continue;
    if (!link) return link.error();
    found.push_back({entry, *link});
    undecided |= needs_evidence(*survey, entry, *link);
  }
  if (undecided) {
    if (const Result<void> added = add_evidence(call, socket, *survey); !added)
      return added.error();
  }
  Holdings holdings;
  holdings.is_started = std::ranges::any_of(survey->claims, [&](const Claim& claim) {
    return is_resources_claim(claim, call, identity);
  });
  for (Holding& holding : found) {
    holding.owner = owner_of(*survey, holding.entry, holding.link);
    const Claim* claim = survey->claim_for(holding.entry);
    holding.is_claimed = claim != nullptr && is_resources_claim(*claim, call, identity) &&
                         claim->created == holding.entry.created;
    holding.is_added = survey->is_added(holding.entry);
    const bool own = holding.owner == Owner::kResource || holding.owner == Owner::kMisplaced;
    (own ? holdings.own : holdings.foreign).push_back(holding);
  }
  std::ranges::stable_sort(holdings.own, {}, &Holding::owner);
  return holdings;
}

Result<void> adopt(const Call& call, const Identity& identity, const Holdings& holdings) {
  for (const Holding& holding : holdings.own) {
    if (holding.is_claimed || holding.owner != Owner::kResource) continue;
    const auto lock = lock_claims(call.state_directory());
    if (!lock) return lock.error();
    Result<void> claimed = claim_entry(call, identity, holding.entry, !holding.is_added);
    if (!claimed) return claimed;
  }
  return {};
}

Result<void> add_holding(const Call& call, netlink::Socket& socket, const Identity& identity,
                         netlink::InterfaceAddress entry,
                         const std::function<uint32_t()>& lifetime) {
  const auto lock = lock_claims(call.state_directory());
  if (!lock) return lock.error();
  if (Result<void> claimed = claim_entry(call, identity, entry, false); !claimed) return claimed;
  entry.valid_seconds = lifetime();
  if (entry.valid_seconds == 0) return {base::Errc::kUnsafe, "the node has no lease"};
  Result<void> added = netlink::add_address(socket, entry);
  if (!added && added.error().code == base::Errc::kExists) return {};
  return added;
}

Result<void> remove_holdings(const Call& call, netlink::Socket& socket, const Identity& identity,
                             const Holdings& holdings) {
  // Without the lock, another start could add a secondary address that goes with this one.
  const auto lock = lock_claims(call.state_directory());
  for (const Holding& holding : holdings.own) {
    if (Result<void> removed = remove_only(socket, holding.entry); !removed) return removed;
  }
  // A claim that remains is no reason to fence the node.
  const Result<void> dropped = lock ? drop_claims(call, identity, holdings) : lock.error();
  if (!dropped) base::log(base::LogLevel::kWarning, dropped.error().message, ", ignoring");
  return {};
}

}  // namespace systole::native::ip
