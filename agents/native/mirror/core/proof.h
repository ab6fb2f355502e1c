#pragma once

#include <cstdint>

namespace systole::mirror {

/// Why the other copy can no longer be promoted without a person.
enum class Proof : std::uint8_t {
  kNone,
  kPeerOff,
  kPeerStopped,
  kPeerYielded,
  kWindowExpired,
  kOnlyListed,  ///< the guard has taken the other copy off the witness's list
  kConsent,     ///< a person has taken the responsibility
};

}  // namespace systole::mirror
