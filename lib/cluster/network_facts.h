#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "lib/base/ids.h"

/// What Corosync's statistics say about the network, as plain values. See cmap_keys(7).
namespace systole::cluster {

/// Corosync updates the age of the token, and notifies of changed statistics, this often.
inline constexpr std::chrono::milliseconds kStatisticsInterval{1500};

/// One knet link from this node to a peer.
struct LinkCounters {
  base::NodeNumber peer;
  std::uint32_t link = 0;
  bool connected = false;
  std::uint64_t downs = 0;  ///< how often it went down
  std::uint64_t pongs = 0;  ///< answers of the peer to knet's pings
};

/// The timeouts in effect, and the members.
struct RingFacts {
  std::chrono::milliseconds token{};
  std::chrono::milliseconds consensus{};
  std::chrono::milliseconds hold{};          ///< an idle ring passes the token this often
  std::chrono::milliseconds ping_timeout{};  ///< the shortest of all links; zero without knet
  std::uint32_t members = 0;
  std::string membership{};  ///< changes whenever a node joins or leaves

  /// The silence after which Corosync forms a membership without a node.
  std::chrono::milliseconds limit() const { return token + consensus; }
};

/// A change of one of the statistics about the token.
struct TokenSample {
  enum class Kind : std::uint8_t {
    kAge,    ///< the time since the token was last received
    kLost,   ///< the token timed out; there is no length
    kPause,  ///< the time between two runs of a timer that is due after a third of the timeout
  };
  Kind kind = Kind::kAge;
  std::chrono::milliseconds length{};
};

}  // namespace systole::cluster
