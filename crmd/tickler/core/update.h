#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crmd/tickler/core/connection.h"

namespace systole::tickler {

/// The process group of the ticklers. No other daemon is a member.
inline constexpr const char* kTicklerGroup = "systole-tickler";

/// A message of that group: a change of the list of one address.
struct Update {
  enum class Kind : std::uint8_t {
    kWhole,    ///< the sender holds the address, and `added` replaces the list
    kChanges,  ///< the sender holds the address
    kNotHeld,  ///< the sender does not hold the address, or no longer
  };

  Kind kind = Kind::kWhole;
  Address address{};
  Connections added{};
  Connections removed{};
  /// The ports whose lost connections the sender does not reset yet, for lack of a listener.
  Ports waiting_ports{};

  bool operator==(const Update&) const = default;
};

/// The bytes are the version 1, the kind, the size of an address, the address, and the three lists.
/// A list has its length in 4 bytes, and its entries in ascending order. A connection is the peer's
/// port, the own port, and the peer's address. Numbers are in network order.
std::string encode(const Update& update);

/// Nothing for another version, and for bytes that encode() does not write.
std::optional<Update> decode_update(std::string_view bytes);

}  // namespace systole::tickler
