#include <algorithm>
#include <cmath>

#include "lib/base/strings.h"
#include "policy/placement/placer.h"
#include "policy/status/queries.h"

namespace systole::policy {

/// The table that preferences are merged into on their way along a chain of dependents.
struct Placer::MergeState {
  /// A resource on the way from the target, and the colocations that lead on from it.
  struct Step {
    RscId resource;
    float factor = 0;
    ColocationList further = {};
    std::size_t next = 0;
  };

  RscId target;
  ScoreTables::Row& table;
  std::vector<bool> excluded;  ///< nodes that others pushed below 0 and that stay just above
  std::vector<ScoreEntry> entries = {};
  std::vector<Step> path = {};  ///< not the machine's stack: a chain can be very long
  bool is_decided = false;      ///< the merge can change scores, but not the target's node
  std::size_t steps = 0;
  std::size_t repeats = 0;            ///< visits, after the free steps, to a resource seen before
  ScoreTables::Row preferences = {};  ///< scratch space of one step
  ScoreTables::Row saved_table = {};
  std::vector<bool> saved_excluded = {};
};

namespace {

// Pacemaker follows every path of colocations from every resource. That is quadratic for a chain,
// and exponential where paths join. These limits keep it linear (decision 0031).

/// The steps that every merge may take.
constexpr std::size_t kFreeSteps = 64;
/// How often one merge may come to resources again on another path, after its free steps.
constexpr std::size_t kMostRepeats = 1024;
/// How many merges for resources outside of clones may come to one resource after their free steps.
constexpr std::uint32_t kMostVisitsFromAfar = 64;

/// Whether all nodes but one are excluded for good, and that one is allowed.
bool has_one_choice(const ScoreTables::Row& table) {
  const auto is_open = [](const TableCell& at) {
    return at.present && !at.score.is_minus_infinity();
  };
  const auto open = std::ranges::find_if(table, is_open);
  return open != table.end() && open->score.value() >= 0 &&
         std::none_of(std::next(open), table.end(), is_open);
}

base::Score scaled(float factor, base::Score score) {
  if (score.value() == 0) return score;
  const float value = factor * static_cast<float>(score.value());
  const auto rounded = static_cast<long>(std::lround(value));
  // A preference never vanishes by scaling; what is left of it carries the factor's sign alone.
  if (rounded == 0 && score.value() != 0) {
    return base::Score(factor > 0 ? 1 : (factor < 0 ? -1 : 0));
  }
  if (rounded >= base::Score::kInfinity) return base::Score::infinity();
  if (rounded <= -base::Score::kInfinity) return base::Score::minus_infinity();
  return base::Score(static_cast<int>(rounded));
}

float factor_of(base::Score score) {
  return static_cast<float>(score.value()) / static_cast<float>(base::Score::kInfinity);
}

}  // namespace

void Placer::merge(RscId dependent, RscId target, ScoreTables::Row& table,
                   const Colocation& colocation, MergeMode mode) {
  MergeState state{.target = target, .table = table, .excluded = std::vector<bool>(table.size())};
  state.is_decided = mode.rollback && !mode.non_negative && has_one_choice(table);
  ++merges_;
  merge_step(dependent, state, colocation, factor_of(colocation.score), mode);
  mode.rollback = true;
  while (!state.path.empty()) {
    MergeState::Step& at = state.path.back();
    if (at.next == at.further.size()) {
      merging_[at.resource.value()] = 0;
      state.path.pop_back();
      continue;
    }
    const Colocation& next = *at.further[at.next++];
    if (!mode.towards_primaries && !has_influence(next)) continue;
    const RscId other = mode.towards_primaries ? next.primary : next.dependent;
    merge_step(other, state, next, at.factor * factor_of(next.score), mode);
  }
  for (std::size_t i = 0; i < table.size(); ++i) {
    if (state.excluded[i]) table[i].score = base::Score(1);
  }
  if (mode.entries == nullptr) return;
  mode.entries->insert(mode.entries->end(), state.entries.begin(), state.entries.end());
}

/// The table of preferences of `source`; a later member of a group, constrained by itself, also
/// speaks for the group's locations.
void Placer::read_preferences(RscId source, const Colocation& colocation,
                              ScoreTables::Row& row) const {
  row.resize(out_.nodes.size());
  for (std::uint32_t i = 0; i < row.size(); ++i) row[i] = cell(source, NodeId(i));
  const auto parent = status_.resource(source).parent;
  if (!parent || !status_.resource(*parent).is_group()) return;
  const Resource& group = status_.resource(*parent);
  if (group.children.front() == source || colocation.dependent != source ||
      !colocation.configured) {
    return;
  }
  for (const std::size_t place : locations_of_[parent->value()]) {
    for (const auto& [node, score] : locations_[place].scores) {
      TableCell& at = row[node.value()];
      at.score = at.present ? at.score + score : score;
      at.present = true;
    }
  }
}

/// The best score among available nodes that count as `node` for the colocation; nothing where
/// there is none.
std::optional<base::Score> Placer::best_matching(RscId source, const ScoreTables::Row& row,
                                                 const MergeState& state,
                                                 const Colocation& colocation, NodeId node) const {
  const bool by_name = colocation.node_attribute.empty();
  if (by_name && !status_.node(node).is_guest()) {
    const TableCell& at = row[node.value()];
    if (!at.present || !out_.node(node).available()) return std::nullopt;
    return at.score;
  }
  std::optional<base::Score> best;
  const model::Text name = by_name ? "#uname" : colocation.node_attribute;
  const auto wanted = attribute(state.target, node, name);
  for (std::size_t i = 0; i < row.size(); ++i) {
    const NodeId other(static_cast<std::uint32_t>(i));
    if (!row[i].present || !out_.nodes[i].available()) continue;
    const auto value = attribute(source, other, name);
    const bool equal = value && wanted ? base::equal_ignoring_case(*value, *wanted)
                                       : value.has_value() == wanted.has_value();
    if (equal && (!best || row[i].score > *best)) best = row[i].score;
  }
  return best;
}

/// Adds the preferences of `source`, scaled. Returns whether some node is left.
bool Placer::adjust_by_preferences(RscId source, MergeState& state, const Colocation& colocation,
                                   float factor, const MergeMode& mode) {
  ScoreTables::Row& preferences = state.preferences;
  read_preferences(source, colocation, preferences);
  int homes = 0;
  for (std::uint32_t i = 0; factor < 0 && i < state.table.size(); ++i) {
    const TableCell& at = cell(colocation.dependent, NodeId(i));
    homes += at.present && at.score.value() >= 0 ? 1 : 0;
  }
  const base::Score stickiness = status_.resource(colocation.primary).stickiness;
  for (std::size_t i = 0; i < state.table.size(); ++i) {
    const NodeId node(static_cast<std::uint32_t>(i));
    TableCell& at = state.table[i];
    if (!at.present || state.excluded[i]) continue;
    // Nothing lifts -INFINITY, and most nodes of a group's later members have it.
    if (at.score.is_minus_infinity() && mode.entries == nullptr) continue;
    const base::Score best = best_matching(source, preferences, state, colocation, node)
                                 .value_or(base::Score::minus_infinity());
    if (factor < 0 && best.value() < 0) {
      const bool only_home = stickiness < -best && has_influence(colocation) && homes == 1;
      if (!only_home) continue;
    }
    const base::Score amount = scaled(factor, best);
    const base::Score sum = at.score + amount;
    if (mode.non_negative && sum.value() < 0) {
      if (at.score.value() > 0) {
        state.excluded[i] = true;
        at.score = base::Score::minus_infinity();
        if (mode.entries != nullptr) {
          state.entries.push_back(
              {node, base::Score(1), true, {ScoreCause::kFloor, colocation.id, source}});
        }
        continue;
      }
      if (at.score.value() == 0) continue;
    }
    at.score = sum;
    if (mode.entries != nullptr) {
      const ScoreWhy why{ScoreCause::kDependent, colocation.id, source, colocation.node_attribute};
      state.entries.push_back({node, amount, false, why});
    }
  }
  return has_available(state.table);
}

/// Counts a visit to `dependent`. Returns whether the limits allow it.
bool Placer::may_merge(RscId dependent, MergeState& state) {
  MergeVisits& visits = merge_visits_[dependent.value()];
  const bool is_repeat = visits.last_merge == merges_;
  visits.last_merge = merges_;
  if (++state.steps <= kFreeSteps) return true;
  if (state.is_decided) return false;
  if (is_repeat) return ++state.repeats <= kMostRepeats;
  // Instances are merged into each time they are compared, which would use up the others' visits.
  const bool is_copy = clone_of(status_, state.target) || bundle_of(status_, state.target);
  return is_copy || ++visits.from_afar <= kMostVisitsFromAfar;
}

/// Merges the preferences of `dependent`, and adds it to the path if the merge goes on from there.
void Placer::merge_step(RscId dependent, MergeState& state, const Colocation& colocation,
                        float factor, const MergeMode& mode) {
  // A chain of finite scores makes the factor underflow, and then nothing changes any more.
  if (factor == 0 || merging_[dependent.value()] != 0) return;
  if (status_.resource(dependent).is_group()) {
    const auto& members = status_.resource(dependent).children;
    if (members.empty()) return;
    merging_[dependent.value()] = 1;
    state.path.push_back({.resource = dependent});
    dependent = mode.towards_primaries ? members.back() : members.front();
    if (merging_[dependent.value()] != 0) return;
  }
  if (!may_merge(dependent, state)) return;
  state.saved_table = state.table;
  if (mode.non_negative) state.saved_excluded = state.excluded;
  const std::size_t entries = state.entries.size();
  if (adjust_by_preferences(dependent, state, colocation, factor, mode)) {
    merging_[dependent.value()] = 1;
    state.path.push_back(
        {dependent, factor, mode.towards_primaries ? this_with(dependent) : with_this(dependent)});
  } else if (mode.rollback) {
    state.table = state.saved_table;
    if (mode.non_negative) state.excluded = state.saved_excluded;
    state.entries.resize(entries);
  }
}

}  // namespace systole::policy
