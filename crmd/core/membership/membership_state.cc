#include "crmd/core/membership/membership_state.h"

#include "lib/base/check.h"

namespace systole::crmd {

void check_invariants(const Members& members, const Agreement& agreement, NodeNumber self) {
  if (!agreement.synchronized()) return;
  // Every synchronised group therefore has a coordinator.
  const auto own = members.peers.find(self);
  CHECK(own != members.peers.end());
  CHECK(own->second.state == Peer::State::kMember || own->second.state == Peer::State::kReporting);
  CHECK(in_view(agreement, self));
}

}  // namespace systole::crmd
