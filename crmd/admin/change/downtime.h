#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crmd/prediction/prediction.h"
#include "lib/history/event.h"
#include "lib/model/graph.h"

namespace systole::crmd::change {

/// How long operations usually take: the median of the successful runs in the history.
class Durations {
 public:
  explicit Durations(const std::vector<history::Event>& events);

  bool empty() const { return medians_.empty(); }
  std::optional<history::Milliseconds> of(std::string_view resource,
                                          std::string_view operation) const;

 private:
  std::map<std::pair<std::string, std::string>, history::Milliseconds> medians_;
};

/// The time from the stop or demotion of a resource until it serves again.
struct Downtime {
  history::Milliseconds length{};
  /// The history lacks the duration of some operation that the resource waits for.
  bool is_lower_bound = false;
};

/// One entry for each step. The estimate follows the longest chain of dependent actions in `graph`,
/// the first transition, so a group member also waits for the members before it. There is none for
/// a resource that stays down, whose start was never timed, or that a later transition interrupts.
std::vector<std::optional<Downtime>> estimate_downtimes(const std::vector<prediction::Step>& steps,
                                                        const model::TransitionGraph& graph,
                                                        const Durations& durations);

/// The same for `steps` that only stop, if the resources then start again in the opposite order.
/// It takes them one after the other, as in a group.
std::vector<std::optional<Downtime>> estimate_restart(const std::vector<prediction::Step>& steps,
                                                      const Durations& durations);

}  // namespace systole::crmd::change
