#include "crmd/shell/warnings/link_watch.h"

#include <algorithm>
#include <utility>

namespace systole::crmd {
namespace {

/// A link needs two answered pings to come up, and its pings are not in step with the others'.
constexpr std::uint64_t kPongsAfterReturn = 5;
/// After a silence of all links, one of them can be a ping ahead of another.
constexpr std::uint64_t kPongsAhead = 2;

std::uint64_t excess(std::uint64_t count, std::uint64_t other) {
  return count - std::min(count, other);
}

bool stayed_up(const cluster::LinkCounters& before, const cluster::LinkCounters& now) {
  return before.connected && now.connected && now.downs <= before.downs;
}

}  // namespace

bool LinkWatch::Peer::is_reached() const {
  return std::ranges::any_of(links,
                             [](const auto& link) { return link.second.counters.connected; });
}

LinkWatch::Peer LinkWatch::advance(const Peer& before,
                                   const std::vector<cluster::LinkCounters>& links, Time now) {
  using Verdict = LinkState::Verdict;
  Peer peer{.links = {}, .cut_off_at = before.cut_off_at};
  bool stayed_reachable = false;
  std::uint64_t new_pongs = 0;
  for (const cluster::LinkCounters& counters : links) {
    const auto known = before.links.find(counters.link);
    const Link& link = peer.links[counters.link] =
        known == before.links.end() ? Link() : known->second;
    if (!stayed_up(link.counters, counters)) continue;
    stayed_reachable = true;
    new_pongs = std::max(new_pongs, excess(counters.pongs, link.counters.pongs));
  }
  if (!stayed_reachable && before.is_reached()) peer.cut_off_at = now;
  for (const cluster::LinkCounters& counters : links) {
    Link& link = peer.links[counters.link];
    const cluster::LinkCounters old = std::exchange(link.counters, counters);
    const bool failed = old.connected && !stayed_up(old, counters);
    const bool still_out = stayed_reachable && !old.connected && !counters.connected;
    link.failed_alone = stayed_reachable && (failed || (still_out && link.failed_alone));
    // The first counters of a new link say nothing about how long it has been disconnected.
    const bool is_new = !before.links.contains(counters.link);
    const std::uint64_t missed = excess(new_pongs, excess(counters.pongs, old.pongs));
    link.pongs_elsewhere = still_out && !is_new ? link.pongs_elsewhere + missed : 0;
    if (counters.connected) {
      // A link that failed and came back between two readings is down for one of them.
      link.verdict = link.failed_alone && missed >= kPongsAhead ? Verdict::kDown : Verdict::kUp;
    } else if (link.pongs_elsewhere >= (link.failed_alone ? kPongsAhead : kPongsAfterReturn)) {
      link.verdict = Verdict::kDown;
    }
  }
  return peer;
}

std::vector<LinkWatch::Time> LinkWatch::update(const std::vector<cluster::LinkCounters>& counters,
                                               Time now) {
  std::map<base::NodeNumber, std::vector<cluster::LinkCounters>> by_peer;
  for (const cluster::LinkCounters& link : counters) by_peer[link.peer].push_back(link);
  std::map<base::NodeNumber, Peer> peers;
  std::vector<Time> interruptions;
  for (const auto& [number, links] : by_peer) {
    Peer& peer = peers[number] = advance(peers_[number], links, now);
    if (!peer.cut_off_at || !peer.is_reached()) continue;
    interruptions.push_back(*peer.cut_off_at);
    peer.cut_off_at.reset();
  }
  peers_ = std::move(peers);
  return interruptions;
}

std::vector<LinkState> LinkWatch::states() const {
  std::vector<LinkState> states;
  for (const auto& [number, peer] : peers_) {
    for (const auto& [id, link] : peer.links) states.push_back({number, id, link.verdict});
  }
  return states;
}

bool LinkWatch::is_undecided() const {
  const auto is_open = [](const auto& entry) {
    const Link& link = entry.second;
    return link.counters.connected == (link.verdict == LinkState::Verdict::kDown);
  };
  return std::ranges::any_of(peers_, [&](const auto& entry) {
    return entry.second.is_reached() && std::ranges::any_of(entry.second.links, is_open);
  });
}

}  // namespace systole::crmd
