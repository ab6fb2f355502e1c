#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agents/native/mirror/core/observation.h"
#include "lib/client/attribute_client.h"

namespace systole::mirror {

/// Stores this node's WriteCount, publishes it, and fetches the peer's. A thread of its own does
/// the storing, because a stalled system disk must not delay a takeover.
class CountExchange {
 public:
  /// Reads the stored count.
  CountExchange(const std::string& mirror, std::string peer);

  /// Exchanges the counts when that is due, or at once with `is_urgent`. The peer's is left out
  /// unless its node is online.
  WriteCounts observe(Milliseconds now, bool is_peer_online, bool is_urgent);
  /// Begins to store a count, unless the disk has it, is busy, or has changed since observe().
  void store(const std::optional<WriteCount>& wanted);

 private:
  struct Shared;

  base::Result<void> exchange(const std::optional<WriteCount>& own, Milliseconds now);

  std::string attribute_;
  std::string peer_;
  std::shared_ptr<Shared> shared_;
  std::unique_ptr<client::AttributeClient> client_;
  std::optional<WriteCount> observed_;  ///< the last result of observe()
  std::optional<WriteCount> published_;
  std::optional<WriteCount> peer_count_;
  Milliseconds next_exchange_{};
  Milliseconds next_publication_{};
  bool has_failed_ = false;  ///< the last exchange; a failure is logged once
};

}  // namespace systole::mirror
