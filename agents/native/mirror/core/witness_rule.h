#pragma once

#include <cstdint>

#include "agents/native/mirror/core/observation.h"

namespace systole::mirror {

/// What the watcher asks of the guard before its next observation.
enum class GuardQuestion : std::uint8_t { kNone, kWriteAlone, kOverride };

/// The rule beside a witness: a copy is used without a current peer only when it is the only one
/// that the witness lists. This is rule 4 in doc/internals/witness.md; change
/// tests/simulation/models/witness_mirror.pml before you change this class.
class WitnessRule {
 public:
  /// `wants_to_write`: the copy is primary or about to be promoted, and its disk works.
  void observe(const Observation& seen, bool wants_to_write);

  /// A person wants to go on with this copy, whatever the list says.
  void consent() { question_ = GuardQuestion::kOverride; }

  /// Lasts until the copies connect again, or until the guard loses the right.
  bool is_permitted() const { return is_permitted_; }
  GuardQuestion question() const { return question_; }
  /// Whether the guard can be expected to permit a promotion.
  bool may_take_over(const Observation& seen) const;

 private:
  GuardQuestion question_ = GuardQuestion::kNone;
  bool is_permitted_ = false;
  bool was_linked_ = false;
};

}  // namespace systole::mirror
