#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::witness {

/// What a guard keeps on its disk. Only a waiver waits for the disk, so a node with a full or
/// stalled /var can still take over.
struct Promises {
  std::string waiver{};    ///< the peer's token: this node does not take the record
  std::string deposed{};   ///< a token: the peer counts as fenced, and has not accepted that yet
  bool overrides = false;  ///< a person has made this node sole, and the record does not say so yet
  std::string id{};        ///< of the record
  std::optional<std::int64_t> revision{};  ///< the highest that this node has seen

  bool operator==(const Promises&) const = default;
};

/// What outlasts a restart of the guard, but not a boot. The defaults are those after a boot.
struct BootMemory {
  bool holds = false;       ///< the witness has acknowledged this node's write of its own name
  std::string request{};    ///< the token of the waiver that this node wants or uses
  bool is_granted = false;  ///< the peer has saved that waiver
  /// No mirror has writes from an earlier boot that only this node's being sole protects.
  bool is_past_settled = false;
  std::string owed{};  ///< the mirrors that may have written alone, separated by commas
  std::optional<std::int64_t> lease_end{};  ///< in milliseconds since the boot
  std::optional<std::int64_t> running{};    ///< Observation::running; it never falls in a hold
  bool is_leaving = false;
  bool is_peer_unguarded = false;  ///< the peer's addresses may be permanent

  bool operator==(const BootMemory&) const = default;
};

/// One line each. Parsing gives nothing for another version.
std::string to_text(const Promises& promises);
std::string to_text(const BootMemory& memory);
std::optional<Promises> parse_promises(std::string_view text);
std::optional<BootMemory> parse_boot_memory(std::string_view text);

}  // namespace systole::witness
