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

namespace systole::crmd {

/// A request to the fencer that it has not answered.
struct PendingFence {
  std::string target;
  std::string action;
  std::string incarnation;  ///< of the target when it was asked for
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

/// Deciding when to plan, and carrying plans out. Used on the coordinator only.
struct Coordination {
  bool active = false;           ///< this node is the coordinator
  Milliseconds since{};          ///< when it became that (steady)
  bool described = false;        ///< wrote what describes the cluster
  std::set<NodeNumber> arrived;  ///< members whose entry in the configuration may be missing
  bool startup_over = false;     ///< nodes never seen are not waited for any longer
  bool dirty = false;            ///< something changed that a plan may depend on
  bool soft_dirty = false;       ///< attributes changed
  bool plan_again = false;       ///< the transition leaves something to do
  /// Work is left for a later plan: the last one failed, or a remote node could not be reached.
  bool retry_due = false;
  std::optional<Milliseconds> collecting_since;  ///< news for the next plan (steady)
  std::optional<Milliseconds> plan_timer;        ///< when that fires (steady)
  Milliseconds last_plan_at{};
  std::uint64_t plans = 0;
  /// When an operation was last refused for want of a connection (steady).
  std::optional<Milliseconds> unreachable_at;
  std::optional<PlanId> planning;
  /// The plan in question is used for its fencings alone, since operations are under way.
  bool only_fencings = false;
  std::uint32_t transitions = 0;  ///< transitions of this process so far
  std::optional<Transition> transition;
  OwedWorkTracker owed_work;  ///< of the latest transition
  /// Changes of the owed work that were multicast and not yet delivered. No plan is made meanwhile:
  /// it would repeat work that is done.
  std::uint32_t undelivered_owed_work = 0;
  /// Transition keys of orders sent and not yet delivered, or of cancellations not yet answered.
  std::set<std::string> sent;
  std::uint64_t next_fence = 1;
  std::map<FenceToken, PendingFence> fencing;
  /// By target and action: that a node is not let in says nothing of how to get rid of it.
  std::map<std::pair<std::string, std::string>, FailedFencings> failed_fencings;
  std::vector<PostponedFencing> postponed_fencings;
  /// Targets of whose fencing by others the group was told, until it has heard of it.
  std::set<std::string> telling;
};

/// What every member observes of fencings and of the coordinator.
struct Observations {
  /// Fencings that the fencers announced and the group has not recorded, by target.
  std::map<std::string, SeenFencing> fenced;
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
  Coordination& coordination;
  Observations& observations;
};

void check_invariants(const Coordination& coordination);

}  // namespace systole::crmd
