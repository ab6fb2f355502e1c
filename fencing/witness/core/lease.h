#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "fencing/witness/core/messages.h"
#include "lib/model/witness_times.h"

namespace systole::witness {

using base::Milliseconds;

/// This node's lease. It never ends later than one term from now. This is rule 6 in
/// doc/internals/witness.md; change tests/simulation/models/witness_lease.pml before this file.
class Lease {
 public:
  /// `run_id` must differ from that of each earlier guard of this node.
  Lease(std::string run_id, std::optional<Milliseconds> end)
      : run_id_(std::move(run_id)), end_(end) {}

  /// Call it in each step. After a change, answers to earlier questions no longer count.
  void set_term(Milliseconds term, Milliseconds now);
  /// A lease counts from the question, however late the answer comes. It lasts at most `limit`.
  void extend(Milliseconds asked_at, Milliseconds limit = model::kLongestTerm);
  /// Makes the next question when it is due.
  void ask(Milliseconds now);
  void ask_soon() { next_question_ = {}; }
  /// Returns false if the peer's question has had its answer already.
  bool answer(const LeaseMessage& peer, bool confirms);
  /// Takes the peer's answer. Returns when this node has asked that question.
  std::optional<Milliseconds> hear(const LeaseMessage& peer, Milliseconds now);

  Milliseconds term() const { return term_; }
  /// Nothing if this node has had no lease since its boot.
  std::optional<Milliseconds> end() const { return end_; }
  /// The kernel may keep an address until then. A short term needs more than kLifetimeAllowance,
  /// because the shortest lifetime is one second.
  Milliseconds address_end() const;
  bool is_valid(Milliseconds now) const { return now < end_; }
  bool is_peer_present(Milliseconds now) const { return now < peer_present_until_; }
  /// The peer has confirmed a question that was not asked before `time`.
  bool is_confirmed_since(Milliseconds time) const { return confirmed_question_ >= time; }
  /// The peer has left a question unconfirmed for a whole interval.
  bool needs_witness(Milliseconds now) const;
  const LeaseMessage& message() const { return message_; }

 private:
  std::string question_prefix() const;

  std::string run_id_;
  std::uint64_t terms_ = 0;  ///< counts the changes of term_
  Milliseconds term_{};
  std::optional<Milliseconds> end_;
  LeaseMessage message_;
  Milliseconds next_question_{};
  Milliseconds peer_present_until_{};
  std::optional<Milliseconds> confirmed_question_;
};

/// The latest time at which the peer's lease and its margin can end. This is rule 8.
class PeerLease {
 public:
  /// `end` is known_end() of the previous guard in this boot.
  PeerLease(Milliseconds now, std::optional<Milliseconds> end);

  /// The peer may have got a lease of this length until now.
  void assume_confirmed(Milliseconds now, Milliseconds term);
  /// The peer has named its term. That bounds the leases from before this node's boot.
  void learn_term(Milliseconds now, Milliseconds term);

  Milliseconds end() const { return std::max(end_, unknown_until_.value_or(end_)); }
  std::optional<Milliseconds> known_end() const {
    return unknown_until_ ? std::nullopt : std::optional(end_);
  }

 private:
  Milliseconds end_;
  std::optional<Milliseconds> unknown_until_;
};

}  // namespace systole::witness
