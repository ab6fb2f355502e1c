#pragma once

#include <cstdint>
#include <string>

#include "agents/native/mirror/core/link_check.h"
#include "agents/native/mirror/core/repairs.h"
#include "agents/native/mirror/core/rollback.h"
#include "agents/native/mirror/core/stall.h"
#include "agents/native/mirror/core/verification.h"
#include "agents/native/mirror/core/window_rule.h"
#include "agents/native/mirror/core/witness_rule.h"
#include "agents/native/mirror/core/write_watch.h"
#include "lib/model/mirror_report.h"

namespace systole::mirror {

/// The agent's parameters. Zero turns each off.
struct Limits {
  Seconds stall_limit{};
  std::int64_t verify_days = 0;
};

/// What the agent, DRBD's handler and the commands ask of the watcher.
enum class Request : std::uint8_t {
  kNone,
  kPromote,     ///< may the copy be promoted now? The asker repeats this while it waits.
  kWriteAlone,  ///< the question of DRBD's handler
  kConsent,     ///< a person wants to go on with this copy
  kPause,       ///< no repairs for now; the answer is yes when none is running
  kRelease,
  kConnect,  ///< may the agent connect a copy that it has just started?
  kDiscard,  ///< a person gives this copy up; the answer is yes when no rollback is left
};

enum class Answer : std::uint8_t { kYes, kNo, kWait };

/// All but `job` and `answer` describe a lasting state, which the watcher keeps published.
struct Decision {
  std::string state{};  ///< see lib/model/mirror_report.h
  model::MirrorReport report{};
  PeerMessage message{};
  bool can_serve = false;      ///< it gets a promotion score
  bool wants_fencing = false;  ///< of this node
  Proof proof = Proof::kNone;
  Job job = Job::kNone;
  Answer answer = Answer::kYes;
  GuardQuestion question = GuardQuestion::kNone;  ///< for the next observation
  std::optional<WriteCount> count{};              ///< to be stored
  Rollback rollback = Rollback::kNone;
  bool wants_link_test = false;
  int source_failures = 0;  ///< to be stored
};

/// All decisions about the copy of a mirror on this node.
class Copy {
 public:
  /// `source_failures` is the last Decision::source_failures of this boot.
  Copy(const std::string& run_id, VerifyRecord record, int source_failures = 0)
      : window_rule_(run_id),
        rollback_(run_id),
        source_failures_(source_failures),
        verification_(record) {}

  Decision step(const Observation& seen, const Limits& limits, Request request = Request::kNone);

  const VerifyRecord& record() const { return verification_.record(); }
  /// Whether a command has asked for a pause of the repairs.
  bool is_held(Milliseconds now) const { return repairs_.is_paused(now); }

 private:
  void observe(const Observation& seen);
  void consent(const Observation& seen);
  Proof proof(const Observation& seen) const;
  bool may_take_over(const Observation& seen) const;
  bool is_complete(const Observation& seen) const;
  bool may_write_alone(const Observation& seen) const;
  bool can_serve(const Observation& seen) const;
  bool is_barred_by_rollback() const { return rollback_.has_gone_back() && !has_consent_; }
  bool may_connect() const {
    return rollback_.finding() == Rollback::kNone && !source_failures_.forbid_resync();
  }
  bool takes_over(const Observation& seen) const;
  bool has_split_brain(const Observation& seen) const;
  bool wants_fencing(const Observation& seen, const Limits& limits) const;
  PeerMessage message_of(const Observation& seen) const;
  std::string state_of(const Observation& seen) const;
  model::MirrorReport report_of(const Observation& seen);
  Answer answer_to(const Observation& seen, Request request) const;

  // One of these two decides, depending on whether the cluster has a witness.
  WindowRule window_rule_;
  WitnessRule witness_rule_;
  RollbackDetector rollback_;
  Repairs repairs_;
  SourceFailures source_failures_;
  StallDetector stall_;
  WriteWatch writes_;
  LinkCheck link_;
  Verification verification_;

  Milliseconds promoting_until_{};
  /// The peer has been allowed to write alone. These three last until the copies connect again.
  bool has_rival_ = false;
  bool found_split_brain_ = false;
  bool has_consent_ = false;
  bool is_low_on_space_ = false;
  Stopwatch running_;
  Stopwatch diskless_;
  Stopwatch suspended_;
  Stopwatch blocked_;
  Stopwatch superseded_;
};

}  // namespace systole::mirror
