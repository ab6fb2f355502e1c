#pragma once

#include <optional>
#include <string>

#include "fencing/witness/core/messages.h"
#include "lib/base/duration.h"

namespace systole::witness {

using base::Milliseconds;

/// This node's lease, and what it knows about that of its peer. This is rule 6 in
/// doc/internals/witness.md; tests/models/witness_lease.pml has its timing.
class Lease {
 public:
  /// `run_id` must differ from that of each earlier guard of this node.
  Lease(std::string run_id, Milliseconds now, std::optional<Milliseconds> end)
      : run_id_(std::move(run_id)), end_(end), peer_unconfirmed_since_(now) {}

  /// A lease counts from the question, however late the answer comes.
  void extend(Milliseconds asked_at);
  /// Makes the next question when it is due.
  void ask(Milliseconds now);
  void ask_soon() { next_question_ = {}; }
  /// Answers the peer's question, and takes its answer. Returns when this node has asked the
  /// question that the peer has answered.
  std::optional<Milliseconds> hear(const LeaseMessage& peer, bool confirms, Milliseconds now);
  /// The peer may have got a lease until now, for example from the witness.
  void assume_peer_confirmed(Milliseconds now) { peer_unconfirmed_since_ = now; }

  /// Nothing if this node has had no lease since its boot.
  std::optional<Milliseconds> end() const { return end_; }
  bool is_valid(Milliseconds now) const { return now < end_; }
  bool is_peer_present(Milliseconds now) const { return now < peer_present_until_; }
  /// The peer has confirmed a question that was not asked before `time`.
  bool is_confirmed_since(Milliseconds time) const { return confirmed_question_ >= time; }
  /// The peer's lease has ended, and so has the margin.
  bool has_peer_expired(Milliseconds now) const;
  const LeaseMessage& message() const { return message_; }

 private:
  std::string run_id_;
  std::optional<Milliseconds> end_;
  LeaseMessage message_;
  Milliseconds next_question_{};
  Milliseconds peer_present_until_{};
  std::optional<Milliseconds> confirmed_question_;
  /// No question that the peer has asked after this time has been or can have been confirmed.
  Milliseconds peer_unconfirmed_since_;
};

}  // namespace systole::witness
