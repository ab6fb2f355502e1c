#include "policy/explain/trial.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include "policy/explain/changer.h"
#include "policy/explain/contributions.h"
#include "policy/status/queries.h"

namespace systole::policy::explain {

namespace {

using Kind = Remedy::Kind;

/// Longer chains of colocations are rare, and a cycle must end somewhere.
constexpr int kLongestChain = 64;
constexpr int kMostPlansForOneNode = 12;
/// The cost of a plan grows with resources times nodes. This many of those take about a second.
constexpr std::size_t kCellsForAllPlans = 300'000;

std::string node_of(const Plan& plan, RscId rsc) {
  const auto node = plan.placement->resource(rsc).node;
  return node ? std::string(plan.status->node(*node).name) : std::string();
}

/// The primitives that can stand for `rsc`: itself, the first member of a group, the instances of
/// an anonymous clone, or the containers of a bundle.
std::vector<RscId> candidates_for(const Status& status, RscId rsc) {
  const Resource& resource = status.resource(rsc);
  std::vector<RscId> found;
  if (resource.is_bundle()) {
    for (const Replica& replica : resource.bundle.replicas) found.push_back(replica.container);
  } else if (resource.is_primitive() && in_anonymous_clone(status, rsc)) {
    for_each_primitive(status, top_of(status, rsc), [&](RscId id) {
      if (status.resource(id).base_id == resource.base_id) found.push_back(id);
    });
  } else if (resource.is_primitive()) {
    found.push_back(rsc);
  } else {
    for (const RscId child : resource.children) {
      if (resource.is_group() || status.resource(child).is_group()) {
        const std::vector<RscId> first = candidates_for(status, child);
        found.insert(found.end(), first.begin(), first.end());
      } else {
        found.push_back(child);
      }
      if (resource.is_group()) break;
    }
  }
  return found;
}

bool is_placed_on(const Plan& plan, RscId rsc, NodeId node) {
  const std::vector<RscId> candidates = candidates_for(*plan.status, rsc);
  return std::any_of(candidates.begin(), candidates.end(),
                     [&](RscId id) { return plan.placement->resource(id).node == node; });
}

/// Of several instances, one without a node is the easiest to bring to another one.
std::optional<RscId> representative(const Plan& plan, RscId rsc) {
  const std::vector<RscId> candidates = candidates_for(*plan.status, rsc);
  for (const RscId id : candidates) {
    if (!plan.placement->resource(id).node) return id;
  }
  return candidates.empty() ? std::nullopt : std::optional(candidates.front());
}

/// The resource that `rsc` must run with, and that is not on `node`.
std::optional<RscId> absent_primary(const Plan& plan, RscId rsc, NodeId node) {
  for (const Contribution& contribution : contributions_to(plan, rsc, node)) {
    const ScoreWhy& why = contribution.entry.why;
    if (!contribution.bans() || why.cause != ScoreCause::kColocation || !why.other) continue;
    const Colocation* colocation = find_colocation(plan, rsc, why);
    if (colocation != nullptr && colocation->score.value() < 0) continue;
    if (!is_placed_on(plan, *why.other, node)) return representative(plan, *why.other);
  }
  return std::nullopt;
}

/// The resource whose own scores keep `rsc` from `node`.
RscId decider_of(const Plan& plan, RscId rsc, NodeId node) {
  RscId decider = representative(plan, rsc).value_or(rsc);
  std::set<RscId> seen = {decider};
  while (const auto primary = absent_primary(plan, decider, node)) {
    if (!seen.insert(*primary).second) break;
    decider = *primary;
  }
  return decider;
}

/// An infinite summand that a resource has taken over from another one must go where it began.
void add_origins(const Plan& plan, const Remedy& remedy, int depth, std::vector<Remedy>& out) {
  const ScoreEntry& entry = remedy.contribution.entry;
  const ScoreCause cause = entry.why.cause;
  const bool borrowed = cause == ScoreCause::kDependent || cause == ScoreCause::kFloor ||
                        cause == ScoreCause::kParent;
  const std::size_t before = out.size();
  if (borrowed && entry.why.other && depth < kLongestChain) {
    std::vector<RscId> sources = {*entry.why.other};
    if (plan.status->resource(sources.front()).is_group()) {
      const std::vector<RscId>& members = plan.status->resource(sources.front()).children;
      sources.insert(sources.end(), members.begin(), members.end());
    }
    for (const RscId source : sources) {
      for (const Contribution& origin : contributions_to(plan, source, entry.node)) {
        const bool back = origin.entry.why.cause == ScoreCause::kColocation;
        if (origin.entry.amount != entry.amount || back || out.size() > before) continue;
        add_origins(plan, {remedy.kind, source, remedy.node, origin}, depth + kLongestChain / 4,
                    out);
      }
    }
  }
  if (out.size() == before) out.push_back(remedy);
}

/// The next changes for `rsc`. A score comes last and alone, because the other changes alter it.
/// Nothing if no change helps.
std::optional<std::vector<Remedy>> next_remedies(const Plan& plan, RscId rsc, NodeId node) {
  const RscId decider = decider_of(plan, rsc, node);
  const Explanation explanation = explain(plan, decider);
  const auto verdict = std::find_if(explanation.nodes.begin(), explanation.nodes.end(),
                                    [&](const NodeVerdict& at) { return at.node == node; });
  if (verdict == explanation.nodes.end() || verdict->change.impossible) return std::nullopt;
  const Change& change = verdict->change;
  std::vector<Remedy> remedies;
  if (change.node_must_be_ready) remedies.push_back({Kind::kReadyNode, decider, node});
  if (change.node_must_be_named) remedies.push_back({Kind::kNameNode, decider, node});
  for (const std::size_t place : change.bans) {
    const Contribution& ban = verdict->contributions[place];
    const ScoreCause cause = ban.entry.why.cause;
    if (cause == ScoreCause::kNodeKind || cause == ScoreCause::kOwnNode) return std::nullopt;
    const bool of_the_node = cause == ScoreCause::kNodeState || cause == ScoreCause::kDefault;
    if (of_the_node && change.node_must_be_ready) continue;
    add_origins(plan, {Kind::kRemoveBan, decider, node, ban}, 0, remedies);
  }
  for (const NodeVerdict& chosen : explanation.nodes) {
    for (const std::size_t place : change.rivals) {
      if (!chosen.chosen) break;
      add_origins(plan, {Kind::kRemoveRival, decider, node, chosen.contributions[place]}, 0,
                  remedies);
    }
  }
  if (!remedies.empty()) return remedies;
  if (change.missing.value() <= 0) return std::nullopt;
  return std::vector<Remedy>{{Kind::kRaiseScore, decider, node, {}, change.missing}};
}

std::vector<Displacement> displacements(const Plan& before, const Plan& after) {
  std::vector<Displacement> moved;
  for (std::size_t i = 0; i < before.status->resources.size(); ++i) {
    const RscId id(static_cast<std::uint32_t>(i));
    const Resource& resource = before.status->resource(id);
    const auto same = find_resource(*after.status, resource.id);
    if (!same || !resource.is_primitive() || node_of(before, id) == node_of(after, *same)) continue;
    moved.push_back({std::string(resource.id), node_of(before, id), node_of(after, *same)});
  }
  return moved;
}

}  // namespace

/// The search for one resource and one node. Ids differ between plans, so it holds on to names.
class Adviser::Search {
 public:
  Search(Adviser& adviser, RscId rsc, NodeId node)
      : adviser_(adviser),
        name_(adviser.plan_.status->resource(rsc).id),
        node_name_(adviser.plan_.status->node(node).name),
        pool_(std::make_shared<model::TextPool>()) {}

  std::optional<Known> run() {
    for (int plans = 0; plans <= kMostPlansForOneNode; ++plans) {
      const auto rsc = find_resource(*current().status, name_);
      const auto node = current().status->node_by_name.find(node_name_);
      if (!rsc || node == current().status->node_by_name.end()) break;
      if (is_placed_on(current(), *rsc, node->second)) return finish(Advice::Check::kConfirmed);
      const auto remedies = next_remedies(current(), *rsc, node->second);
      if (!remedies && plans == 0) return std::nullopt;
      if (!remedies) break;
      if (!try_remedies(*remedies)) return finish(Advice::Check::kUnchecked);
    }
    return Known{{.check = Advice::Check::kRefuted, .steps = {}, .leader = {}, .others = {}}, {}};
  }

 private:
  const Plan& current() const { return plan_ ? *plan_ : adviser_.plan_; }

  void note(const Remedy& remedy) {
    const Status& status = *current().status;
    const std::string resource(status.resource(constrained_as(status, remedy.resource)).id);
    if (remedy.kind == Kind::kRaiseScore) {
      // Several raises of one score are one step, which keeps the place of the first.
      Remedy total = remedy;
      const auto [raise, is_new] = raises_.try_emplace(resource, base::Score(), steps_.size());
      total.amount = raise->second.first += remedy.amount;
      if (is_new) steps_.push_back({resource, {}});
      steps_[raise->second.second].text = adviser_.wording_(current(), total);
      return;
    }
    std::string text = adviser_.wording_(current(), remedy);
    const auto is_same = [&](const Advice::Step& step) { return step.text == text; };
    if (text.empty() || std::any_of(steps_.begin(), steps_.end(), is_same)) return;
    steps_.push_back({remedy.kind == Kind::kReadyNode ? std::string() : resource, std::move(text)});
  }

  /// Whether a plan with the remedies could be made.
  bool try_remedies(const std::vector<Remedy>& remedies) {
    const std::size_t known_steps = steps_.size();
    for (const Remedy& remedy : remedies) note(remedy);
    // A step that is asked for again is needed, but its trial did not achieve it. For example, no
    // constraint promotes an instance whose agent forbids that.
    const bool repeats = steps_.size() == known_steps && remedies.front().kind != Kind::kRaiseScore;
    if (repeats || adviser_.plans_left_ == 0) return false;
    auto changed = std::make_unique<model::Snapshot>(*current().status->snapshot);
    changed->pool = pool_;
    std::size_t applied = 0;
    for (const Remedy& remedy : remedies)
      applied += apply_remedy(current(), remedy, *changed) ? 1 : 0;
    // A remedy that cannot be tried may be the mere consequence of one that can.
    if (applied == 0) return false;
    --adviser_.plans_left_;
    plan_ = policy::plan(*changed, 1, Reasons::kKept);
    snapshot_ = std::move(changed);
    return true;
  }

  Known finish(Advice::Check check) {
    Known known;
    known.advice.check = check;
    if (check == Advice::Check::kConfirmed) {
      known.moved = displacements(adviser_.plan_, current());
    } else {
      for (const auto& [resource, raise] : raises_) steps_[raise.second].text.clear();
      std::erase_if(steps_, [](const Advice::Step& step) { return step.text.empty(); });
    }
    known.advice.steps = std::move(steps_);
    return known;
  }

  Adviser& adviser_;
  std::string name_;
  std::string node_name_;
  /// Holds the text of the changes. The original pool may be shared with other threads.
  std::shared_ptr<model::TextPool> pool_;
  std::unique_ptr<model::Snapshot> snapshot_;
  std::optional<Plan> plan_;  ///< of `snapshot_`
  std::vector<Advice::Step> steps_;
  /// By resource, the sum of its raises and their position in `steps_`.
  std::map<std::string, std::pair<base::Score, std::size_t>> raises_;
};

Adviser::Adviser(const Plan& plan, Wording wording)
    : plan_(plan),
      wording_(std::move(wording)),
      plans_left_(std::clamp<std::size_t>(
          kCellsForAllPlans / (plan.status->resources.size() * plan.status->nodes.size() + 1),
          kMostPlansForOneNode, 1000)) {}

std::optional<Advice> Adviser::advise(const Explanation& explanation, const NodeVerdict& verdict) {
  const Status& status = *plan_.status;
  const RscId rsc = explanation.resource;
  const Resource& resource = status.resource(rsc);
  if (!resource.is_primitive() || verdict.change.impossible) return std::nullopt;
  // These parts of a bundle go wherever their container goes, which has advice of its own.
  const bool inside = clone_of(status, rsc) || resource.is_remote_connection;
  if (inside && bundle_of(status, rsc)) return std::nullopt;
  if (is_placed_on(plan_, rsc, verdict.node)) return std::nullopt;
  const RscId decider = decider_of(plan_, rsc, verdict.node);
  const bool anonymous = in_anonymous_clone(status, rsc);
  const auto is_it = [&](const Displacement& moved) {
    const auto id = find_resource(status, moved.resource);
    const bool same =
        id && (anonymous ? status.resource(*id).base_id == resource.base_id : id == rsc);
    return same && moved.to == status.node(verdict.node).name;
  };
  std::optional<Known> found;
  const auto known = known_.find({decider, verdict.node});
  if (known != known_.end() &&
      std::any_of(known->second.moved.begin(), known->second.moved.end(), is_it)) {
    found = known->second;
  } else {
    found = Search(*this, rsc, verdict.node).run();
    if (!found) return std::nullopt;
    if (!found->moved.empty()) known_[{decider, verdict.node}] = *found;
  }
  Advice advice = std::move(found->advice);
  advice.others = std::move(found->moved);
  std::erase_if(advice.others, is_it);
  const RscId leader = constrained_as(status, decider);
  if (leader != constrained_as(status, rsc)) advice.leader = status.resource(leader).id;
  return advice;
}

}  // namespace systole::policy::explain
