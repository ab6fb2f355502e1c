#include "crmd/what_if/simulation.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "crmd/facts/fence_agents.h"
#include "crmd/facts/split_turns.h"
#include "crmd/facts/witness_reports.h"
#include "crmd/what_if/ending.h"
#include "lib/base/check.h"
#include "lib/base/strings.h"
#include "lib/model/scalars.h"
#include "lib/model/witness.h"
#include "policy/status/queries.h"
#include "policy/status/stateless.h"

namespace systole::crmd::what_if {

namespace {

using facts::Quorum;
using prediction::ClusterModel;
using prediction::OutageCause;
using prediction::Prediction;
using std::chrono::milliseconds;

/// A head start below this does not decide a race: the partitions notice the split at slightly
/// different times, and their devices are not equally fast.
constexpr milliseconds kDecisiveLead{1000};

bool contains(const NodeNames& nodes, std::string_view node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

NodeNames without(NodeNames nodes, const NodeNames& gone) {
  std::erase_if(nodes, [&](const std::string& node) { return contains(gone, node); });
  return nodes;
}

NodeNames fenced_in(const Prediction& prediction) {
  NodeNames nodes;
  for (const prediction::Step& step : prediction.steps) {
    if (step.action.kind == policy::view::ActionKind::kFence && step.interrupts) {
      nodes.push_back(step.action.node);
    }
  }
  return nodes;
}

/// Nodes that can talk to each other after the failure.
struct Side {
  NodeNames nodes;
  bool quorate = false;
};

/// When a side would fence the nodes of another one.
struct Shot {
  bool possible = false;
  milliseconds earliest{0};
  milliseconds latest{0};
};

/// The interval of the monitor that watches `resource` in its role; nothing if there is none.
std::optional<std::int64_t> monitor_interval(const policy::Resource& resource) {
  if (resource.config == nullptr) return std::nullopt;
  for (const model::OperationConfig& op : resource.config->operations) {
    if (op.name != "monitor" || op.interval_ms <= 0 || !policy::is_enabled(op)) continue;
    const model::Text* text = model::find_value(op.attributes, "role");
    const policy::Role role = text != nullptr ? policy::parse_role(*text) : policy::Role::kStarted;
    const bool for_promoted = role == policy::Role::kPromoted;
    if (role != policy::Role::kStopped &&
        for_promoted == (resource.role == policy::Role::kPromoted)) {
      return op.interval_ms;
    }
  }
  return std::nullopt;
}

/// The result of an operation if `resource` is broken on `node`, or with an empty `node`
/// everywhere.
std::optional<int> lasting_failure(const policy::Resource& resource, std::string_view node,
                                   const model::GraphAction& action) {
  const bool is_it =
      (node.empty() || action.node == node) && (action.resource->id == resource.history_name() ||
                                                action.resource->id == resource.executor_name());
  const bool brings_up = action.operation == "start" || action.operation == "promote" ||
                         action.operation == "migrate_from";
  const bool watches = action.operation == "monitor" && !action.key.ends_with("_0") &&
                       attribute_of(action, "CRM_meta_op_target_rc") != "7";
  if (is_it && (brings_up || watches)) return policy::rc::kGeneric;
  return std::nullopt;
}

class Simulation {
 public:
  Simulation(const Baseline& baseline, const Failure& failure)
      : baseline_(baseline), scenario_{.failure = failure, .outcomes = {}, .notes = {}} {}

  Scenario run() && {
    const Failure& failure = scenario_.failure;
    const bool remote =
        !failure.nodes.empty() && !contains(baseline_.online, failure.nodes.front());
    if (failure.kind == FailureKind::kResource) {
      if (!fail_within_slice(failure.resource, failure.nodes.front())) {
        fail_resource(failure.resource, failure.nodes.front(), nullptr);
      }
    } else if (failure.kind == FailureKind::kPartition) {
      split(failure.sides);
      lose_shared_switch();
      note_stateless_services();
    } else if (failure.kind == FailureKind::kWitness) {
      lose_witness();
    } else if (remote) {
      fail_resource(failure.nodes.front(), {}, nullptr);
    } else {
      lose(failure.nodes);
    }
    return std::move(scenario_);
  }

 private:
  Side side_of(const NodeNames& nodes, const std::vector<NodeNames>& sides) const {
    const bool broken = scenario_.failure.kind == FailureKind::kQuorumDevice;
    return {nodes, baseline_.quorum.has_quorum(
                       nodes, sides, broken ? Quorum::Device::kFails : Quorum::Device::kWorks)};
  }

  facts::Situation situation(const Side& side) const {
    const Failure& failure = scenario_.failure;
    const bool broken = failure.kind == FailureKind::kFenceDevice;
    const fencing::Device* device =
        broken ? baseline_.fencing.find_device(failure.resource) : nullptr;
    return {.executors = &side.nodes,
            .broken_device = broken ? std::string_view(failure.resource) : std::string_view(),
            .watchdog_proves = side.quorate && baseline_.quorum.is_exclusive(side.nodes),
            // That is the usual reason why a node and its management controller fail together.
            .power_lost = device != nullptr &&
                          facts::fence_method(device->agent) == facts::FenceMethod::kOnBoard,
            .with_faults = true};
  }

  /// Whether `side` counts `node` as fenced although it keeps running.
  bool is_only_pinged(const std::string& node, const Side& side) const {
    return baseline_.fencing.false_success(node, situation(side)) != nullptr;
  }

  prediction::Assumptions assumptions(const Side& side) const {
    return {.fencing_failure_of =
                [this, &side](std::string_view target) {
                  const std::string name(target);
                  const facts::FenceRoutes& routes = baseline_.fencing;
                  return routes.routes(name, situation(side)).empty() && !is_only_pinged(name, side)
                             ? std::optional(routes.obstacle(name, situation(side)))
                             : std::nullopt;
                },
            .explain_steps = false};
  }

  /// The cluster as `side` sees it right after the failure.
  ClusterModel seen_from(const Side& side) const {
    ClusterModel cluster(baseline_.cluster);
    for (const std::string& node : without(baseline_.online, side.nodes)) cluster.lose_node(node);
    cluster.set_quorum(side.quorate);
    return cluster;
  }

  bool resets_itself(const Side& side) const {
    const policy::ClusterOptions& options = baseline_.status.options;
    return !side.quorate && options.no_quorum_policy == policy::NoQuorumPolicy::kFence;
  }

  /// Lets `side` act, and returns the nodes that it has fenced.
  NodeNames act(const Side& side, Ending& ending) const {
    if (side.nodes.empty()) return {};
    if (resets_itself(side)) {
      ending.blame(OutageCause::kNoQuorum, "the nodes without quorum fence themselves");
      return side.nodes;
    }
    ClusterModel cluster = seen_from(side);
    const Prediction prediction = settle(cluster, assumptions(side));
    ending.add(prediction);
    if (!prediction.settled) ending.blame(OutageCause::kNoNode, "the cluster does not settle");
    for (const std::string& lost : without(baseline_.online, side.nodes)) {
      const std::string refusal = baseline_.fencing.witness_refusal(lost, situation(side));
      if (!refusal.empty()) ending.hold(side.nodes.front(), refusal);
    }
    NodeNames fenced = fenced_in(prediction);
    std::erase_if(fenced, [&](const std::string& node) { return is_only_pinged(node, side); });
    return fenced;
  }

  void lose(const NodeNames& failed) {
    const NodeNames survivors = without(baseline_.online, failed);
    const Side side = side_of(survivors, {survivors});
    Ending ending(baseline_);
    if (survivors.empty()) ending.blame(OutageCause::kNoNode, "no node is left");
    NodeNames fenced = act(side, ending);
    scenario_.outcomes.push_back(ending.finish(std::move(fenced)));
    if (failed.size() != 2 || side.quorate) return;
    const NodeNames first = without(baseline_.online, {failed.front()});
    if (side_of(first, {first}).quorate &&
        baseline_.quorum.after(first).has_quorum(survivors, {survivors})) {
      scenario_.notes.emplace_back(
          "last_man_standing keeps the quorum if the second node fails after "
          "last_man_standing_window.");
    }
  }

  void lose_witness() {
    Ending ending(baseline_);
    NodeNames fenced = act({baseline_.online, baseline_.view.cluster.quorate}, ending);
    const bool may_hold =
        baseline_.status.options.fencing_enabled && baseline_.fencing.witness_suffices();
    for (const policy::Node& node : baseline_.status.nodes) {
      const auto report =
          model::parse_witness_report(node.attributes.value_or(model::kWitnessAttribute, ""));
      if (!report || report->is_sole || report->hears_peer || !may_hold) continue;
      ending.hold(std::string(node.name),
                  base::cat("only the witness confirms that ", node.name, " may serve"));
    }
    scenario_.outcomes.push_back(ending.finish(std::move(fenced)));
    if (baseline_.online.size() < 2 || !may_hold) return;
    scenario_.notes.emplace_back(
        "If a node fails before the witness is back, the other node holds its services too.");
  }

  /// The switch that parts the nodes can take the witness along.
  void lose_shared_switch() {
    const std::string link = facts::find_shared_link(baseline_.status);
    if (link.empty() || !baseline_.fencing.has_witness()) return;
    Ending ending(baseline_);
    NodeNames fenced = act({baseline_.online, baseline_.view.cluster.quorate}, ending);
    for (const std::string& node : baseline_.online) {
      if (baseline_.fencing.is_sole(node)) continue;
      ending.hold(node, base::cat("the witness and Corosync are both behind ", link));
    }
    for (Outcome& outcome : scenario_.outcomes) {
      if (outcome.condition.empty()) outcome.condition = "the witness can be reached";
    }
    scenario_.outcomes.push_back(ending.finish(std::move(fenced)));
    scenario_.outcomes.back().condition = base::cat("the switch behind ", link, " has failed");
  }

  bool fail_within_slice(const std::string& id, const std::string& node) {
    if (!baseline_.slicer) return false;
    Slice slice(*baseline_.slicer, id);
    if (!slice.has_leaked()) fail_resource(id, node, &slice);
    return !scenario_.outcomes.empty();
  }

  /// `node` is empty if the resource is the connection to a remote node that has failed. With a
  /// slice, there is no outcome if the whole cluster has to be asked.
  void fail_resource(const std::string& id, const std::string& node, Slice* slice) {
    const policy::Status& status = baseline_.status;
    const auto found = policy::find_resource(status, id);
    CHECK(found);
    const policy::Resource& resource = status.resource(*found);
    const std::string_view host = status.node(resource.active_on.front()).name;
    const auto interval = monitor_interval(resource);
    // The executor reports the loss of a connection even without a monitor.
    const bool noticed = (interval || resource.is_remote_connection) && !resource.maintenance &&
                         !status.node(resource.active_on.front()).maintenance;
    const bool retries = !status.options.start_failure_is_fatal;
    const bool gives_up = resource.migration_threshold.value() > 0 &&
                          !resource.migration_threshold.is_plus_infinity();
    ClusterModel cluster(slice != nullptr ? ClusterModel(slice->snapshot())
                                          : ClusterModel(baseline_.cluster));
    if (noticed) {
      const bool promoted = resource.role == policy::Role::kPromoted;
      // Counting the retries one by one would end the same way, after one plan for each.
      cluster.fail({.node = host,
                    .resource = resource.history_name(),
                    .agent = resource.agent,
                    .operation = "monitor",
                    .interval_ms = interval.value_or(0),
                    .expected_rc = promoted ? policy::rc::kRunningPromoted : policy::rc::kOk,
                    .rc = policy::rc::kGeneric},
                   retries && gives_up);
    }
    const Side side{baseline_.online, baseline_.view.cluster.quorate};
    prediction::Assumptions assumed = assumptions(side);
    assumed.failure_of = [&](const model::GraphAction& action) {
      return lasting_failure(resource, node, action);
    };
    // A connection is tried from every node.
    assumed.max_transitions += node.empty() ? 2 * static_cast<int>(baseline_.online.size()) : 0;
    if (retries && !gives_up && !node.empty()) assumed.max_transitions = 4;
    if (slice != nullptr) {
      assumed.planner = [slice](const model::Snapshot& state) { return slice->plan(state); };
    }
    Prediction prediction = settle(cluster, assumed);
    // The reason for an outage comes from another plan, which lacks the other resources' load.
    if (slice != nullptr &&
        (slice->has_leaked() || (slice->was_swayed() && !prediction.outages.empty())))
      return;
    // A failure can have its node fenced, and the other nodes may need that node's vote.
    const NodeNames survivors = without(side.nodes, fenced_in(prediction));
    if (side.quorate && !side_of(survivors, {survivors}).quorate) {
      cluster.set_quorum(false);
      Prediction later = settle(cluster, assumed);
      later.steps.insert(later.steps.begin(), prediction.steps.begin(), prediction.steps.end());
      prediction = std::move(later);
    }
    Ending ending(baseline_);
    ending.add(prediction);
    for (std::size_t i = 0; slice != nullptr && i < baseline_.services.size(); ++i) {
      if (!slice->has(baseline_.services[i].id)) ending.exempt(i);
    }
    const auto service = baseline_.service_of.find(id);
    if (service != baseline_.service_of.end() && node.empty()) {
      ending.exempt(service->second);
    } else if (service != baseline_.service_of.end()) {
      const auto why = why_not_recovered(resource, prediction, noticed);
      if (why) ending.discount(service->second, node, *why);
    }
    scenario_.outcomes.push_back(ending.finish(fenced_in(prediction)));
  }

  static std::optional<std::string> why_not_recovered(const policy::Resource& resource,
                                                      const Prediction& prediction, bool noticed) {
    if (!noticed) {
      return monitor_interval(resource)
                 ? "it is in maintenance, so the cluster does not notice the failure"
                 : base::cat(
                       resource.base_id, " has no monitor",
                       resource.role == policy::Role::kPromoted ? " for the promoted role" : "",
                       ", so the cluster does not notice the failure");
    }
    if (!prediction.settled) {
      return "the cluster retries on the same node forever; set migration-threshold";
    }
    const auto recovers = [&](const prediction::Step& step) {
      return step.configured_id == resource.base_id;
    };
    if (std::ranges::any_of(prediction.steps, recovers) || !resource.managed) return std::nullopt;
    return "its on-fail setting keeps the cluster from recovering it";
  }

  /// When `shooter` would have fenced the first node of each of the other sides.
  std::vector<Shot> shots_of(const Side& shooter, const std::vector<Side>& sides) const {
    std::vector<Shot> shots(sides.size());
    const ClusterModel cluster = seen_from(shooter);
    const policy::Plan plan = policy::plan(cluster.snapshot());
    for (const model::Synapse& synapse : plan.graph.synapses) {
      const model::GraphAction& action = synapse.action;
      if (action.kind != model::GraphActionKind::kFence) continue;
      const auto target = std::ranges::find_if(
          sides, [&](const Side& side) { return contains(side.nodes, action.node); });
      const std::string node(action.node);
      const auto routes = baseline_.fencing.routes(node, situation(shooter));
      if (target == sides.end() || &*target == &shooter || routes.empty()) continue;
      const facts::FenceDelay delay = facts::fence_delay(*routes.front().front(), node);
      const std::chrono::seconds priority(
          base::parse_integer<int>(attribute_of(action, "CRM_meta_priority_fencing_delay"))
              .value_or(0));
      Shot& shot = shots[static_cast<std::size_t>(target - sides.begin())];
      if (shot.possible && shot.earliest <= delay.least + priority) continue;
      shot = {true, delay.least + priority, delay.most + priority};
      for (const auto& turn :
           facts::predict_turns(facts::contenders_in(baseline_.view), baseline_.fencing)) {
        if (contains(shooter.nodes, turn.node)) shot = {true, turn.begins, turn.begins};
      }
    }
    return shots;
  }

  /// The outcome if the side at `first` acts before the others, which follow if they survive.
  Outcome outcome_led_by(std::size_t first, const std::vector<Side>& sides) const {
    std::vector<Side> order = sides;
    std::swap(order.front(), order[first]);
    Ending ending(baseline_);
    NodeNames fenced;
    std::vector<NodeNames> all;
    all.reserve(order.size());
    for (const Side& side : order) all.push_back(side.nodes);
    for (std::size_t i = 0; i < order.size(); ++i) {
      all[i] = without(all[i], fenced);
      const NodeNames more = act(side_of(all[i], all), ending);
      fenced.insert(fenced.end(), more.begin(), more.end());
    }
    return ending.finish(std::move(fenced));
  }

  /// The loser suspends its services and fences nobody, so only the winner acts.
  void split_with_witness(const std::vector<Side>& sides) {
    const NodeNames winners =
        facts::witness_winners(baseline_.status, baseline_.view, baseline_.fencing);
    if (winners.empty()) return scenario_.outcomes.push_back(outcome_led_by(0, sides));
    for (const Side& side : sides) {
      if (!contains(winners, side.nodes.front())) continue;
      Ending ending(baseline_);
      NodeNames fenced = act(side, ending);
      scenario_.outcomes.push_back(ending.finish(std::move(fenced)));
      if (winners.size() > 1) scenario_.outcomes.back().condition = side.nodes.front() + " wins";
    }
    if (winners.size() > 1) return;
    scenario_.notes.push_back(
        base::cat("The witness lets ", winners.front(), " go on",
                  baseline_.fencing.is_sole(winners.front()) ? "." : ", if that node reaches it."));
  }

  void split(const std::vector<NodeNames>& partitions) {
    std::vector<Side> sides;
    sides.reserve(partitions.size());
    for (const NodeNames& nodes : partitions) sides.push_back(side_of(nodes, partitions));
    const policy::ClusterOptions& options = baseline_.status.options;
    std::vector<std::size_t> active;
    for (std::size_t i = 0; i < sides.size(); ++i) {
      if (sides[i].quorate || options.no_quorum_policy == policy::NoQuorumPolicy::kIgnore) {
        active.push_back(i);
      }
    }
    if (active.size() > 1 && options.fencing_enabled) {
      if (baseline_.fencing.has_witness()) return split_with_witness(sides);
      race(active, sides);
      return;
    }
    scenario_.outcomes.push_back(outcome_led_by(active.empty() ? 0 : active.front(), sides));
    if (active.size() == 1 && !options.fencing_enabled) {
      scenario_.notes.emplace_back(
          "Fencing is disabled, so a resource can start before the other partition has stopped "
          "it.");
    }
  }

  /// Several partitions may act, and each tries to fence the others.
  void race(const std::vector<std::size_t>& active, const std::vector<Side>& sides) {
    std::vector<std::vector<Shot>> shots(sides.size());
    for (const std::size_t i : active) shots[i] = shots_of(sides[i], sides);
    const auto beats = [&](std::size_t a, std::size_t b) {
      return shots[a][b].possible &&
             (!shots[b][a].possible || shots[a][b].latest + kDecisiveLead <= shots[b][a].earliest);
    };
    std::vector<std::size_t> contenders = active;
    std::erase_if(contenders, [&](std::size_t b) {
      return std::ranges::any_of(active, [&](std::size_t a) { return beats(a, b); });
    });
    if (contenders.empty()) contenders = active;
    const std::size_t a = contenders.front();
    const std::size_t b = contenders.back();
    if (a == b || !shots[a][b].possible) {
      scenario_.outcomes.push_back(outcome_led_by(a, sides));
      if (a == b) note_winner(sides[a]);
      return;
    }
    for (const std::size_t winner : contenders) {
      scenario_.outcomes.push_back(outcome_led_by(winner, sides));
      scenario_.outcomes.back().condition =
          base::cat(base::join(sides[winner].nodes, " "), " wins");
    }
    const auto is_random = [](const Shot& shot) {
      return shot.latest - shot.earliest >= kDecisiveLead;
    };
    if (is_random(shots[a][b]) || is_random(shots[b][a])) {
      scenario_.notes.emplace_back(
          "A random delay decides the fence race. Rarely, the delays are so close that both sides "
          "are fenced.");
    } else {
      add_mutual_fencing();
    }
    note_fence_loop();
  }

  void note_winner(const Side& winner) {
    scenario_.notes.push_back(base::cat("Each side tries to fence the other, and ",
                                        base::join(winner.nodes, " "), " is first."));
    if (baseline_.fencing.turn() > milliseconds(0)) {
      scenario_.notes.emplace_back("A node that has lost its service network goes last instead.");
    }
    note_fence_loop();
  }

  void note_stateless_services() {
    if (std::ranges::none_of(baseline_.status.resources, policy::is_stateless)) return;
    scenario_.notes.emplace_back(
        "Stateless services can run on both sides until one side is fenced or the split ends.");
  }

  void note_fence_loop() {
    if (!baseline_.quorum.is_two_node() || baseline_.quorum.waits_for_all()) return;
    scenario_.notes.emplace_back(
        "wait_for_all is off, so a fenced node that boots into the partition fences the winner.");
  }

  void add_mutual_fencing() {
    Ending ending(baseline_);
    ending.blame(OutageCause::kNoNode,
                 "the nodes fence each other at the same time; run systole fence delay");
    scenario_.outcomes.push_back(ending.finish(baseline_.online));
    scenario_.outcomes.back().condition = "all are fenced";
  }

  const Baseline& baseline_;
  Scenario scenario_;
};

}  // namespace

Scenario simulate(const Baseline& baseline, const Failure& failure) {
  return Simulation(baseline, failure).run();
}

}  // namespace systole::crmd::what_if
