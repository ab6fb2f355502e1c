#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/attributes/attribute_state.h"
#include "crmd/core/membership/membership_state.h"
#include "crmd/core/operations/operation_state.h"
#include "crmd/core/replication/agreement_state.h"
#include "crmd/core/replication/replica.h"
#include "crmd/core/transition/owed_work.h"
#include "crmd/core/transition/transition.h"
#include "crmd/core/wire/step.h"
#include "crmd/core/wire/types.h"
#include "lib/model/holds.h"
#include "lib/model/kept_ties.h"
#include "lib/model/waits.h"

namespace systole::crmd {

/// A request to the fencer that it has not answered.
struct PendingFence {
  std::string target;
  std::string action;
  std::string incarnation;  ///< of the target when it was asked for
  std::string stamp;        ///< as in message::Fenced
  std::uint32_t action_id = 0;
  std::uint32_t transition = 0;
  std::string device_digests;  ///< as in message::Fenced
  std::string open_device_digests;
  /// When a device said that it succeeded, although the target is alive as far as is known.
  std::optional<Milliseconds> succeeded_at;
  bool doubted = false;  ///< the group was told that the target is alive
  bool told = false;     ///< the group was told that the target was fenced
};

/// Fencings of one kind of a target that failed, since the last that did not.
struct FailedFencings {
  int count = 0;
  Milliseconds next_try{};  ///< steady
  bool cancelled = false;   ///< the last one ended because the target's fencer had rejoined
};

/// Successful fencings of a node after which no plan has found it clean; see repeated_fencings.h.
struct UnconfirmedFencing {
  int count = 0;
  // Of the latest one.
  std::uint64_t last_plan = 0;  ///< Coordination::plans
  Milliseconds next_try{};      ///< steady
  std::string remote_incarnation;
  cib::Version version;
  bool reported = false;  ///< the log says that another fencing is withheld
};

/// A fencing of a transition that waits for the time at which it may be tried again.
struct PostponedFencing {
  std::uint32_t transition = 0;
  model::GraphAction action;
};

/// A fencing that the fencers have announced.
struct SeenFencing {
  message::Fenced fenced;
  Milliseconds at{};  ///< steady
  bool by_hand = false;
  bool doubted = false;  ///< the group was told that the target is alive
  /// Corosync has not delivered this node's ping since, so it may not have missed the target yet.
  bool awaits_ring = false;
};

/// What the others wait for from the coordinator since something happened that it has to act upon.
enum class AwaitedWord : std::uint8_t {
  kNone,
  kAny,     ///< any message of its
  kAsked,   ///< a question was sent, and is not delivered
  kAnswer,  ///< the group has the question
};

/// A plan that is being carried out.
struct RunningTransition {
  Transition transition;
  OwedWorkTracker owed_work;
  std::optional<model::TieWriter> ties{};  ///< made when the first operation needs it
};

/// Why another plan is needed. Each value includes the effects of those before it. The need only
/// rises (raise_need) until a plan is requested.
enum class PlanNeed : std::uint8_t {
  kNone,
  /// The last plan failed, or a remote node could not be reached. No plan is requested for this
  /// alone, but the coordinator is not idle.
  kRetry,
  /// The running transitions are right, but there may be work that none of them does.
  kFollowUp,
  /// Attributes have changed. The running transitions start only the actions that are ready.
  kAttributes,
  /// Something else has changed that a plan may depend on. The running transitions wind down, and
  /// a plan that is being made is dropped.
  kOutdated,
};

/// A plan that the planner has not delivered yet.
struct PlanRequest {
  PlanId id;
  std::vector<model::UnfinishedWork> unfinished;  ///< when it was requested
};

/// The actions that the latest plan has left to a later one.
struct HeldWork {
  model::Waits waits;
  /// The nodes whose fencings hold actions. The end of each one needs another plan.
  std::set<std::string> fence_targets;
};

/// See shown_waits.h.
struct ShownWaits {
  enum class Timer : std::uint8_t { kOff, kArmed, kFired };
  Timer timer = Timer::kOff;
  std::optional<model::Waits> sent;  ///< absent: the status may show those of another coordinator
};

/// Deciding when to plan, and carrying plans out. Used on the coordinator only.
struct Coordination {
  bool active = false;           ///< this node is the coordinator
  Milliseconds since{};          ///< when it became that (steady)
  bool described = false;        ///< wrote what describes the cluster
  std::set<NodeNumber> arrived;  ///< members whose entry in the configuration may be missing
  bool startup_over = false;     ///< nodes never seen are not waited for any longer
  PlanNeed need = PlanNeed::kNone;
  std::optional<Milliseconds> collecting_since;  ///< news for the next plan (steady)
  std::optional<Milliseconds> plan_timer;        ///< when that fires (steady)
  Milliseconds last_plan_at{};
  Milliseconds planning_time{};  ///< what the last plan took
  std::uint64_t plans = 0;
  /// When an operation was last refused for want of a connection (steady).
  std::optional<Milliseconds> unreachable_at;
  std::optional<PlanRequest> planning;
  HeldWork held;
  model::Waits refused;  ///< by the interlock; see refusals.h
  model::Waits leftover_claims;
  ShownWaits shown;
  std::uint32_t transitions = 0;  ///< transitions of this process so far
  /// By number. No two of them act on resources that are tied to each other, which is checked
  /// when one is added.
  std::map<std::uint32_t, RunningTransition> running;
  /// Changes of the owed work or of the waits that were multicast and not yet delivered. No plan is
  /// made meanwhile: it would repeat work that is done.
  std::uint32_t undelivered_owed_work = 0;
  /// Transition keys of orders sent and not yet delivered.
  std::set<std::string> sent;
  /// Cancellations that are not answered yet, by transition key.
  std::map<std::string, model::UnfinishedWork> cancelling;
  std::set<std::string> holding_writes;  ///< nodes; see held_stops.h
  std::uint64_t next_fence = 1;
  std::map<FenceToken, PendingFence> fencing;
  /// By target and action: that a node is not let in says nothing of how to get rid of it.
  std::map<std::pair<std::string, std::string>, FailedFencings> failed_fencings;
  std::vector<PostponedFencing> postponed_fencings;
  std::map<std::string, UnconfirmedFencing> unconfirmed_fencings;  ///< by target
  /// Targets of whose fencing by others the group was told, until it has heard of it.
  std::set<std::string> telling;
};

/// What every member observes of fencings and of the coordinator.
struct Observations {
  /// Fencings that the fencers announced and the group has not recorded, by target.
  std::map<std::string, SeenFencing> fenced;
  /// The targets of the fencings that the local fencer knows to be in flight, without unfencings.
  std::set<std::string> fence_targets;
  /// interlock::fencing_stamp() from when each of them was first listed, until its result.
  std::map<std::string, std::string> launch_stamps;
  AwaitedWord awaited_word = AwaitedWord::kNone;
};

/// This part changes no replicated state: it acts by multicasting.
struct TransitionContext : Step {
  const Replica& replica;
  const Agreement& agreement;
  const LocalQuorum& quorum;
  const Members& members;
  const Attributes& attributes;
  const Operations& operations;
  const interlock::Ledger& ledger;
  Coordination& coordination;
  Observations& observations;
};

/// Whether that transition is running and waits for the end of that action.
bool awaits_action(const Coordination& coordination, std::uint32_t transition,
                   std::uint32_t action);

void raise_need(Coordination& coordination, PlanNeed need);

/// An action of the transition has ended, or the transition itself. A plan that was requested after
/// this transition's may have left actions out because of it, so another plan is needed.
void note_progress(Coordination& coordination, std::uint32_t transition);

void check_invariants(const Coordination& coordination);

}  // namespace systole::crmd
