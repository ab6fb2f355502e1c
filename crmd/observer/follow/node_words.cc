#include "crmd/observer/follow/node_words.h"

#include <ifaddrs.h>
#include <net/if.h>
#include <netdb.h>

#include <algorithm>
#include <array>
#include <set>

#include "crmd/survey/node/host_name.h"
#include "lib/base/strings.h"
#include "lib/cluster/cmap.h"

namespace systole::observer::follow {
namespace {

using Words = std::set<std::string>;

void add_name(const std::string& name, Words& words) {
  words.insert(name);
  if (!name.empty() && !base::is_digit(name.front())) words.insert(name.substr(0, name.find('.')));
}

/// The bridges of containers and guests have the same addresses on each node.
void add_own_addresses(Words& words) {
  ifaddrs* all = nullptr;
  if (getifaddrs(&all) != 0) return;
  for (const ifaddrs* each = all; each != nullptr; each = each->ifa_next) {
    const std::string_view name = each->ifa_name;
    std::array<char, NI_MAXHOST> text{};
    if (each->ifa_addr == nullptr || (each->ifa_flags & IFF_LOOPBACK) != 0 ||
        name.starts_with("docker") || name.starts_with("virbr") || name.starts_with("br-"))
      continue;
    if (getnameinfo(each->ifa_addr, sizeof(sockaddr_in6), text.data(), text.size(), nullptr, 0,
                    NI_NUMERICHOST) == 0)
      words.emplace(text.data());
  }
  freeifaddrs(all);
}

void add_listed_addresses(std::map<std::string, Words>& words) {
  constexpr int kMostLinks = 8;
  const auto cmap = cluster::Cmap::open({}, std::chrono::seconds(2));
  for (std::size_t position = 0; cmap && position < words.size(); ++position) {
    const auto value = [&](std::string_view name) {
      return (*cmap)
          ->text(base::cat("nodelist.node.", position, ".", name))
          .value_or({})
          .value_or("");
    };
    const auto node = words.find(value("name"));
    for (int link = 0; node != words.end() && link < kMostLinks; ++link)
      node->second.insert(value(base::cat("ring", link, "_addr")));
  }
}

}  // namespace

std::map<std::string, std::vector<std::string>> read_node_words(const std::string& own,
                                                                const ClusterFacts& cluster) {
  std::map<std::string, Words> words;
  for (const std::string& node : cluster.nodes) add_name(node, words[node]);
  add_listed_addresses(words);
  add_name(own_host_name(), words[own]);
  add_own_addresses(words[own]);
  std::map<std::string, std::vector<std::string>> sorted;
  for (const auto& [node, all] : words) {
    for (const std::string& word : all) {
      if (!word.empty() && word != "localhost" && !std::ranges::contains(cluster.addresses, word))
        sorted[node].push_back(word);
    }
    std::ranges::stable_sort(sorted[node], std::greater(), &std::string::size);
  }
  return sorted;
}

}  // namespace systole::observer::follow
