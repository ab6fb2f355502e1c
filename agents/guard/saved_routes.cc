#include "agents/guard/saved_routes.h"

#include <linux/rtnetlink.h>
#include <sys/socket.h>
#include <algorithm>
#include <array>
#include <utility>

#include "lib/base/log.h"
#include "lib/model/word_record.h"
#include "lib/process/boot_clock.h"

namespace systole::witness {
namespace {

constexpr base::Milliseconds kRouteSaveInterval{2000};
/// A router's table would keep the guard from its renewals.
constexpr std::size_t kMostRoutes = 5000;

struct RouteWords {
  std::string bytes;  ///< of the kernel's message, separated by commas
  bool lacks_source = false;
};

constexpr std::string_view kRouteNote = "route-1";
constexpr auto kRouteFields = std::to_array<model::WordField<RouteWords>>({
    {.name = "bytes", .text = &RouteWords::bytes},
    {.name = "lacks-source", .flag = &RouteWords::lacks_source},
});

const netlink::InterfaceAddress* find_source(const std::vector<netlink::InterfaceAddress>& entries,
                                             const netlink::Route& route) {
  const auto found = std::ranges::find_if(
      entries, [&](const netlink::InterfaceAddress& each) { return each.address == route.source; });
  return found == entries.end() ? nullptr : &*found;
}

}  // namespace

SavedRoutes::SavedRoutes(netlink::Socket& socket, const std::vector<std::string>& notes)
    : socket_(socket) {
  for (const std::string& note : notes) {
    const auto words = model::read_words<RouteWords>(kRouteNote, kRouteFields, note);
    if (!words) continue;
    netlink::Reply reply{RTM_NEWROUTE, {}};
    for (const std::string_view byte : base::split(words->bytes, ","))
      reply.payload.push_back(static_cast<uint8_t>(base::parse_integer<int>(byte).value_or(0)));
    if (auto route = netlink::parse_route(reply, reply.header<rtmsg>().rtm_family))
      saved_.push_back({*std::move(route), words->lacks_source});
  }
}

void SavedRoutes::add_notes(std::vector<std::string>& notes) const {
  for (const Saved& each : saved_) {
    RouteWords words{"", each.lacks_source};
    for (const int byte : each.route.message.payload) words.bytes += base::cat(byte, ",");
    notes.push_back(model::write_words<RouteWords>(kRouteNote, kRouteFields, words));
  }
}

void SavedRoutes::follow(const std::vector<netlink::InterfaceAddress>& present,
                         const std::vector<netlink::IpAddress>& expired) {
  const auto has_expired = [&](const Saved& each) {
    return std::ranges::count(expired, each.route.source) > 0;
  };
  std::erase_if(saved_, [&](const Saved& each) {
    return find_source(present, each.route) == nullptr && !has_expired(each);
  });
  for (Saved& each : saved_) {
    const bool is_expired = has_expired(each);
    if (!is_expired && !each.lacks_source) continue;
    netlink::Route route = each.route;
    if (is_expired) route.source.reset();
    // This is repeated during a hold, because the interface may be down at first.
    const auto done = netlink::add_route(
        socket_, route, is_expired ? netlink::OnConflict::kFail : netlink::OnConflict::kReplace);
    if (!done && !is_expired) base::log(base::LogLevel::kWarning, done.error().message);
    each.lacks_source = is_expired;
  }
  if (expired.empty() && process::time_since_boot() >= next_save_) save(present);
}

void SavedRoutes::save(const std::vector<netlink::InterfaceAddress>& present) {
  if (present.empty()) return;
  next_save_ = process::time_since_boot() + kRouteSaveInterval;
  auto socket = netlink::Socket::open(netlink::Protocol::kRoute);
  if (!socket) return;
  socket->limit_replies(kMostRoutes);
  std::vector<Saved> found;
  for (const int family : {AF_INET, AF_INET6}) {
    const auto has_family = [&](const auto& entry) { return entry.address.family() == family; };
    if (std::ranges::none_of(present, has_family)) continue;
    auto routes = netlink::list_routes(*socket, static_cast<uint8_t>(family));
    if (!routes) {
      if (!std::exchange(has_failed_, true)) {
        base::log(base::LogLevel::kWarning,
                  "cannot list the routes, so a hold would lose those of ",
                  "the services' addresses: ", routes.error().message);
      }
      return;
    }
    for (netlink::Route& route : *routes) {
      const netlink::InterfaceAddress* source = find_source(present, route);
      if (source == nullptr) continue;
      // The first address of a network brings that network's route back by itself.
      if (route.protocol != RTPROT_KERNEL || (source->flags & IFA_F_SECONDARY) != 0)
        found.push_back({std::move(route)});
    }
  }
  has_failed_ = false;
  // An address that has expired during the listing has taken its routes along.
  const auto is_gone = [&](const netlink::InterfaceAddress& entry) {
    return netlink::find_address(socket_, entry.address).value_or({}).empty();
  };
  if (found.size() < saved_.size() && std::ranges::any_of(present, is_gone)) return;
  std::stable_partition(found.begin(), found.end(),
                        [](const Saved& each) { return each.route.attached_link() != 0; });
  saved_ = std::move(found);
}

}  // namespace systole::witness
