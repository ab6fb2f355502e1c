#include "lib/import/keepalived/virtual_servers.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include "lib/base/strings.h"
#include "lib/import/keepalived/checkers.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr Bounds kPositive = {1, std::numeric_limits<int>::max()};
constexpr unsigned kLongestServiceRange = 1024;

constexpr auto kServerDisposals = std::to_array<Disposal>({
    {"hysteresis", "the fallback is used exactly while the weight is below min_weight"},
    {"quorum_up quorum_down notify_up notify_down omega",
     "the agent runs no command when a server changes its state; it logs the change"},
    {"smtp_alert", "the agent sends no mail; it logs each change of a server's state"},
    {"ha_suspend", "a standby director keeps checking, so that it can take over at once"},
    {"sorry_server_inhibit", "a fallback server is removed when it is not in use"},
    {"nat_mask hashed snmp_name", "it has no effect on the virtual service"},
    {"BFD_CHECK FILE_CHECK", "the agent has no such check; use check=command"},
});

/// How packets reach a real server.
struct Forwarding {
  std::string method = "nat";
  Parameters tunnel{};
};

Forwarding read_forwarding(Conversion& conversion, const Directive* line, Forwarding inherited) {
  if (line == nullptr) return inherited;
  const std::string kind = base::to_lower(line->value());
  if (!is_one_of(kind, "nat dr tun")) {
    conversion.expected_or_ignored(*line, "NAT, DR or TUN");
    return inherited;
  }
  Forwarding forwarding{kind == "tun" ? "tunnel" : kind};
  std::string_view type = "ipip";
  int port = 0;
  for (std::size_t at = 1; at < line->values.size(); ++at) {
    const std::string_view word = line->value(at);
    if (word == "type" && is_one_of(line->value(at + 1), "ipip gue gre")) {
      type = line->value(++at);
    } else if (word == "port") {
      port = number_in(conversion, *line, line->value(++at), {1, 65535});
    } else if (is_one_of(word, "csum remcsum")) {
      conversion.note(*line, Outcome::kApproximated, "the tunnel has no checksum");
    } else if (word != "nocsum") {
      conversion.expected_or_ignored(*line, "type ipip, type gue or type gre",
                                     Outcome::kApproximated);
    }
  }
  if (type == "gue" && port == 0) conversion.expected(*line, "the port of the tunnel");
  if (type != "ipip") forwarding.tunnel.emplace_back("tunnel_type", type);
  if (type == "gue") forwarding.tunnel.emplace_back("tunnel_port", cat(port));
  return forwarding;
}

/// The last address of ADDRESS-END, where END is an address or replaces the last part of one.
std::optional<Address> range_end(const Address& first, std::string_view end) {
  if (const auto whole = Address::parse(end)) return whole;
  std::uint16_t part = 0;
  const auto read =
      std::from_chars(end.data(), end.data() + end.size(), part, first.is_ipv6 ? 16 : 10);
  if (read.ec != std::errc() || read.ptr != end.data() + end.size()) return std::nullopt;
  Address last = first;
  if (first.is_ipv6) last.bytes[14] = static_cast<std::uint8_t>(part >> 8);
  last.bytes[first.bits() / 8 - 1] = static_cast<std::uint8_t>(part);
  return first.is_ipv6 || part <= 255 ? std::optional(last) : std::nullopt;
}

/// Adds the services of `fwmark MARK` or `ADDRESS[-END] [PORT]`, which are the words `words`.
void add_services(Conversion& conversion, const Directive& line, const Words& words,
                  VirtualService service, Pool& pool) {
  const std::string second = words.size() > 1 ? words[1] : "";
  if (words[0] == "fwmark") {
    service.mark = number_in(conversion, line, second, kPositive);
    if (words.size() > 2) service.address.is_ipv6 = words[2] == "inet6";
    return pool.services.push_back(service);
  }
  const Words ends = split_fields(words[0], "-");
  const std::optional<Address> first = keepalived_address(ends.front());
  const auto last = first && ends.size() == 2 ? range_end(*first, ends.back()) : first;
  if (!first || !last || ends.size() > 2 || *last < *first) {
    return conversion.expected(line, "an IP address, a range of addresses or fwmark");
  }
  service.address = *first;
  service.port = second.empty() ? 0 : conversion.port_of(line, second);
  for (unsigned count = 0; conversion.spend(line.place, 256); ++count) {
    if (count == kLongestServiceRange) {
      conversion.fail(line.place, "the range is too large; it has more than 1024 addresses");
    }
    pool.services.push_back(service);
    if (service.address == *last) break;
    service.address = service.address.successor();
  }
}

class VirtualServerReader {
 public:
  VirtualServerReader(Conversion& conversion, const Directive& section,
                      const KeepalivedGlobals& globals)
      : conversion_(conversion),
        section_(section),
        globals_(globals),
        block_(conversion, section.children),
        pool_({.origin = origin_of(section)}) {}

  /// `group` is the virtual_server_group that the section names, if it names one.
  Pool read(const Directive* group, const Parameters& common) {
    const std::vector<const Directive*> reals = block_.take_all("real_server");
    read_services(group, !reals.empty() && reals[0]->value().find(':') != std::string_view::npos);
    if (conversion_.failed()) return {};
    const bool has_address = std::any_of(pool_.services.begin(), pool_.services.end(),
                                         [](const VirtualService& to) { return to.mark == 0; });
    if (has_address && !has_protocol_) {
      conversion_.note(section_, Outcome::kApproximated,
                       "without a protocol it becomes a TCP service, but keepalived 2.2.7 takes "
                       "UDP; add 'protocol UDP' if that is meant");
    }
    read_scheduler();
    read_persistence();
    pool_.parameters.insert(pool_.parameters.end(), common.begin(), common.end());
    settings_ = read_checker_settings(conversion_, block_, {});
    forwarding_ =
        read_forwarding(conversion_, block_.take("lb_kind lvs_method", "parameter method"), {});
    inhibits_ = block_.flag("inhibit_on_failure", "parameter quiescent").value_or(false);
    weight_ = block_.number("weight", "weight of the servers").value_or(1);
    for (const Directive* real : reals) {
      if (!conversion_.failed()) read_real_server(*real);
    }
    read_sorry_server();
    block_.finish(kServerDisposals);
    return pool_;
  }

 private:
  void read_services(const Directive* group, bool has_ipv6_servers) {
    const auto family = block_.choice("ip_family", "parameter service", "inet inet6");
    const auto protocol = block_.choice("protocol", "parameter service", "tcp udp sctp");
    has_protocol_ = protocol.has_value();
    const VirtualService service{
        .protocol = protocol.value_or("tcp"),
        .address = {.is_ipv6 = family ? *family == "inet6" : has_ipv6_servers}};
    if (section_.values.empty())
      return conversion_.expected(section_, "an address, fwmark or group");
    if (section_.value() != "group")
      return add_services(conversion_, section_, section_.values, service, pool_);
    if (group == nullptr || group->children.empty()) {
      return conversion_.expected(section_, "the name of a virtual_server_group with members");
    }
    pool_.name = section_.value(1);
    for (const Directive& member : group->children) {
      Words words = member.values;
      words.insert(words.begin(), member.keyword);
      add_services(conversion_, {member.place, group->keyword}, words, service, pool_);
    }
  }

  void read_scheduler() {
    const std::string scheduler =
        block_.choice("lb_algo lvs_sched", "parameter scheduler", kSchedulers).value_or("wlc");
    pool_.parameters.emplace_back("scheduler", scheduler);
    Words flags;
    for (const Directive* line :
         block_.take_all("sh-port sh-fallback mh-port mh-fallback flag-1 flag-2 flag-3")) {
      conversion_.note(*line, Outcome::kConverted, "parameter scheduler_flags");
      const std::string& flag = line->keyword;
      if (flag.starts_with("flag") || flag.starts_with(scheduler + "-")) {
        flags.push_back(flag);
      } else {
        flags.emplace_back(flag.ends_with("port") ? "flag-2" : "flag-1");
      }
    }
    if (!flags.empty()) pool_.parameters.emplace_back("scheduler_flags", base::join(flags, " "));
    if (block_.flag("ops", "parameter one_packet").value_or(false)) {
      pool_.parameters.emplace_back("one_packet", "true");
    }
  }

  void read_persistence() {
    const Directive* mask = block_.take("persistence_granularity", "parameter persistent_netmask");
    const Directive* line = block_.take("persistence_timeout", "parameter persistent");
    int seconds = line != nullptr || mask != nullptr ? 360 : 0;
    if (line != nullptr && !line->values.empty()) {
      seconds = number_or_ignored(conversion_, *line, line->value(), {0, 2678400})
                    .value_or(mask != nullptr ? seconds : 0);
    }
    if (seconds != 0) pool_.parameters.emplace_back("persistent", cat(seconds, "s"));
    if (mask != nullptr) add_persistent_netmask(conversion_, *mask, pool_);
    if (mask != nullptr && section_.value() == "group") {
      conversion_.note(*mask, Outcome::kApproximated,
                       "it now takes effect; keepalived 2.2.7 ignores it for a group");
    }
    if (block_.choice("persistence_engine", "parameter persistence_engine", "sip")) {
      pool_.parameters.emplace_back("persistence_engine", "sip");
    }
  }

  std::optional<RealServer> server_at(const Directive& line, const Forwarding& forwarding) {
    const std::optional<Address> address = keepalived_address(line.value());
    if (!address) {
      conversion_.expected_or_ignored(line, "an IP address");
      return std::nullopt;
    }
    return RealServer{.origin = origin_of(line),
                      .address = *address,
                      .port = line.values.size() > 1 ? conversion_.port_of(line, line.value(1)) : 0,
                      .method = forwarding.method,
                      .options = forwarding.tunnel};
  }

  /// For a firewall mark without NAT, keepalived gives the kernel port 0 and only checks the port.
  void clear_port_for_mark(RealServer& server) const {
    const bool has_mark =
        std::any_of(pool_.services.begin(), pool_.services.end(),
                    [](const VirtualService& service) { return service.mark != 0; });
    if (!has_mark || server.method == "nat") return;
    for (Check& check : server.checks) {
      if (check.port == 0) check.port = server.port;
    }
    server.port = 0;
  }

  void read_real_server(const Directive& section) {
    Block block(conversion_, section.children);
    const Directive* method = block.take("lb_kind lvs_method", "method of the server");
    const auto found = server_at(section, read_forwarding(conversion_, method, forwarding_));
    if (!found) return;
    RealServer server = *found;
    if (!endpoints_.insert(server.address.with_port(server.port)).second) {
      return conversion_.refuse_unless_lenient(section, "the server is defined twice");
    }
    const int weight = block.number("weight", "weight of the server").value_or(weight_);
    const int upper = block.number("uthreshold", "upper_threshold of the server").value_or(0);
    const int lower =
        block.number("lthreshold", "lower_threshold of the server", {0, upper}).value_or(0);
    if (weight != 1) server.options.emplace_back("weight", cat(weight));
    if (upper != 0) server.options.emplace_back("upper_threshold", cat(upper));
    if (lower != 0) server.options.emplace_back("lower_threshold", cat(lower));
    if (block.flag("inhibit_on_failure", "parameter quiescent").value_or(inhibits_)) {
      server.options.emplace_back("quiescent", "true");
    }
    read_checkers(conversion_, block, read_checker_settings(conversion_, block, settings_),
                  globals_, server);
    block.finish(kServerDisposals);
    clear_port_for_mark(server);
    add_server(conversion_, pool_, std::move(server));
  }

  void read_sorry_server() {
    const Directive* method = block_.take("sorry_server_lvs_method", "method of the fallback");
    if (const Directive* sorry = block_.take("sorry_server", "parameter fallback")) {
      if (auto server = server_at(*sorry, read_forwarding(conversion_, method, forwarding_))) {
        clear_port_for_mark(*server);
        pool_.fallbacks = {*server};
      }
    }
    if (const auto quorum = block_.number("quorum", "parameter min_weight", kPositive)) {
      pool_.parameters.emplace_back("min_weight", cat(*quorum));
    }
  }

  Conversion& conversion_;
  const Directive& section_;
  const KeepalivedGlobals& globals_;
  Block block_;
  Pool pool_;
  std::set<std::string> endpoints_;
  /// What the real servers inherit.
  CheckerSettings settings_;
  Forwarding forwarding_;
  bool has_protocol_ = false;
  bool inhibits_ = false;
  int weight_ = 1;
};

}  // namespace

std::vector<Pool> read_virtual_servers(Conversion& conversion, Block& top,
                                       const KeepalivedGlobals& globals, const Parameters& common) {
  std::map<std::string_view, const Directive*> groups;
  for (const Directive* group : top.take_all("virtual_server_group")) {
    if (!groups.emplace(group->value(), group).second) {
      conversion.fail(group->place, "the name of the group is defined twice");
    }
  }
  std::set<const Directive*> used;
  std::vector<Pool> pools;
  for (const Directive* section : top.take_all("virtual_server")) {
    if (conversion.failed()) return {};
    const auto found = section->value() == "group" ? groups.find(section->value(1)) : groups.end();
    const Directive* group = found == groups.end() ? nullptr : found->second;
    used.insert(group);
    pools.push_back(VirtualServerReader(conversion, *section, globals).read(group, common));
  }
  for (const auto& [name, group] : groups) {
    conversion.note_block(*group, used.contains(group) ? Outcome::kConverted : Outcome::kDropped,
                          used.contains(group) ? "parameter service" : "no virtual server uses it");
  }
  return pools;
}

}  // namespace systole::importer
