#include "agents/native/lvs/table/drain_list.h"

#include <algorithm>
#include <set>

#include "agents/native/common/outcome.h"
#include "agents/native/lvs/table/words.h"
#include "lib/base/strings.h"

namespace systole::lvs {

base::Result<DrainList> parse_drain_list(std::string_view text) {
  DrainList list;
  for (const std::string_view word : base::split(text, kListSeparators)) {
    const auto entry = ipvs::parse_endpoint(word);
    if (!entry) {
      return native::bad_parameter(
          "drained",
          base::cat("has ", in_quotes(word), ", which is not an IP address with an optional port"));
    }
    list.push_back(*entry);
  }
  return list;
}

std::string format_drain_list(const DrainList& list) {
  std::vector<std::string> words;
  words.reserve(list.size());
  for (const ipvs::Endpoint& entry : list) words.push_back(to_string(entry));
  return base::join(words, " ");
}

bool covers(const ipvs::Endpoint& entry, const ipvs::Endpoint& server) {
  return entry.address == server.address && (entry.port == 0 || entry.port == server.port);
}

std::vector<ipvs::Endpoint> servers_covered(const Config& config, const ipvs::Endpoint& entry) {
  std::set<ipvs::Endpoint> found;
  for (const VirtualService& service : config.services) {
    for (const auto* list : {&service.servers, &service.fallbacks}) {
      for (const RealServer& server : *list) {
        if (covers(entry, server.destination.endpoint)) found.insert(server.destination.endpoint);
      }
    }
  }
  return {found.begin(), found.end()};
}

DrainList with_drained(DrainList list, const ipvs::Endpoint& entry) {
  if (std::ranges::any_of(list, [&](const auto& old) { return covers(old, entry); })) return list;
  std::erase_if(list, [&](const auto& old) { return covers(entry, old); });
  list.push_back(entry);
  return list;
}

DrainList with_restored(DrainList list, const ipvs::Endpoint& entry, const Config& config) {
  std::erase_if(list, [&](const auto& old) { return covers(entry, old); });
  const ipvs::Endpoint whole_address{entry.address, 0};
  if (servers_covered(config, entry).empty() || std::erase(list, whole_address) == 0) return list;
  for (const ipvs::Endpoint& server : servers_covered(config, whole_address)) {
    // A server without a port can only be named by its address, which would drain `entry` again.
    if (server != entry && server.port != 0) list = with_drained(std::move(list), server);
  }
  return list;
}

}  // namespace systole::lvs
