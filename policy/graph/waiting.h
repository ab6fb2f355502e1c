#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "lib/model/graph.h"
#include "lib/model/holds.h"
#include "policy/status/status.h"

namespace systole::policy {

/// What the actions of a plan wait for, as far as the status shows it. The coordinator applies the
/// same rules, but it also knows of notifications in flight, which the status does not record.
class Waiting {
 public:
  Waiting(const Status& status, const model::TransitionGraph& graph);

  /// The pending operation that the actions of a primitive or instance wait for, or null.
  const model::UnfinishedWork* of_resource(std::string_view id) const;
  /// The same for the fencing (`stonith`) or the shutdown (`do_shutdown`) of a node.
  const model::UnfinishedWork* of_node(std::string_view node, std::string_view operation) const;

 private:
  const Status& status_;
  std::vector<model::UnfinishedWork> pending_;
  /// Indexes into `pending_`.
  std::map<std::string_view, std::size_t> by_resource_;
  std::map<std::pair<std::string_view, std::string_view>, std::size_t> by_node_;
};

/// For example "start of web on node1".
std::string describe(const model::UnfinishedWork& work);

}  // namespace systole::policy
