#pragma once

#include <gtest/gtest.h>

#include "fencing/witness/core/guard.h"

namespace systole::witness {

using namespace std::chrono_literals;

/// This is the tick of a guard with a tolerance of 3 s or more.
inline constexpr Milliseconds kGuardTick = kLongestGuardTick;

struct GuardedNode {
  GuardedNode(const std::string& name, const std::string& peer)
      : guard(name, {}, {}, {}),
        seen{.name = name,
             .id = "x",
             .is_peer_member = true,
             .has_manager = true,
             .configuration = {.peer = peer,
                               .has_quorum = true,
                               .fences_by_lease = true,
                               .mirrors = {"db", "web"}},
             .copies = {{"db", CopyState::kInSync}, {"web", CopyState::kInSync}},
             .saved = disk} {}

  bool has_lease() const { return seen.now < last.lease_end; }
  bool is_sole() const { return last.report.is_sole; }

  void boot() {
    guard = Guard(seen.name + std::to_string(seen.now.count()), seen.now, disk, {});
    seen.saved = disk;
    seen.in_kernel = 0;
    wish.reset();
  }

  void restart() {
    guard = Guard("restarted", seen.now, disk,
                  parse_boot_memory(to_text(guard.memory())).value_or(BootMemory()));
  }

  Promises disk;
  Guard guard;
  Observation seen;
  Decision last;
  std::optional<Asked> wish;  ///< repeated in each tick
  bool got_yes = false;
  bool is_running = true;
  bool is_heard = true;  ///< its messages arrive
  bool is_old = false;   ///< its messages have the words of release 0.6
  bool reaches_witness = true;
  bool has_disk = true;
  bool corosync_hangs = false;
  bool gets_results = true;
  std::optional<RecordResult> late_result;
};

/// Node a serves, and b is idle. Messages and calls take no time.
struct Guards : testing::Test {
  Guards() {
    a.seen.in_kernel = 1;
    pass(10s);
  }

  RecordResult call(const RecordCall& wanted) {
    if (is_full && wanted.kind != RecordCall::Kind::kRead) return {.trouble = "silent"};
    const bool writes =
        wanted.kind == RecordCall::Kind::kWrite && wanted.revision == record.revision;
    if (writes) record = {.record = wanted.record, .revision = record.revision + 1};
    RecordResult result = record;
    result.was_written = writes;
    return result;
  }

  bool step(GuardedNode& node, const Event& event) {
    const Decision decision = node.last = node.guard.step(node.seen, event);
    if (decision.probes_corosync && !node.corosync_hangs)
      node.seen.corosync_answered_at = node.seen.now;
    if (node.has_disk) node.disk = node.guard.promises();
    node.seen.saved = node.disk == node.guard.promises() ? std::optional(node.disk) : std::nullopt;
    GuardedNode& other = &node == &a ? b : a;
    if (decision.message && node.seen.is_peer_member == true && node.is_heard && other.is_running) {
      PeerMessage message = parse_peer_message(to_text(*decision.message)).value_or(PeerMessage());
      if (node.is_old) message.lease.term.reset();
      step(other, message);
    }
    if (!decision.call) return decision.says_yes;
    const RecordResult result =
        node.reaches_witness ? call(*decision.call) : RecordResult{.trouble = "silent"};
    if (node.gets_results) step(node, result);
    node.late_result = result;
    return decision.says_yes;
  }

  void pass(Milliseconds time) {
    for (Milliseconds tick{}; time > 0s; time -= tick) {
      tick = std::min(a.last.tick, b.last.tick);
      a.seen.now = b.seen.now += tick;
      for (GuardedNode* node : {&b, &a}) {
        if (node->is_running) node->got_yes = step(*node, node->wish ? Event(*node->wish) : Tick{});
      }
      EXPECT_FALSE(a.is_running && b.is_running && a.is_sole() && b.is_sole());
      EXPECT_FALSE(!b.guard.promises().deposed.empty() && !a.is_sole() && a.has_lease());
    }
  }

  /// Returns how long it has taken, or a minute.
  template <typename Condition>
  Milliseconds pass_until(Condition condition) {
    const Milliseconds began = a.seen.now;
    while (!condition() && a.seen.now < began + 60s) pass(1ms);
    return a.seen.now - began;
  }

  void set_tolerance(Milliseconds tolerance) {
    a.seen.tolerance = b.seen.tolerance = tolerance;
    pass(40s);
  }

  void split() {
    a.seen.is_peer_member = b.seen.is_peer_member = false;
    a.wish = b.wish = Asked{model::GuardRequest::kDepose};
  }

  void meet() {
    for (GuardedNode* node : {&a, &b}) {
      node->seen.is_peer_member = node->is_running = true;
      node->wish.reset();
    }
  }

  void kill(GuardedNode& node) {
    node.is_running = false;
    split();
  }

  void set_copies(const std::string& mirror, CopyState on_a, CopyState on_b) {
    a.seen.copies[mirror] = on_a;
    b.seen.copies[mirror] = on_b;
  }

  void write_alone(GuardedNode& node, const std::string& mirror = "db") {
    set_copies(mirror, CopyState::kUnknown, CopyState::kUnknown);
    node.wish = Asked{model::GuardRequest::kWriteAlone, mirror};
    pass(5s);
  }

  void resync() {
    meet();
    for (const char* mirror : {"db", "web"})
      set_copies(mirror, CopyState::kInSync, CopyState::kInSync);
    pass(5s);
  }

  void set_witness(bool works) { a.reaches_witness = b.reaches_witness = works; }
  std::string owners() const { return list_text(record.record.owners); }
  std::string_view holder() const { return record.record.owner_of(kSoleRight); }

  GuardedNode a{"a", "b"};
  GuardedNode b{"b", "a"};
  RecordResult record{.revision = 2};
  bool is_full = false;
};

}  // namespace systole::witness
