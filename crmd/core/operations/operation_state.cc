#include "crmd/core/operations/operation_state.h"

#include "lib/base/check.h"

namespace systole::crmd {

void abandon(Operations& operations, const InFlight& flight) {
  const Operation& operation = flight.operation;
  if (operation.task != "stop" && operation.task != "demote") return;
  operations.abandoned.emplace(operation.node, flight);
}

void check_invariants(const Executors& executors) {
  // An order that waits for a connected executor would never be sent.
  CHECK(!executors.local.connected || executors.local.waiting.empty());
  for (const auto& [name, link] : executors.remote) {
    CHECK(link.remote == name);
    CHECK(link.connected && link.waiting.empty());
  }
}

}  // namespace systole::crmd
