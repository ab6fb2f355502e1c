#include "crmd/tickler/core/conflicts.h"

namespace systole::tickler {
namespace {

/// More than one, because a probe or its answer may be lost.
constexpr int kSilentRounds = 2;
/// Any machine of the network can send claims with many MAC addresses.
constexpr std::size_t kMostProxies = 1024;

}  // namespace

void Conflicts::begin_round() {
  for (auto& [address, entry] : entries_) ++entry.rounds;
  std::erase_if(entries_, [](const auto& each) { return each.second.rounds > kSilentRounds; });
}

bool Conflicts::note_claim(const Address& address, const std::string& machine) {
  if (proxies_.contains(machine)) return false;
  const auto known = entries_.find(address);
  const bool is_first = known == entries_.end() || known->second.rounds > 0;
  entries_.insert_or_assign(address, Entry{machine});
  return is_first;
}

void Conflicts::note_proxy(const std::string& machine) {
  if (proxies_.size() >= kMostProxies) proxies_.clear();
  proxies_.insert(machine);
  std::erase_if(entries_, [&](const auto& each) { return each.second.machine == machine; });
}

std::map<Address, std::string> Conflicts::all() const {
  std::map<Address, std::string> machines;
  for (const auto& [address, entry] : entries_) machines.emplace(address, entry.machine);
  return machines;
}

}  // namespace systole::tickler
