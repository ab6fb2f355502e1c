#include "lib/import/ldirectord.h"

#include <algorithm>
#include <array>
#include <limits>

#include "lib/base/strings.h"
#include "lib/import/block.h"
#include "lib/import/ldirectord_checks.h"
#include "lib/import/resources.h"

namespace systole::importer {
namespace {

using base::cat;

constexpr int kLongestRange = 1024;
constexpr Bounds kAnyCount = {0, std::numeric_limits<int>::max()};

constexpr auto kLdirectordDisposals = std::to_array<Disposal>({
    {"autoreload callback", "the cluster distributes and reloads the configuration"},
    {"logfile monitorfile", "the agent writes to the cluster's log"},
    {"supervised", "the cluster supervises the checker"},
    {"execute", "import the other configuration file too"},
    {"emailalert emailalertfrom emailalertfreq emailalertstatus smtp comment",
     "the agent sends no mail; it logs each change of a server's state"},
    {"fallbackcommand", "the agent runs no command when it switches to the fallback"},
    {"maintenancedir", "use 'systole lvs drain' to take a server out"},
    {"cleanstop", "a stop always removes the virtual service"},
    {"readdquiescent", "the agent always restores entries that were removed by hand"},
    {"checkcount", "use check_fall to tolerate lost pings"},
    {"login passwd database secret", "no check logs in; use check=command for that"},
    {"load", "ldirectord ignores it too"},
});

/// What the global section gives to each virtual service.
struct LdirectordDefaults {
  LdirectordTiming timing{};
  bool quiescent = true;
  bool forks = false;
  const Directive* fallback = nullptr;
  const Directive* fallback6 = nullptr;
};

/// Where a comment begins: at a # that is not between double quotes.
std::size_t comment_start(std::string_view text) {
  const std::size_t hash = text.find('#');
  const std::size_t open = text.find('"');
  const std::size_t close = open < hash ? text.find('"', hash) : text.npos;
  const auto before = text.substr(0, hash);
  const bool in_quotes = std::count(before.begin(), before.end(), '"') % 2 == 1;
  return in_quotes && close != text.npos ? text.find('#', close) : hash;
}

/// The global directives. Those of a section are the children of its `virtual` line.
std::vector<Directive> parse_ldirectord(Conversion& conversion, const Source& source) {
  std::vector<Directive> top;
  for (const Line& line : conversion.lines_of(source)) {
    const std::string_view whole = line.text;
    const std::string_view text = base::trim(whole.substr(0, comment_start(whole)));
    if (text.empty()) continue;
    conversion.require_text(line.place, text);
    const std::size_t equals = text.find('=');
    Directive directive{line.place, base::to_lower(base::trim(text.substr(0, equals)))};
    if (!is_made_of(directive.keyword, "_") || (equals == text.npos && text != "supervised")) {
      conversion.fail(line.place, "expected NAME=VALUE");
    } else if (equals != text.npos) {
      directive.values.emplace_back(unquoted(base::trim(text.substr(equals + 1))));
    }
    const bool is_indented = whole.front() == ' ' || whole.front() == '\t';
    const bool in_section = is_indented && !is_one_of(directive.keyword, "virtual virtual6") &&
                            !top.empty() && is_one_of(top.back().keyword, "virtual virtual6");
    (in_section ? top.back().children : top).push_back(std::move(directive));
  }
  return top;
}

/// Splits HOST[:PORT] at the colon after the host, which may be an IPv6 address in brackets.
std::pair<std::string_view, std::string_view> host_and_port(std::string_view text) {
  const std::size_t bracket = text.rfind(']');
  const std::size_t colon = text.find(':', bracket == text.npos ? 0 : bracket);
  return {text.substr(0, colon), colon == text.npos ? "" : text.substr(colon + 1)};
}

std::string forwarding_method(Conversion& conversion, const Directive& directive,
                              std::string_view word) {
  const std::string name = base::to_lower(word);
  if (!is_one_of(name, "gate masq ipip")) conversion.expected(directive, "gate, masq or ipip");
  if (name == "masq") return "nat";
  return name == "ipip" ? "tunnel" : "dr";
}

LdirectordTiming read_timing(Block& block, LdirectordTiming timing) {
  const auto connect = block.seconds("checktimeout", "parameter check_timeout");
  const auto negotiate = block.seconds("negotiatetimeout", "parameter check_timeout");
  // Either timeout of a section overrides both global ones.
  if (connect || negotiate) {
    timing.connect_timeout = connect;
    timing.negotiate_timeout = negotiate;
  }
  timing.interval =
      block.seconds("checkinterval", "parameter check_interval").value_or(timing.interval);
  timing.failures =
      block.number("failurecount", "parameter check_fall", {1, 1000}).value_or(timing.failures);
  return timing;
}

VirtualService read_virtual(Conversion& conversion, const Directive& section, Block& block) {
  const bool is_ipv6 = section.keyword == "virtual6";
  const auto [host, port] = host_and_port(section.value());
  if (host.find_first_not_of("0123456789") == host.npos && port.empty()) {
    block.choice("protocol", "parameter service", "fwm");
    return {.address = {.is_ipv6 = is_ipv6},
            .mark = number_in(conversion, section, host, {1, kAnyCount.highest})};
  }
  if (port.empty()) conversion.expected(section, "ADDRESS:PORT or a firewall mark");
  VirtualService service{.address = conversion.address_of(section, host, is_ipv6),
                         .port = conversion.port_of(section, port)};
  service.protocol = block.choice("protocol", "parameter service", "tcp udp")
                         .value_or(service.port == 53 ? "udp" : "tcp");
  return service;
}

void read_scheduling(Conversion& conversion, Block& block, Pool& pool) {
  const std::string scheduler =
      block.choice("scheduler", "parameter scheduler", kSchedulers).value_or("wrr");
  pool.parameters.emplace_back("scheduler", scheduler);
  if (const Directive* flags = block.take("schedflags", "parameter scheduler_flags")) {
    for (const std::string& flag : split_fields(flags->value(), ",")) {
      const bool is_named = is_one_of(scheduler, "sh mh") &&
                            (flag == scheduler + "-fallback" || flag == scheduler + "-port");
      if (is_named || is_one_of(flag, "flag-1 flag-2 flag-3")) continue;
      conversion.expected(*flags, "a flag of the scheduler " + scheduler);
    }
    pool.parameters.emplace_back("scheduler_flags", flags->value());
  }
  if (const int seconds =
          block.number("persistent", "parameter persistent", {0, 2678400}).value_or(0)) {
    pool.parameters.emplace_back("persistent", cat(seconds, "s"));
  }
  if (const Directive* mask = block.take("netmask", "parameter persistent_netmask")) {
    add_persistent_netmask(conversion, *mask, pool);
  }
  if (block.flag("ops", "parameter one_packet").value_or(false)) {
    pool.parameters.emplace_back("one_packet", "true");
  }
}

/// Takes the "REQUEST", "RECEIVE" pair out of the line `real`, and returns the other words.
Words take_request_pair(Conversion& conversion, const Directive& real, LdirectordChecks& checks) {
  const std::string_view text = real.value();
  const std::size_t open = text.find('"');
  if (open == text.npos) return split_at_spaces(text);
  const std::size_t close = text.rfind('"');
  const std::size_t request_end = text.find('"', open + 1);
  const std::size_t receive = text.find_first_not_of(", \t", std::min(request_end, close) + 1);
  if (receive >= close || text[receive] != '"') {
    conversion.expected(real, R"("REQUEST", "RECEIVE")");
    return {};
  }
  checks.request = {real.place, real.keyword, {cat(text.substr(open + 1, request_end - open - 1))}};
  checks.receive = {real.place, real.keyword, {cat(text.substr(receive + 1, close - receive - 1))}};
  return split_at_spaces(cat(text.substr(0, open), " ", text.substr(close + 1)));
}

/// The weight and the thresholds, which follow the address and the method in `words`.
Parameters read_real_options(Conversion& conversion, const Directive& real, const Words& words) {
  int weight = 1;
  int lower = 0;
  int upper = 0;
  for (std::size_t at = 2; at < words.size(); ++at) {
    const std::string& word = words[at];
    if (word.starts_with("l:") || word.starts_with("u:")) {
      (word.front() == 'l' ? lower : upper) = number_in(conversion, real, word.substr(2));
    } else if (at == 2) {
      weight = number_in(conversion, real, word);
    } else {
      conversion.expected(real, "l:NUMBER, u:NUMBER or the end of the line");
    }
  }
  if (lower > upper) conversion.expected(real, "an upper threshold above the lower one");
  Parameters options;
  if (weight != 1) options.emplace_back("weight", cat(weight));
  if (upper != 0) options.emplace_back("upper_threshold", cat(upper));
  if (lower != 0) options.emplace_back("lower_threshold", cat(lower));
  return options;
}

void read_real(Conversion& conversion, const Directive& real, LdirectordChecks checks, Pool& pool) {
  const Words words = take_request_pair(conversion, real, checks);
  if (words.size() < 2) return conversion.expected(real, "an address and gate, masq or ipip");
  const bool is_ipv6 = real.keyword == "real6";
  const auto [hosts, port] = host_and_port(words[0]);
  const Words ends = split_fields(hosts, "->");
  if (ends.size() > 2) conversion.expected(real, "one address or FIRST->LAST");
  RealServer server{.origin = origin_of(real),
                    .address = conversion.address_of(real, ends.front(), is_ipv6),
                    .port = port.empty() ? 0 : conversion.port_of(real, port),
                    .method = forwarding_method(conversion, real, words[1]),
                    .options = read_real_options(conversion, real, words)};
  const Address last = conversion.address_of(real, ends.back(), is_ipv6);
  if (last < server.address || last.is_ipv6 != server.address.is_ipv6) {
    conversion.expected(real, "a range from a lower to a higher address");
  }
  if (checks.type == "off") {
    std::erase_if(server.options, [](const auto& option) { return option.first == "weight"; });
    server.options.emplace_back("weight", "0");
    conversion.note(real, Outcome::kApproximated, "with checktype=off the server has weight 0");
  }
  if (auto check = ldirectord_check(conversion, checks, server.port)) server.checks = {*check};
  for (int count = 1; add_server(conversion, pool, server) && server.address != last; ++count) {
    if (count == kLongestRange) {
      conversion.fail(real.place, "the range is too large; it has more than 1024 addresses");
    }
    server.address = server.address.successor();
  }
}

RealServer read_fallback(Conversion& conversion, const Directive& fallback) {
  const Words words = split_at_spaces(fallback.value());
  if (words.empty() || words.size() > 2) {
    conversion.expected(fallback, "ADDRESS[:PORT] [gate|masq|ipip]");
    return {};
  }
  const auto [host, port] = host_and_port(words[0]);
  return {.origin = origin_of(fallback),
          .address = conversion.address_of(fallback, host, fallback.keyword == "fallback6"),
          .port = port.empty() ? 0 : conversion.port_of(fallback, port),
          .method = forwarding_method(conversion, fallback, words.size() == 2 ? words[1] : "gate")};
}

Pool read_section(Conversion& conversion, const Directive& section,
                  const LdirectordDefaults& defaults) {
  Block block(conversion, section.children);
  Pool pool{.origin = origin_of(section),
            .name = block.text("servicename", "id of the resource").value_or(""),
            .services = {read_virtual(conversion, section, block)}};
  read_scheduling(conversion, block, pool);
  const bool quiescent =
      block.flag("quiescent", "parameter quiescent").value_or(defaults.quiescent);
  pool.parameters.emplace_back("quiescent", quiescent ? "true" : "false");
  LdirectordTiming timing = read_timing(block, defaults.timing);
  if (!defaults.forks) {
    timing.interval = defaults.timing.interval;
    for (const Directive* interval : block.take_all("checkinterval")) {
      conversion.note(*interval, Outcome::kDropped, "ldirectord ignores it too without fork=yes");
    }
  }
  const LdirectordChecks checks = read_ldirectord_checks(conversion, block, pool, timing);
  for (const Directive* real : block.take_all("real real6")) {
    const std::size_t copied = checks.request.value().size() + checks.receive.value().size();
    if (conversion.spend(real->place, copied)) read_real(conversion, *real, checks, pool);
  }
  const Directive* fallback = block.take("fallback fallback6", "parameter fallback");
  const VirtualService& service = pool.services.front();
  if (fallback == nullptr && service.mark == 0) {
    fallback = service.address.is_ipv6 ? defaults.fallback6 : defaults.fallback;
  }
  if (fallback != nullptr && checks.type != "off") {
    pool.fallbacks = {read_fallback(conversion, *fallback)};
  }
  block.finish(kLdirectordDisposals);
  return pool;
}

}  // namespace

std::vector<Pool> read_ldirectord(Conversion& conversion, const Source& source) {
  const std::vector<Directive> top = parse_ldirectord(conversion, source);
  Block block(conversion, top);
  LdirectordDefaults defaults{
      .timing = read_timing(block, {}),
      .quiescent = block.flag("quiescent", "parameter quiescent").value_or(true),
      .fallback = block.take("fallback", "parameter fallback"),
      .fallback6 = block.take("fallback6", "parameter fallback")};
  defaults.forks = block.flag("fork", "the agent always checks in parallel").value_or(false);
  const std::vector<const Directive*> sections = block.take_all("virtual virtual6");
  block.finish(kLdirectordDisposals);
  std::vector<Pool> pools;
  for (const Directive* section : sections) {
    if (!conversion.failed()) pools.push_back(read_section(conversion, *section, defaults));
  }
  return pools;
}

void convert_ldirectord(Conversion& conversion, const std::vector<Source>& sources) {
  conversion.cluster().nodes = conversion.options().nodes;
  Words directors;
  std::vector<Primitive> active_directors;
  const bool has_group = !conversion.options().addresses.empty();
  for (const Source& source : sources) {
    for (const Pool& pool : read_ldirectord(conversion, source)) {
      if (has_group && forwards_to_a_node(conversion, pool)) {
        active_directors.push_back(pool_resource(conversion, pool));
      } else {
        directors.push_back(add_director(conversion, pool));
      }
    }
  }
  if (directors.empty() && active_directors.empty()) return;
  if (!has_group) {
    return conversion.leave_work(
        "ldirectord.cf does not define the floating addresses. Import it again with --address, or "
        "import the haresources file that starts ldirectord.");
  }
  const Directive option{conversion.whole_file({"command line"}), "--address"};
  Group group{.id = conversion.new_id(option.place, "addresses"),
              .members = std::move(active_directors),
              .stickiness = 100};
  for (const std::string& address : conversion.options().addresses) {
    group.members.push_back(
        address_resource(conversion, parse_floating_address(conversion, option, address)));
  }
  for (const std::string& director : directors) {
    add_dependency(conversion, option.place, group.id, director);
  }
  conversion.cluster().groups.push_back(std::move(group));
}

}  // namespace systole::importer
