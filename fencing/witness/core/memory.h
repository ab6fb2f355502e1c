#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "fencing/witness/core/right_names.h"

namespace systole::witness {

/// What a guard keeps on its disk. Only a promise waits for the disk, so a node with a full or
/// stalled /var can still take over.
struct Promises {
  RightMap promised{};    ///< the rights that this node leaves to its peer, with the peer's tokens
  std::string deposed{};  ///< a token: the peer counts as fenced, and has not accepted that yet
  std::string id{};       ///< of the record
  std::optional<std::int64_t> revision{};  ///< the highest that this node has seen

  bool operator==(const Promises&) const = default;
};

/// This node's relation to one right. It owns the right in the last three.
enum class Tenure : std::uint8_t {
  kUnsettled,  ///< it may have used the right, for example before its boot
  kIdle,       ///< the right protects nothing of this node, so the peer may have it
  kAsking,
  kPromised,  ///< the peer has saved its promise
  kForced,    ///< a person has decided
  kRecorded,  ///< the witness has acknowledged this node's write
};

struct Tenures {
  std::map<std::string, Tenure, std::less<>> of{};  ///< a right that is not here is unsettled
  RightMap requests{};                              ///< the tokens of the promises that it wants
  std::optional<std::int64_t> forced_at{};          ///< the revision that the person has overruled

  bool operator==(const Tenures&) const = default;
};

/// This boot of the machine, and its place in the record; see Identity.
struct Boot {
  enum class Standing : std::uint8_t {
    kNew,       ///< the record has not named it yet
    kRecorded,  ///< it acts as the node
    kYielding,  ///< another boot has replaced it; it acts as the node only if it hears the peer
    kClone,     ///< a boot that hears the peer has replaced it
  };
  std::string id{};  ///< the first guard after the boot chooses it
  Standing standing = Standing::kNew;
  bool has_met_peer = false;

  bool operator==(const Boot&) const = default;
};

/// What outlasts a restart of the guard, but not a boot. The defaults are those after a boot.
struct BootMemory {
  Tenures tenures{};
  std::optional<std::int64_t> lease_end{};  ///< in milliseconds since the boot
  std::optional<std::int64_t> running{};    ///< Observation::running; it never falls in a hold
  bool is_leaving = false;
  bool is_peer_unguarded = false;                ///< the peer's addresses may be permanent
  std::optional<std::int64_t> peer_lease_end{};  ///< see PeerLease::known_end()
  Boot boot{};

  bool operator==(const BootMemory&) const = default;
};

/// One line each. Parsing takes both versions of the promises, and gives nothing for a later one.
std::string to_text(const Promises& promises);
std::string to_text(const BootMemory& memory);
std::optional<Promises> parse_promises(std::string_view text);
std::optional<BootMemory> parse_boot_memory(std::string_view text);

}  // namespace systole::witness
