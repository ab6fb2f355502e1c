#include "lib/import/keepalived/routes.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/import/pool.h"

namespace systole::importer {
namespace {

using base::cat;

/// The words of `line` as ip(8) takes them.
Words ip_arguments(const Directive& line) {
  Words given = line.values;
  given.insert(given.begin(), line.keyword);
  Words words;
  for (std::size_t at = 0; at < given.size(); ++at) {
    if (given[at] == "track_group") {
      ++at;
    } else if (!is_one_of(given[at], "no_track inet inet6")) {
      words.push_back(given[at] == "gw" ? "via" : given[at]);
    }
  }
  // "via A or B" is keepalived's old way to write two next hops, which must come last.
  const auto alternative = std::find(words.begin(), words.end(), "or");
  if (alternative - words.begin() >= 2 && words.end() - alternative >= 2 &&
      alternative[-2] == "via") {
    const Words hops = {"nexthop", "via", alternative[-1], "nexthop", "via", alternative[1]};
    words.erase(alternative - 2, alternative + 2);
    words.insert(words.end(), hops.begin(), hops.end());
  }
  return words;
}

bool mentions_ipv6(const Directive& line, const Words& words) {
  return line.keyword == "inet6" ||
         std::any_of(words.begin(), words.end(), [](const std::string& word) {
           return word == "default6" ||
                  Address::parse(word.substr(0, word.find('/'))).value_or(Address()).is_ipv6;
         });
}

/// The parameters of ocf:heartbeat:Route. Nothing if the route needs more than that agent has, or
/// has a value that the agent would pass to the shell.
std::optional<Parameters> route_parameters(const Words& words) {
  std::map<std::string, std::string> values;
  for (std::size_t at = 0; at < words.size(); ++at) {
    const std::string& word = words[at];
    std::string name = "destination";
    if (is_one_of(word, "to via dev src table")) {
      if (++at == words.size()) return std::nullopt;
      if (word == "via") name = "gateway";
      if (word == "dev") name = "device";
      if (word == "src") name = "source";
      if (word == "table") name = "table";
    }
    if (!is_made_of(words[at], "./:_-") || !values.emplace(name, words[at]).second)
      return std::nullopt;
  }
  const std::string& destination = values["destination"];
  const bool is_network = Address::parse(destination.substr(0, destination.find('/'))) &&
                          destination.find('/') != std::string::npos &&
                          !destination.ends_with("/0") && !destination.ends_with("/32") &&
                          !destination.ends_with("/128");
  if (!is_network || (!values.contains("gateway") && !values.contains("device")))
    return std::nullopt;
  return Parameters(values.begin(), values.end());
}

Primitive routing_resource(Conversion& conversion, const Directive& line, bool is_route) {
  Words words = ip_arguments(line);
  const std::string name = cat(is_route ? "route-" : "rule-", line.keyword, "-", line.value());
  const bool is_ipv6 = mentions_ipv6(line, words);
  if (auto parameters = is_route ? route_parameters(words) : std::nullopt) {
    parameters->emplace_back("family", is_ipv6 ? "ip6" : "ip4");
    return {.id = name, .agent = "ocf:heartbeat:Route", .parameters = *std::move(parameters)};
  }
  std::replace(words.begin(), words.end(), std::string("default6"), std::string("default"));
  conversion.note(line, Outcome::kApproximated,
                  "ip(8) adds and removes it, and nothing monitors it");
  const std::string tool = cat("ip ", is_ipv6 ? "-6 " : "", is_route ? "route " : "rule ");
  const std::string remove = cat(tool, "del ", command_line(words));
  // The kernel may already have removed a route together with its address or interface.
  return {
      .id = name,
      .agent = "ocf:systole:script",
      .parameters = {{"start_cmd", is_route ? cat(tool, "replace ", command_line(words))
                                            : cat(remove, "; ", tool, "add ", command_line(words))},
                     {"stop_cmd", remove + " || true"}}};
}

}  // namespace

std::vector<RoutingEntry> read_routing(Conversion& conversion, Block& block) {
  std::vector<RoutingEntry> entries;
  for (const Directive* list : block.take_all("virtual_routes virtual_rules")) {
    conversion.note(*list, Outcome::kConverted, "members of the group");
    for (const Directive& line : list->children) {
      if (!line.children.empty()) conversion.expected(line, "a route or a rule and no block", "");
      entries.push_back(
          {origin_of(line), routing_resource(conversion, line, list->keyword == "virtual_routes")});
    }
  }
  return entries;
}

}  // namespace systole::importer
