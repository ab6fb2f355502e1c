#pragma once

#include <map>

#include "crmd/core/wire/message.h"

namespace systole::crmd {

/// Estimates how long a message has waited before this controller read it, as after a hang. The
/// history dates its events that much earlier. Nothing that is replicated depends on it.
class DeliveryDelays {
 public:
  /// Zero for a usual delay, and for a message that does not say when it was sent.
  Milliseconds measure(NodeNumber sender, const Message& message, const Now& now);
  /// The node may have booted, and then has another monotonic clock.
  void forget(NodeNumber node) { leads_.erase(node); }

 private:
  /// By how much this node's monotonic clock was ahead of a sender's, for its quickest message.
  struct Lead {
    Milliseconds least{};
    Milliseconds measured_at{};
  };
  std::map<NodeNumber, Lead> leads_;
};

}  // namespace systole::crmd
