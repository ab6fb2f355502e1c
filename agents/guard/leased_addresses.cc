#include "agents/guard/leased_addresses.h"

#include <linux/if_addr.h>
#include <sys/socket.h>
#include <algorithm>
#include <array>

#include "agents/native/ip/neighbours.h"
#include "lib/base/log.h"
#include "lib/model/witness_times.h"
#include "lib/model/word_record.h"
#include "lib/netlink/links.h"
#include "lib/process/boot_clock.h"

namespace systole::witness {
namespace {

using base::Milliseconds;
using native::ip::Claim;
using netlink::InterfaceAddress;

/// With less time left, an address is renewed even while an agent holds the lock.
constexpr Milliseconds kUrgentRenewal{1000};
/// Each renewal wakes all programs that watch addresses. It must add this part to the time left.
constexpr int kLeastGainDivisor = 5;
/// Linux removes an address up to 20 ms early.
constexpr Milliseconds kEarlyExpiry{100};
constexpr int kAnnouncements = 8;

struct AddressWords {
  std::string ip;
  std::optional<std::int64_t> prefix;
  std::optional<std::int64_t> link;
  std::optional<std::int64_t> flags;
  std::string label;
  std::string broadcast;
  std::optional<std::int64_t> preferred;
  std::optional<std::int64_t> expires;
};

constexpr std::string_view kAddressNote = "address-1";
constexpr auto kAddressFields = std::to_array<model::WordField<AddressWords>>({
    {.name = "ip", .text = &AddressWords::ip},
    {.name = "prefix", .number = &AddressWords::prefix},
    {.name = "link", .number = &AddressWords::link},
    {.name = "flags", .number = &AddressWords::flags},
    {.name = "label", .text = &AddressWords::label},
    {.name = "broadcast", .text = &AddressWords::broadcast},
    {.name = "preferred", .number = &AddressWords::preferred},
    {.name = "expires", .number = &AddressWords::expires},
});

/// The entry as the guard writes it back.
InterfaceAddress for_renewal(InterfaceAddress entry, const std::vector<InterfaceAddress>& present) {
  entry.flags &= IFA_F_NODAD | IFA_F_NOPREFIXROUTE;
  if (entry.preferred_seconds != 0 || entry.valid_seconds == 0)
    entry.preferred_seconds = netlink::kForever;
  // Linux would give the lifetime to the route that this address shares with the node's own.
  const auto shares_route = [&](const InterfaceAddress& other) {
    return other.link == entry.link && other.address != entry.address && other.address.is_ipv6() &&
           std::chrono::seconds(other.valid_seconds) > model::kLongestTerm &&
           other.prefix_length == entry.prefix_length && other.reaches(entry.address);
  };
  if (entry.address.is_ipv6() && std::ranges::any_of(present, shares_route))
    entry.flags |= IFA_F_NOPREFIXROUTE;
  return entry;
}

/// Zero if the kernel does not have the address.
std::uint32_t creation_of(netlink::Socket& socket, const InterfaceAddress& entry) {
  for (const InterfaceAddress& found : netlink::find_address(socket, entry.address).value_or({})) {
    if (found.link == entry.link && found.prefix_length == entry.prefix_length)
      return found.created;
  }
  return 0;
}

bool has_worked(const base::Result<void>& done) {
  if (!done) base::log(base::LogLevel::kWarning, done.error().message);
  return done.ok();
}

}  // namespace

LeasedAddresses::LeasedAddresses(netlink::Socket& socket, std::string state_directory,
                                 const std::vector<std::string>& notes)
    : socket_(socket), state_directory_(std::move(state_directory)), routes_(socket, notes) {
  for (const std::string& note : notes) {
    const AddressWords words = model::read_words<AddressWords>(kAddressNote, kAddressFields, note)
                                   .value_or(AddressWords());
    const auto address = netlink::IpAddress::parse(words.ip);
    if (!address) continue;
    leased_.push_back(
        {{.address = *address,
          .prefix_length = static_cast<int>(words.prefix.value_or(0)),
          .link = static_cast<int>(words.link.value_or(0)),
          .flags = static_cast<std::uint32_t>(words.flags.value_or(0)),
          .label = words.label,
          .broadcast = netlink::IpAddress::parse(words.broadcast),
          .preferred_seconds = static_cast<std::uint32_t>(words.preferred.value_or(0))},
         Milliseconds(words.expires.value_or(0))});
  }
}

void LeasedAddresses::add_notes(std::vector<std::string>& notes) const {
  for (const Leased& leased : leased_) {
    const InterfaceAddress& entry = leased.entry;
    notes.push_back(model::write_words<AddressWords>(
        kAddressNote, kAddressFields,
        {entry.address.text(), entry.prefix_length, entry.link, entry.flags, entry.label,
         entry.broadcast ? entry.broadcast->text() : "", entry.preferred_seconds,
         leased.expires.count()}));
  }
  routes_.add_notes(notes);
}

std::vector<int> LeasedAddresses::links() const {
  std::vector<int> links;
  links.reserve(leased_.size());
  for (const Leased& leased : leased_) links.push_back(leased.entry.link);
  return links;
}

bool LeasedAddresses::follow(const Board& board) {
  const auto lock = native::ip::lock_claims(state_directory_, Milliseconds());
  const auto read = native::ip::read_claims(state_directory_);
  if (read) claims_ = *read;
  std::erase_if(leased_, [&](const Leased& leased) {
    return std::ranges::none_of(
        claims_, [&](const Claim& claim) { return claim.has_place_of(leased.entry); });
  });
  if (claims_.empty()) {
    follow_routes({});
    return false;
  }
  const auto present = netlink::list_addresses(socket_, AF_UNSPEC);
  if (!present) return false;
  follow_routes(*present);
  bool has_restored = false;
  for (Claim& claim : claims_) has_restored |= follow_claim(board, claim, *present, lock && read);
  if (has_restored) {
    has_worked(native::ip::write_claims(state_directory_, claims_));
    if (const auto restored = netlink::list_addresses(socket_, AF_UNSPEC)) follow_routes(*restored);
  }
  if (board.has_lease(process::time_since_boot())) announce();
  return has_restored;
}

void LeasedAddresses::follow_routes(const Entries& present) {
  Entries kept;
  std::vector<netlink::IpAddress> expired;
  for (const Leased& leased : leased_) {
    const auto found = std::ranges::find(present, leased.entry.address, &InterfaceAddress::address);
    if (found != present.end()) kept.push_back(*found);
    if (found == present.end()) expired.push_back(leased.entry.address);
  }
  routes_.follow(kept, expired);
}

bool LeasedAddresses::follow_claim(const Board& board, Claim& claim, const Entries& present,
                                   bool is_locked) {
  const auto found = std::ranges::find_if(
      present, [&](const InterfaceAddress& entry) { return claim.has_place_of(entry); });
  auto leased = std::ranges::find_if(
      leased_, [&](const Leased& each) { return claim.has_place_of(each.entry); });
  const bool needs_lease = board.needs_lease(claim.resource);
  const bool is_permanent = found != present.end() && found->valid_seconds == netlink::kForever;
  if (leased == leased_.end()) {
    if (found == present.end() || !claim.is_for(*found)) return false;
    if (!needs_lease && std::chrono::seconds(found->valid_seconds) > model::kLongestTerm)
      return false;
    leased = leased_.insert(leased, {for_renewal(*found, present)});
  }
  const Milliseconds now = process::time_since_boot();
  const std::uint32_t lifetime = needs_lease ? board.lifetime(now) : netlink::kForever;
  if (found == present.end()) {
    // An address that somebody has removed is the agent's business.
    const bool has_expired = now + kEarlyExpiry >= leased->expires;
    if (has_expired && (lifetime == 0 || !is_locked)) return false;
    if (has_expired && restore(*leased, claim, lifetime)) return true;
    leased_.erase(leased);
  } else if (is_permanent && !needs_lease) {
    leased_.erase(leased);
  } else if (needs_lease && board.report.is_held && !is_permanent) {
    // The kernel's own timer can be a second late, which is more than a short margin.
    if (has_worked(netlink::remove_address(socket_, leased->entry))) leased->expires = now;
  } else {
    // The agent may have stopped the address and started it with other parameters.
    if (leased->entry.created != found->created || is_permanent)
      *leased = {for_renewal(*found, present)};
    // A lower tolerance shortens the lease.
    const bool outlives_lease =
        needs_lease &&
        leased->expires > std::max(board.lease_end, now + std::chrono::seconds(1)) + kEarlyExpiry;
    if (outlives_lease) leased->expires = {};
    renew(*leased, is_permanent || outlives_lease ? std::max(lifetime, 1U) : lifetime, is_locked);
  }
  return false;
}

void LeasedAddresses::renew(Leased& leased, std::uint32_t lifetime, bool is_locked) {
  const Milliseconds now = process::time_since_boot();
  const Milliseconds expires = now + std::chrono::seconds(lifetime);
  const Milliseconds left = leased.expires - now;
  if (lifetime == 0 || expires < leased.expires + left / kLeastGainDivisor) return;
  if (!is_locked && left > kUrgentRenewal) return;
  leased.entry.valid_seconds = lifetime;
  if (!has_worked(netlink::replace_address(socket_, leased.entry))) return;
  leased.expires = expires;
  if (!is_locked && creation_of(socket_, leased.entry) > leased.entry.created) {
    has_worked(netlink::remove_address(socket_, leased.entry));
  }
}

bool LeasedAddresses::restore(Leased& leased, Claim& claim, std::uint32_t lifetime) {
  leased.entry.valid_seconds = lifetime;
  if (!has_worked(netlink::add_address(socket_, leased.entry))) return false;
  leased.expires = process::time_since_boot() + std::chrono::seconds(lifetime);
  leased.announcements = kAnnouncements;
  claim.created = leased.entry.created = creation_of(socket_, leased.entry);
  base::log(base::LogLevel::kNotice, "Restored the address ", claim.address.text());
  return true;
}

void LeasedAddresses::announce_again() {
  for (Leased& leased : leased_) leased.announcements = std::max(leased.announcements, 1);
}

void LeasedAddresses::announce() {
  // Closing a packet socket takes 10 ms or more, and many addresses must not delay the renewals.
  const Milliseconds deadline = process::time_since_boot() + Milliseconds(100);
  std::ranges::stable_sort(leased_, std::greater(), &Leased::announcements);
  for (Leased& leased : leased_) {
    if (leased.announcements == 0 || process::time_since_boot() > deadline) return;
    --leased.announcements;
    if (const auto link = netlink::find_link(socket_, leased.entry.link)) {
      has_worked(native::ip::Neighbours(leased.entry.address)
                     .announce(*link, {.count = 1, .background = false}));
    }
  }
}

}  // namespace systole::witness
