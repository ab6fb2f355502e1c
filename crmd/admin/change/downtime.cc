#include "crmd/admin/change/downtime.h"

#include <algorithm>
#include <set>
#include <unordered_map>

namespace systole::crmd::change {
namespace {

using history::Milliseconds;

std::string without_instance(std::string_view resource) {
  return std::string(resource.substr(0, resource.find(':')));
}

struct Timing {
  Milliseconds begin{};
  Milliseconds end{};
  bool is_timed = true;  ///< the duration of the action itself is known or negligible
  /// When the last action of unknown duration began that this one waits for, or is.
  std::optional<Milliseconds> last_untimed;
};

/// When each action would run if it began as soon as its inputs are done.
class Schedule {
 public:
  Schedule(const model::TransitionGraph& graph, const Durations& durations) {
    std::unordered_map<std::uint32_t, std::vector<const model::Synapse*>> dependents;
    std::unordered_map<std::uint32_t, std::size_t> waiting;
    std::vector<const model::Synapse*> ready;
    for (const model::Synapse& synapse : graph.synapses) {
      waiting[synapse.action.id] = synapse.inputs.size();
      for (const std::uint32_t input : synapse.inputs) dependents[input].push_back(&synapse);
      if (synapse.inputs.empty()) ready.push_back(&synapse);
    }
    while (!ready.empty()) {
      const model::Synapse& synapse = *ready.back();
      ready.pop_back();
      add(synapse, durations);
      for (const model::Synapse* dependent : dependents[synapse.action.id]) {
        if (--waiting[dependent->action.id] == 0) ready.push_back(dependent);
      }
    }
  }

  /// `resource` has its instance number. Null if the operation does not run.
  const Timing* find(const std::string& resource, const char* operation) const {
    const auto found = operations_.find({resource, operation});
    return found == operations_.end() ? nullptr : &found->second;
  }

 private:
  void add(const model::Synapse& synapse, const Durations& durations) {
    const model::GraphAction& action = synapse.action;
    Timing timing;
    for (const std::uint32_t input : synapse.inputs) {
      timing.begin = std::max(timing.begin, by_id_[input].end);
      timing.last_untimed = std::max(timing.last_untimed, by_id_[input].last_untimed);
    }
    timing.end = timing.begin;
    timing.is_timed = action.kind != model::GraphActionKind::kFence;
    const bool runs_agent = action.kind == model::GraphActionKind::kResource && action.resource;
    if (runs_agent && action.operation != "cancel") {
      const auto length = durations.of(action.resource->id, action.operation);
      timing.end += length.value_or(Milliseconds(0));
      timing.is_timed = length.has_value();
    }
    if (!timing.is_timed) timing.last_untimed = timing.begin;
    by_id_[action.id] = timing;
    if (!runs_agent) return;
    // The executor and the plan can number the instances of a clone differently.
    const std::string_view key = action.internal_key.empty() ? action.key : action.internal_key;
    const std::string operation(action.operation);
    operations_[{std::string(key.substr(0, key.rfind("_" + operation + "_"))), operation}] = timing;
  }

  std::unordered_map<std::uint32_t, Timing> by_id_;
  std::map<std::pair<std::string, std::string>, Timing> operations_;
};

std::optional<Downtime> downtime_of(const prediction::Step& step, const Schedule& schedule) {
  if (!step.interrupts || step.transition != 1 || !step.action.resource) return std::nullopt;
  const std::string& resource = *step.action.resource;
  const Timing* first = schedule.find(resource, "demote");
  if (first == nullptr) first = schedule.find(resource, "stop");
  const Timing* last = schedule.find(resource, "promote");
  if (last == nullptr) last = schedule.find(resource, "start");
  if (first == nullptr || last == nullptr || !last->is_timed || last->end < first->begin) {
    return std::nullopt;
  }
  return Downtime{last->end - first->begin, last->last_untimed >= first->begin};
}

}  // namespace

Durations::Durations(const std::vector<history::Event>& events) {
  std::map<std::pair<std::string, std::string>, std::vector<Milliseconds>> runs;
  for (const history::Event& event : events) {
    const auto* action = event.as<history::Action>();
    if (action == nullptr || action->failed) continue;
    runs[{without_instance(action->resource), action->operation}].push_back(action->duration);
  }
  for (auto& [key, lengths] : runs) {
    std::sort(lengths.begin(), lengths.end());
    medians_.emplace(key, lengths[lengths.size() / 2]);
  }
}

std::optional<Milliseconds> Durations::of(std::string_view resource,
                                          std::string_view operation) const {
  const auto found = medians_.find({without_instance(resource), std::string(operation)});
  return found == medians_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<std::optional<Downtime>> estimate_downtimes(const std::vector<prediction::Step>& steps,
                                                        const model::TransitionGraph& graph,
                                                        const Durations& durations) {
  const Schedule schedule(graph, durations);
  std::vector<std::optional<Downtime>> downtimes;
  downtimes.reserve(steps.size());
  for (const prediction::Step& step : steps) downtimes.push_back(downtime_of(step, schedule));
  return downtimes;
}

std::vector<std::optional<Downtime>> estimate_restart(const std::vector<prediction::Step>& steps,
                                                      const Durations& durations) {
  std::vector<std::optional<Downtime>> downtimes(steps.size());
  std::set<std::string> counted;
  Downtime sum;
  for (std::size_t i = steps.size(); i-- > 0;) {
    if (!steps[i].interrupts) continue;
    const std::string& id = steps[i].configured_id;
    const auto stop = durations.of(id, "stop");
    const auto start = durations.of(id, "start");
    // The instances of a clone stop and start at the same time.
    if (counted.insert(id).second) {
      sum.length +=
          stop.value_or(history::Milliseconds()) + start.value_or(history::Milliseconds());
    }
    sum.is_lower_bound = sum.is_lower_bound || !stop || !start;
    if (start) downtimes[i] = sum;
  }
  return downtimes;
}

}  // namespace systole::crmd::change
