#pragma once

#include <optional>

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// With a witness, the right to take over has no end and survives a boot. A marked copy has every
/// completed write, unless the peer's node is sole (rule 4 in doc/internals/witness.md).
class Mark {
 public:
  /// `is_confirmed`: the peer's watcher follows the witness, and counts this copy as up to date.
  /// `may_be_stopping`: a stop detaches the disk too, but disconnects first.
  void observe(const Observation& seen, bool is_confirmed, bool may_be_stopping);

  void drop() { is_set_ = false; }
  bool is_set() const { return is_set_.value_or(false); }

 private:
  std::optional<bool> is_set_;  ///< nothing before the first observation
};

}  // namespace systole::mirror
