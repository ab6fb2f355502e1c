#pragma once

#include <map>
#include <set>
#include <string>

#include "crmd/tickler/core/connection.h"

namespace systole::tickler {

/// Which other machines claim the service addresses of this node. The shell probes for all
/// addresses in rounds, and passes on each claim, whether a probe has caused it or not. A machine
/// is known by the text of its MAC address.
class Conflicts {
 public:
  /// Call it before the probes of each round. A conflict ends after two rounds without a claim.
  void begin_round();

  /// Returns whether to answer with an announcement. That happens once in a round, so that two
  /// machines that both defend an address do not flood the network (RFC 5227, section 2.4).
  bool note_claim(const Address& address, const std::string& machine);

  /// The machine has also claimed an address of the node itself. It is a proxy that answers for
  /// every address, as in most clouds, and its claims do not count any more.
  void note_proxy(const std::string& machine);

  /// The address has left this node.
  void forget(const Address& address) { entries_.erase(address); }

  /// The machine that has claimed each address last.
  std::map<Address, std::string> all() const;

 private:
  struct Entry {
    std::string machine;
    int rounds = 0;  ///< those that have begun since the last claim
  };

  std::map<Address, Entry> entries_;
  std::set<std::string> proxies_;
};

}  // namespace systole::tickler
