#include "lib/cluster/statistics.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <string_view>

#include "lib/base/strings.h"
#include "lib/cluster/cmap.h"
#include "lib/cluster/corosync_error.h"

namespace systole::cluster {
namespace {

using std::chrono::milliseconds;

// cmap_keys(7) of Corosync 3.1 does not list the first of these keys, but the map has it.
constexpr const char* kTokenAgeKey = "stats.srp.time_since_token_last_received";
constexpr const char* kTokenLostKey = "stats.srp.operational_token_lost";
constexpr const char* kPauseKey = "stats.schedmiss.0.delay";
constexpr const char* kRetransmissionsKey = "stats.srp.mcast_retx";
constexpr const char* kRingsKey = "stats.srp.operational_entered";
constexpr std::string_view kLinksPrefix = "stats.knet.node";

template <typename T>
std::uint64_t statistic_as(const void* data, std::size_t size) {
  T value{};
  if (data != nullptr && size >= sizeof(T)) std::memcpy(&value, data, sizeof(T));
  return static_cast<std::uint64_t>(std::max(value, T{}));
}

/// Zero for a type that the statistics in use do not have.
std::uint64_t statistic_value(cmap_value_types_t type, const void* data, std::size_t size) {
  if (type == CMAP_VALUETYPE_UINT8) return statistic_as<std::uint8_t>(data, size);
  if (type == CMAP_VALUETYPE_UINT32) return statistic_as<std::uint32_t>(data, size);
  if (type == CMAP_VALUETYPE_UINT64) return statistic_as<std::uint64_t>(data, size);
  return type == CMAP_VALUETYPE_FLOAT ? statistic_as<float>(data, size) : 0;
}

Result<std::uint64_t> read_statistic(cmap_handle_t handle, const std::string& key) {
  std::uint64_t buffer = 0;
  std::size_t size = sizeof(buffer);
  cmap_value_types_t type{};
  const cs_error_t code = cmap_get(handle, key.c_str(), &buffer, &size, &type);
  if (code != CS_OK) return corosync_error(base::cat("cannot read ", key), code);
  return statistic_value(type, &buffer, size);
}

std::string link_key(std::pair<std::uint32_t, std::uint32_t> link, std::string_view name) {
  return base::cat(kLinksPrefix, link.first, ".link", link.second, ".", name);
}

/// "stats.knet.node2.link1.connected" is link 1 to node 2.
std::optional<std::pair<std::uint32_t, std::uint32_t>> link_of_key(std::string_view key) {
  const std::vector<std::string_view> parts = base::split(key, ".");
  if (parts.size() != 5 || parts[4] != "connected" || !parts[3].starts_with("link")) return {};
  const auto node = base::parse_integer<std::uint32_t>(parts[2].substr(4));
  const auto link = base::parse_integer<std::uint32_t>(parts[3].substr(4));
  if (!node || !link) return {};
  return std::pair(*node, *link);
}

Result<milliseconds> read_timeout(const Cmap& cmap, const std::string& key) {
  const auto value = cmap.number(key);
  if (!value) return value.error();
  return milliseconds(value->value_or(0));
}

Result<void> read_timeouts(const Cmap& cmap, RingFacts& ring) {
  const std::array fields = {std::pair("token", &ring.token),
                             std::pair("consensus", &ring.consensus),
                             std::pair("hold", &ring.hold)};
  for (const auto& [name, field] : fields) {
    const auto value = read_timeout(cmap, base::cat("runtime.config.totem.", name));
    if (!value) return value.error();
    *field = *value;
  }
  const auto keys = cmap.keys("runtime.config.totem.interface.");
  if (!keys) return keys.error();
  for (const std::string& key : *keys) {
    if (!key.ends_with(".knet_ping_timeout")) continue;
    const auto value = read_timeout(cmap, key);
    if (!value) return value.error();
    if (ring.ping_timeout.count() == 0 || *value < ring.ping_timeout) ring.ping_timeout = *value;
  }
  return {};
}

}  // namespace

milliseconds token_age(std::uint64_t reported) {
  // Corosync subtracts two unsigned times, so an absurd age must not overflow here.
  return milliseconds(std::min<std::uint64_t>(reported & UINT32_MAX, INT32_MAX));
}

Result<std::unique_ptr<Statistics>> Statistics::open() {
  std::unique_ptr<Statistics> statistics(new Statistics());
  for (cmap_handle_t* handle : {&statistics->urgent_, &statistics->queued_}) {
    cmap_handle_t opened = 0;
    const cs_error_t code = cmap_initialize_map(&opened, CMAP_MAP_STATS);
    if (code != CS_OK) return corosync_error("cannot read Corosync's statistics", code);
    *handle = opened;
  }
  Result<void> done = statistics->track(statistics->urgent_, kRingsKey, CMAP_TRACK_MODIFY);
  if (done) {
    done = statistics->track(statistics->urgent_, std::string(kLinksPrefix),
                             CMAP_TRACK_ADD | CMAP_TRACK_DELETE | CMAP_TRACK_PREFIX);
  }
  for (const char* key : {kTokenAgeKey, kTokenLostKey, kPauseKey, kRetransmissionsKey}) {
    if (done) done = statistics->track(statistics->queued_, key, CMAP_TRACK_MODIFY);
  }
  if (!done) return done.error();
  return statistics;
}

Statistics::~Statistics() {
  if (urgent_ != 0) cmap_finalize(urgent_);
  if (queued_ != 0) cmap_finalize(queued_);
}

Result<void> Statistics::track(cmap_handle_t handle, const std::string& key, int events) {
  const auto notify = [](cmap_handle_t, cmap_track_handle_t, std::int32_t event, const char* name,
                         cmap_notify_value value, cmap_notify_value,
                         void* self) { static_cast<Statistics*>(self)->note(name, event, value); };
  cmap_track_handle_t track = 0;
  const cs_error_t code = cmap_track_add(handle, key.c_str(), events, notify, this, &track);
  if (code != CS_OK) return corosync_error(base::cat("cannot follow ", key), code);
  return {};
}

void Statistics::note(std::string_view key, int event, const cmap_notify_value& value) {
  using Kind = TokenSample::Kind;
  const std::uint64_t number = statistic_value(value.type, value.data, value.len);
  const milliseconds length(std::min<std::uint64_t>(number, INT32_MAX));
  if (key == kTokenAgeKey) {
    news_.samples.push_back({Kind::kAge, token_age(number)});
  } else if (key == kPauseKey) {
    news_.samples.push_back({Kind::kPause, length});
  } else if (key == kRetransmissionsKey) {
    retransmissions_ = number;
  } else if (key == kTokenLostKey) {
    // An administrator can reset the counter to zero.
    if (number != 0) news_.samples.push_back({Kind::kLost});
  } else {
    news_.changed = true;
    if (event != CMAP_TRACK_MODIFY) links_listed_ = false;
  }
}

int Statistics::fd() const {
  int fd = -1;
  cmap_fd_get(urgent_, &fd);
  return fd;
}

Result<Statistics::News> Statistics::take_news() {
  for (const cmap_handle_t handle : {urgent_, queued_}) {
    const cs_error_t code = cmap_dispatch(handle, CS_DISPATCH_ALL);
    if (code != CS_OK && !is_transient(code)) {
      return corosync_error("lost Corosync's statistics", code);
    }
  }
  return std::exchange(news_, {});
}

Result<void> Statistics::list_links() {
  cmap_iter_handle_t iterator = 0;
  cs_error_t code = cmap_iter_init(urgent_, std::string(kLinksPrefix).c_str(), &iterator);
  if (code != CS_OK) return corosync_error("cannot list Corosync's links", code);
  std::vector<LinkId> found;
  std::array<char, CMAP_KEYNAME_MAXLEN + 1> key{};
  while ((code = cmap_iter_next(urgent_, iterator, key.data(), nullptr, nullptr)) == CS_OK) {
    if (const auto link = link_of_key(key.data())) found.push_back(*link);
  }
  cmap_iter_finalize(urgent_, iterator);
  if (code != CS_ERR_NO_SECTIONS) return corosync_error("cannot list Corosync's links", code);
  for (auto& [link, is_configured] : links_) is_configured = false;
  for (const LinkId& link : found) {
    // Corosync reports changes of statistics only for single keys, not for a prefix.
    for (const char* name : {"connected", "down_count"}) {
      if (links_.contains(link)) break;
      if (auto done = track(urgent_, link_key(link, name), CMAP_TRACK_MODIFY); !done) return done;
    }
    links_[link] = true;
  }
  links_listed_ = true;
  return {};
}

Result<std::vector<LinkCounters>> Statistics::links() {
  if (!links_listed_) {
    if (const auto listed = list_links(); !listed) return listed.error();
  }
  std::vector<LinkCounters> counters;
  for (const auto& [link, is_configured] : links_) {
    if (!is_configured) continue;
    const auto connected = read_statistic(urgent_, link_key(link, "connected"));
    const auto downs =
        connected ? read_statistic(urgent_, link_key(link, "down_count")) : connected;
    const auto pongs = downs ? read_statistic(urgent_, link_key(link, "rx_pong_packets")) : downs;
    if (!pongs) {
      // A reload may have removed the link.
      links_listed_ = false;
      return pongs.error();
    }
    counters.push_back({NodeNumber(link.first), link.second, *connected != 0, *downs, *pongs});
  }
  return counters;
}

Result<RingFacts> read_ring_facts() {
  const auto cmap = Cmap::open(milliseconds::zero(), milliseconds::zero());
  if (!cmap) return cmap.error();
  RingFacts ring;
  if (const auto read = read_timeouts(**cmap, ring); !read) return read.error();
  const auto keys = (*cmap)->keys("runtime.members.");
  if (!keys) return keys.error();
  for (const std::string& key : *keys) {
    if (!key.ends_with(".status") && !key.ends_with(".join_count")) continue;
    const auto value = (*cmap)->as_text(key);
    if (!value) return value.error();
    if (*value == "joined") ++ring.members;
    ring.membership += base::cat(key, "=", value->value_or(""), " ");
  }
  return ring;
}

}  // namespace systole::cluster
