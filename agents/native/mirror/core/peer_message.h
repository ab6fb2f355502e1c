#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace systole::mirror {

/// With the name of the mirror, the transient node attribute that has a PeerMessage.
inline constexpr std::string_view kPeerMessagePrefix = "systole-peer-";

/// What the watcher of one copy tells the other. A message can be late by any time, so each promise
/// names the token that it answers.
struct PeerMessage {
  /// Changes whenever earlier answers must stop counting.
  std::string token{};
  std::optional<std::int64_t> window_seconds{};  ///< the the takeover window that the sender wants
  /// The sender's DRBD counts the copy with this token as up to date, and the sender grants its
  /// takeover window.
  std::string confirms{};
  /// The sender has given up its takeover window in favour of the copy with this token.
  std::string yields_to{};

  bool is_linked = false;
  bool is_connecting = false;
  bool is_primary = false;
  bool asks = false;      ///< it wants to write alone
  bool is_alone = false;  ///< it may write alone, and perhaps has
  bool can_serve = false;
  bool is_ready = false;  ///< its window is open, and its disk has been working for a while
  bool has_split_brain = false;
  bool is_intact = false;     ///< its disk could be the source of a resync
  bool has_stopped = false;   ///< DRBD is down there, and the watcher has ended
  bool uses_witness = false;  ///< neither a timer nor a fencing lets it write alone

  bool operator==(const PeerMessage&) const = default;
};

std::string to_text(const PeerMessage& message);
std::optional<PeerMessage> parse_peer_message(std::string_view text);

}  // namespace systole::mirror
