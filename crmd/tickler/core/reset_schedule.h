#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <vector>

#include "crmd/tickler/core/connection.h"
#include "lib/base/duration.h"

namespace systole::tickler {

using base::Milliseconds;

/// An agent announces its address just after adding it. A peer that has not heard that yet sends
/// its answer to the old node.
inline constexpr Milliseconds kAnnouncementTime{50};

/// After this time, a connection is reset although nothing listens on its port.
inline constexpr Milliseconds kListenerPatience{120'000};

/// The pauses between the rounds of tickles. Linux answers one tickle of a connection in 500 ms
/// (net.ipv4.tcp_invalid_ratelimit), so an earlier second round would be wasted.
inline constexpr std::array kRoundPauses = {Milliseconds(510), Milliseconds(2500),
                                            Milliseconds(12'000)};

/// When the lost connections of one address get their tickles.
///
/// A connection waits until its port has a listener, so that the client's next attempt succeeds.
/// The end of the resource's start would be too late: a unit can serve for seconds before that.
class ResetSchedule {
 public:
  /// Ignores those that it has already.
  void add(const Connections& lost, Milliseconds now);
  /// These connections exist on this node, so they get no more tickles.
  void forget(const Connections& live);

  void note_listeners(const Ports& ports, Milliseconds now);
  bool has_due_round(Milliseconds now) const;
  /// The connections to tickle now. They are forgotten after their last round.
  Connections take_due(Milliseconds now);

  /// When to call the three functions above again. Nothing if no connection is left.
  std::optional<Milliseconds> next_step() const;
  Connections all() const;
  /// The ports of the connections that wait for a listener.
  Ports waiting_ports() const;

 private:
  struct Batch {
    Connections connections;
    Milliseconds due{};
    std::size_t rounds = 0;  ///< that are done
  };

  Connections waiting_;  ///< for a listener
  Milliseconds waiting_since_{};
  Milliseconds next_look_{};  ///< for the listeners
  std::vector<Batch> batches_;
};

}  // namespace systole::tickler
