#include "crmd/core/attributes/attribute_state.h"

#include "lib/base/check.h"

namespace systole::crmd {

void check_invariants(const Attributes& attributes) {
  // A query that waits for no change would never be answered.
  const AttributeQueue& queue = attributes.queue;
  CHECK(queue.queries_of_under_way.empty() || queue.under_way);
  CHECK(queue.queries_of_waiting.empty() || !queue.waiting.empty());
}

}  // namespace systole::crmd
