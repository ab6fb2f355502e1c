#include "crmd/core/replication/agreement_state.h"

#include <algorithm>

#include "lib/base/check.h"

namespace systole::crmd {

bool in_view(const Agreement& agreement, NodeNumber node) {
  return std::binary_search(agreement.view.begin(), agreement.view.end(), node);
}

void check_invariants(const Agreement& agreement, const Replica& replica) {
  CHECK(std::is_sorted(agreement.view.begin(), agreement.view.end()));
  CHECK(std::includes(agreement.group.begin(), agreement.group.end(), agreement.view.begin(),
                      agreement.view.end()));
  if (!agreement.synchronized()) return;
  CHECK(replica.live);
  CHECK(agreement.held.empty());
  CHECK(!agreement.image && !agreement.configuration);
}

}  // namespace systole::crmd
