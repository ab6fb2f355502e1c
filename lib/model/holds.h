#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "lib/model/graph.h"
#include "lib/model/waits.h"

/// Which actions of a plan must wait, because the plan was made while other work was unfinished.
/// Decision 0032 gives the rules and the argument for their safety.
namespace systole::model {

/// The task of a fencing that is in flight, whether or not a transition still waits for it.
inline constexpr std::string_view kFencingInFlight = "fencing";

/// An operation or fencing that is in flight, or that an earlier plan is still going to start.
struct UnfinishedWork {
  std::string resource;  ///< as the executor knows it; empty for a fencing
  std::string task;
  std::string node;
  /// The other nodes that it involves: the holder of a remote node's connection, and the two ends
  /// of a migration.
  std::vector<std::string> other_nodes{};
  /// The ties under which it was started (lib/model/kept_ties.h); empty if it had none.
  std::string kept_ties{};
};

/// The work that an action of the kind kResource or kFence is.
UnfinishedWork work_of(const GraphAction& action);

Wait wait_for(const UnfinishedWork& work, WaitReason reason);

struct Holds {
  /// For each synapse: the index of the unfinished work that it waits for. The index after the last
  /// one stands for actions of the plan itself.
  std::vector<std::optional<std::size_t>> waits_for;
  std::vector<WaitReason> reasons;  ///< for each synapse that waits
  /// Some actions wait for probes or connections of the plan itself, so another plan must follow.
  bool awaits_own_actions = false;
  /// The synapses that count as done although they do not run. They are probes on a remote node
  /// that is still being connected, of resources that are already running elsewhere.
  std::vector<std::size_t> skipped;
  /// The primitives whose planned state may be wrong, by configured id.
  std::set<std::string, std::less<>> uncertain;

  /// `resource` may have the number of an instance.
  bool is_uncertain(std::string_view resource) const;
  /// What the synapse waits for, if it is held. `work` is what find_holds() was given.
  std::optional<Wait> wait_at(std::size_t place, const std::vector<UnfinishedWork>& work) const;
};

/// The cost is linear in the sizes of the graph, its ties and `work`. Each unit with work that has
/// kept ties adds the number of units that are tied to it.
Holds find_holds(const TransitionGraph& graph, const std::vector<UnfinishedWork>& work);

/// Whether an action that is not held would change a unit that is tied to `work`. This is the
/// invariant of overlapping transitions, computed without the rules that establish it. The cost is
/// linear.
bool acts_on_tied_units(const TransitionGraph& graph, const Holds& holds,
                        const std::vector<UnfinishedWork>& work);

}  // namespace systole::model
