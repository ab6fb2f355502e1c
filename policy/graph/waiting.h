#pragma once

#include <map>
#include <string_view>
#include <utility>

#include "lib/model/graph.h"
#include "lib/model/waits.h"
#include "policy/graph/summary.h"
#include "policy/status/status.h"

namespace systole::policy {

/// What the actions of a plan wait for. The pending operations in the status give the first answer,
/// by the coordinator's own rules. All other waits are known only if the coordinator shows them.
class Waiting {
 public:
  /// `shown` are the waits in the status section.
  Waiting(const Status& status, const model::TransitionGraph& graph, model::Waits shown = {});

  /// What the actions of the line's primitive or instance wait for, or null.
  const model::Wait* of_resource(const SummaryLine& line) const;
  /// The same for the fencing (`stonith`) or the shutdown (`do_shutdown`) of a node.
  const model::Wait* of_node(std::string_view node, std::string_view operation) const;

 private:
  const model::Wait* find_shown(std::string_view subject) const;

  const Status& status_;
  model::Waits shown_;
  std::map<std::string_view, model::Wait> by_resource_;
  std::map<std::pair<std::string_view, std::string_view>, model::Wait> by_node_;
};

}  // namespace systole::policy
