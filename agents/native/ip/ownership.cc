#include "agents/native/ip/ownership.h"

#include <linux/rtnetlink.h>

#include <algorithm>
#include <optional>

namespace systole::native::ip {
namespace {

using netlink::InterfaceAddress;

bool is_hiding_name(std::string_view name) {
  return name == "lo" || name == "tunl0" || name == "ip6tnl0";
}

bool is_elsewhere(const Survey& survey, int link) {
  return !survey.identity.nic.empty() && link != survey.nic;
}

bool has_other_prefix(const Survey& survey, const InterfaceAddress& entry) {
  return survey.identity.prefix_length.value_or(entry.prefix_length) != entry.prefix_length;
}

std::optional<Owner> evident_owner(const Survey& survey, const InterfaceAddress& entry,
                                   const netlink::Link& link) {
  const Identity& identity = survey.identity;
  const bool on_vmac = link.name == vmac_interface(identity.address);
  const bool elsewhere = is_elsewhere(survey, on_vmac ? link.parent : link.index);
  if (const Claim* claim = survey.claim_for(entry)) {
    if (claim->resource == survey.resource) {
      return elsewhere && !on_vmac ? Owner::kMisplaced : Owner::kResource;
    }
    // A claim that fits this resource's parameters is its own, from before it was renamed.
    const bool fits_link = identity.nic.empty() ? !claim->names_interface : !elsewhere;
    const int wanted = identity.prefix_length.value_or(0);
    const bool fits_prefix = wanted == claim->configured_length || wanted == entry.prefix_length;
    return fits_link && fits_prefix ? Owner::kResource : Owner::kOther;
  }
  if (on_vmac) return Owner::kResource;
  if (hides_addresses(link) && link.index != survey.nic) return Owner::kOther;
  // A link-local address on another interface is a different one. So is the director's address
  // next to the hidden copy of a real server.
  if (elsewhere && (netlink::is_link_local(identity.address) || is_hiding_name(identity.nic))) {
    return Owner::kOther;
  }
  return std::nullopt;
}

/// Whether `other` came to the entry's link and network after the entry.
bool is_follower(const Survey& survey, const InterfaceAddress& other,
                 const InterfaceAddress& entry) {
  if (!entry.address.is_ipv6()) return other.is_secondary();
  if (other.created != entry.created) return other.created > entry.created;
  // The kernel lists the newest IPv6 address first.
  const auto position = [&](const InterfaceAddress& wanted) {
    return std::ranges::find_if(survey.addresses, [&](const InterfaceAddress& each) {
      return each.link == wanted.link && each.address == wanted.address;
    });
  };
  return position(other) < position(entry);
}

/// Whether the node is in the entry's network on `link` through another address. On the entry's own
/// link, a later address does not count: it may be a resource's, next to the node's own.
bool has_companion(const Survey& survey, const InterfaceAddress& entry, int link) {
  if (link == entry.link && entry.is_secondary()) return true;
  return std::ranges::any_of(survey.addresses, [&](const InterfaceAddress& other) {
    if (other.link != link || other.address == entry.address || !other.reaches(entry.address)) {
      return false;
    }
    // A resource's address can leave. It shows only that the entry was not the first.
    if (survey.is_added(other)) return other.created < entry.created;
    return link != entry.link || !is_follower(survey, other, entry);
  });
}

/// Whether a start with these parameters can add the entry as the first address of its network.
bool fits_parameters(const Survey& survey, const InterfaceAddress& entry) {
  if (entry.prefix_length == entry.address.bits()) return true;
  if (has_other_prefix(survey, entry) || is_elsewhere(survey, entry.link)) return false;
  if (survey.identity.prefix_length && survey.nic != 0) return true;
  // Such an address has a static route because it brings none of its own.
  if ((entry.flags & IFA_F_NOPREFIXROUTE) != 0 && !survey.noprefixroute) return false;
  return std::ranges::any_of(survey.routes, [&](const netlink::Route& route) {
    return route.table == RT_TABLE_MAIN && route.attached_link() == entry.link &&
           route.contains(entry.address) &&
           (route.protocol == RTPROT_BOOT || route.protocol == RTPROT_STATIC);
  });
}

bool depends_on(const Survey& survey, const netlink::NextHop& hop, const InterfaceAddress& entry) {
  if (hop.link != entry.link) return false;
  const bool reaches_gateway = hop.gateway && entry.reaches(*hop.gateway);
  if (!reaches_gateway && netlink::is_link_local(entry.address)) return false;
  return std::ranges::none_of(survey.addresses, [&](const InterfaceAddress& other) {
    const bool is_entry =
        other.address == entry.address && other.prefix_length == entry.prefix_length;
    if (is_entry || other.link != entry.link || survey.is_added(other)) return false;
    return reaches_gateway ? other.reaches(*hop.gateway) : !netlink::is_link_local(other.address);
  });
}

bool carries_default_route(const Survey& survey, const InterfaceAddress& entry) {
  return std::ranges::any_of(survey.routes, [&](const netlink::Route& route) {
    return route.prefix_length == 0 && route.table == RT_TABLE_MAIN &&
           std::ranges::any_of(route.hops,
                               [&](const auto& hop) { return depends_on(survey, hop, entry); });
  });
}

bool is_nodes_own(const Survey& survey, const InterfaceAddress& entry) {
  if (survey.used_by_corosync) return true;
  if (has_companion(survey, entry, entry.link)) return false;
  // An address from DHCP or a router advertisement has a lifetime.
  if ((entry.flags & IFA_F_PERMANENT) == 0) return true;
  if (!survey.started_without_claim && carries_default_route(survey, entry)) return true;
  return !fits_parameters(survey, entry);
}

}  // namespace

const Claim* Survey::claim_for(const InterfaceAddress& entry) const {
  const auto found = std::ranges::find_if(claims, [&](const Claim& claim) {
    // If the resource's address was removed and added again, its stop must still remove it.
    return claim.resource == resource ? claim.has_place_of(entry) : claim.is_for(entry);
  });
  return found == claims.end() ? nullptr : &*found;
}

bool Survey::is_added(const InterfaceAddress& entry) const {
  const Claim* claim = claim_for(entry);
  return claim != nullptr && !claim->is_adopted;
}

bool hides_addresses(const netlink::Link& link) {
  return link.loopback || is_hiding_name(link.name);
}

bool needs_evidence(const Survey& survey, const InterfaceAddress& entry,
                    const netlink::Link& link) {
  return !evident_owner(survey, entry, link);
}

Owner owner_of(const Survey& survey, const InterfaceAddress& entry, const netlink::Link& link) {
  if (const std::optional<Owner> owner = evident_owner(survey, entry, link)) return *owner;
  if (is_nodes_own(survey, entry)) return Owner::kNode;
  if (!is_elsewhere(survey, entry.link)) return Owner::kResource;
  // Two networks have the same range if the node has an address of its own in each.
  const bool separate =
      has_companion(survey, entry, entry.link) && has_companion(survey, entry, survey.nic);
  return separate ? Owner::kOther : Owner::kMisplaced;
}

}  // namespace systole::native::ip
