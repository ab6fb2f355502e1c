#pragma once

#include <string>
#include <vector>

#include "agents/native/mirror/core/copy.h"

namespace systole::mirror {

inline constexpr int kWindow = 98;

/// A core with its inputs, which a test changes as DRBD and the cluster would.
struct Side {
  explicit Side(const std::string& run_id) : copy(run_id, {}) {}

  Answer step(Request request = Request::kNone) {
    seen.witness.permits = owns_right && last.question != GuardQuestion::kNone;
    last = copy.step(seen, limits, request);
    if (can_store_count && last.count) seen.counts.own = last.count;
    seen.was_invalidated = false;
    seen.events = {};
    if (last.job != Job::kNone) jobs.emplace_back(last.job, seen.now / Seconds(1));
    return last.answer;
  }
  bool may_write_alone() { return step(Request::kWriteAlone) == Answer::kYes; }

  void lose_link() {
    seen.drbd.link = Link::kConnecting;
    seen.drbd.peer_disk = DiskState::kUnknown;
    seen.drbd.is_peer_primary = false;
    seen.drbd.is_suspended = seen.drbd.is_primary;
  }

  void reboot(DiskState disk, DiskState peer_disk = DiskState::kUnknown) {
    copy = Copy(last.message.token + "-next", {});
    seen.drbd = {.link = Link::kConnecting, .disk = disk, .peer_disk = peer_disk};
    last = {};
  }

  Copy copy;
  Observation seen{.cluster = {.is_known = true,
                               .has_quorum = true,
                               .is_in_maintenance = false,
                               .fencing = Fencing::kStopsNode,
                               .fencing_time = Seconds(kWindow),
                               .is_peer_all_current = true}};
  Limits limits{Seconds(40), 30};
  Decision last;
  bool is_paused = false;
  bool owns_right = false;  ///< its guard does
  bool can_store_count = true;
  std::vector<std::pair<Job, std::int64_t>> jobs;  ///< with their second
};

/// A healthy mirror whose watchers hear each other, until a test says otherwise.
struct Pair {
  Pair() {
    primary.seen.drbd.is_primary = true;
    connect();
    pass(20);
  }

  void connect() {
    for (Side* side : {&primary, &standby}) {
      side->seen.drbd = {.link = Link::kEstablished,
                         .is_primary = side->seen.drbd.is_primary,
                         .is_peer_primary = other(*side).seen.drbd.is_primary,
                         .disk = DiskState::kUpToDate,
                         .peer_disk = DiskState::kUpToDate};
    }
  }

  void lose_link() {
    primary.lose_link();
    standby.lose_link();
  }

  void lose_contact() {
    can_talk = false;
    for (Side* side : {&primary, &standby}) {
      side->seen.cluster.peer_node = PeerNode::kAbsent;
      side->seen.cluster.peer.reset();
      side->seen.counts.peer.reset();
    }
  }

  void split() {
    lose_link();
    lose_contact();
  }

  void pass(int seconds) {
    for (int i = 0; i < 2 * seconds; ++i) {
      Side& side = i % 2 == 0 ? primary : standby;
      side.seen.now += Seconds(1);
      ++side.seen.wall_seconds;
      if (can_talk) {
        side.seen.cluster.peer_node = PeerNode::kOnline;
        side.seen.cluster.peer = parse_peer_message(to_text(other(side).last.message));
        side.seen.counts.peer = other(side).seen.counts.own;
      }
      if (!side.is_paused) side.step();
    }
  }

  Side& other(const Side& side) { return &side == &primary ? standby : primary; }

  Side primary{"a"};
  Side standby{"b"};
  bool can_talk = true;
};

}  // namespace systole::mirror
