#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "lib/cluster/network_facts.h"

namespace systole::crmd {

struct LinkState {
  enum class Verdict : std::uint8_t { kUnknown, kUp, kDown };
  base::NodeNumber peer;
  std::uint32_t link = 0;
  Verdict verdict = Verdict::kUnknown;

  bool operator==(const LinkState&) const = default;
};

/// Tells a broken link from a peer that is gone. Pure: counters and times are inputs.
///
/// The links of a node that dies or boots change one after the other, so "disconnected while
/// another link is connected" is not enough. A link is down only when the peer has since answered
/// more pings on another link. That also covers a pause, which ends only the links with a short
/// timeout. While no link reaches a peer, the verdicts stay as they were.
class LinkWatch {
 public:
  using Time = std::chrono::steady_clock::time_point;

  /// Takes the counters of all links. For each peer that is reached again after all its links were
  /// down, the result has the time at which they were found down.
  std::vector<Time> update(const std::vector<cluster::LinkCounters>& counters, Time now);

  /// Ascending by peer and link.
  std::vector<LinkState> states() const;

  /// Whether a verdict waits for newer counters.
  bool is_undecided() const;

 private:
  struct Link {
    cluster::LinkCounters counters;
    LinkState::Verdict verdict = LinkState::Verdict::kUnknown;
    /// It failed while the peer stayed reachable. Otherwise it may just be slower to come up.
    bool failed_alone = false;
    std::uint64_t pongs_elsewhere = 0;  ///< beyond its own, since it was found disconnected
  };
  struct Peer {
    std::map<std::uint32_t, Link> links;
    std::optional<Time> cut_off_at;

    bool is_reached() const;
  };

  static Peer advance(const Peer& before, const std::vector<cluster::LinkCounters>& links,
                      Time now);

  std::map<base::NodeNumber, Peer> peers_;
};

}  // namespace systole::crmd
