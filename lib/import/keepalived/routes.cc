#include "lib/import/keepalived/routes.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/import/keepalived/globals.h"

namespace systole::importer {
namespace {

using base::cat;

/// The words of a line as ip(8) takes them.
Words ip_arguments(const Words& given) {
  Words words;
  for (std::size_t at = 0; at < given.size(); ++at) {
    if (given[at] == "track_group") {
      ++at;
    } else if (!is_one_of(given[at], "no_track inet inet6")) {
      words.push_back(given[at] == "gw" ? "via" : given[at]);
    }
  }
  std::replace(words.begin(), words.end(), std::string("default6"), std::string("default"));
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

bool mentions_ipv6(const Words& words) {
  return std::any_of(words.begin(), words.end(), [](const std::string& word) {
    return is_one_of(word, "inet6 default6") ||
           keepalived_address(word).value_or(Address()).is_ipv6;
  });
}

bool has_any_of(const Words& words, std::string_view list) {
  return std::any_of(words.begin(), words.end(),
                     [&](const std::string& word) { return is_one_of(word, list); });
}

/// The destination or the first address. Other words must not get into an id, which is reported.
std::string subject_of(const Words& words) {
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (at > 0 && is_one_of(words[at - 1], "src via")) continue;
    if (words[at] == "default" || keepalived_address(words[at])) return words[at];
  }
  return "";
}

}  // namespace

RoutingEntry RoutingReader::read_entry(const Directive& line, bool is_route) {
  RoutingEntry entry{{line.place, is_route ? "route" : "rule"}};
  if (!line.children.empty()) conversion_.expected(entry.origin, "no block");
  Words given = line.values;
  given.insert(given.begin(), line.keyword);
  const bool is_ipv6 = mentions_ipv6(given);
  const bool is_tracked = !has_any_of(given, "no_track");
  Words words = ip_arguments(given);
  if (words.empty()) conversion_.expected(entry.origin, "a destination");
  if (!is_route && !has_any_of(words, "priority preference pref order")) {
    words.insert(words.end(), {"priority", cat(next_rule_priority_[is_ipv6 ? 1 : 0]--)});
  }
  for (std::size_t at = 1; is_tracked && at < words.size() && words[at - 1] != "nexthop"; ++at) {
    if (is_one_of(words[at - 1], "dev oif iif")) {
      entry.tracked_nics.push_back(interface_in(conversion_, entry.origin, words[at]));
    }
  }
  if (is_route && is_tracked && entry.tracked_nics.empty()) {
    conversion_.note(entry.origin, Outcome::kApproximated,
                     "if the route is lost, the cluster adds it again; keepalived does that only "
                     "for a route with dev");
  }
  entry.resource = {.id = cat(entry.origin.keyword, "-", subject_of(words)),
                    .agent = "ocf:systole:route",
                    .parameters = {{"entry", base::join(words, " ")}},
                    .monitor_interval = std::chrono::seconds(5)};
  if (!is_route) entry.resource.parameters.emplace_back("kind", "rule");
  if (is_ipv6) entry.resource.parameters.emplace_back("family", "inet6");
  if (!is_tracked) entry.resource.parameters.emplace_back("restore", "false");
  return entry;
}

std::vector<RoutingEntry> RoutingReader::read(Block& block) {
  std::vector<RoutingEntry> entries;
  for (const Directive* list : block.take_all("virtual_routes virtual_rules")) {
    conversion_.note(*list, Outcome::kConverted, "members of the group");
    for (const Directive& line : list->children) {
      entries.push_back(read_entry(line, list->keyword == "virtual_routes"));
    }
  }
  return entries;
}

}  // namespace systole::importer
