#include "policy/graph/waiting.h"

#include "lib/base/strings.h"

namespace systole::policy {
namespace {

/// No result will come for what is recorded as pending on a node that is lost.
std::vector<model::UnfinishedWork> list_pending(const Status& status) {
  std::vector<model::UnfinishedWork> pending;
  for (const Node& node : status.nodes) {
    if (!node.online || node.state == nullptr) continue;
    for (const model::HistoryResource& record : node.state->history) {
      for (const model::HistoryOperation& operation : record.operations) {
        if (operation.status != op_status::kPending) continue;
        pending.push_back({.resource = std::string(record.id),
                           .task = std::string(operation.operation),
                           .node = std::string(node.name)});
        for (const model::Text end : {operation.migrate_source, operation.migrate_target}) {
          if (!end.empty()) pending.back().other_nodes.emplace_back(end);
        }
      }
    }
  }
  return pending;
}

}  // namespace

Waiting::Waiting(const Status& status, const model::TransitionGraph& graph)
    : status_(status), pending_(list_pending(status)) {
  if (pending_.empty()) return;
  const model::Holds holds = model::find_holds(graph, pending_);
  for (std::size_t place = 0; place < graph.synapses.size(); ++place) {
    const model::GraphAction& action = graph.synapses[place].action;
    const std::optional<std::size_t> cause = holds.waits_for[place];
    if (!cause || *cause == pending_.size()) continue;
    if (!action.resource) {
      by_node_.emplace(std::pair(action.node, action.operation), *cause);
    } else if (action.operation != "monitor" && action.operation != "cancel") {
      by_resource_.emplace(action.resource->id, *cause);
    }
  }
}

const model::UnfinishedWork* Waiting::of_resource(std::string_view id) const {
  const auto known = status_.by_id.find(id);
  if (known == status_.by_id.end()) return nullptr;
  const Resource& resource = status_.resource(known->second);
  for (const model::Text name : {resource.executor_name(), resource.history_name()}) {
    const auto found = by_resource_.find(name);
    if (found != by_resource_.end()) return &pending_[found->second];
  }
  return nullptr;
}

const model::UnfinishedWork* Waiting::of_node(std::string_view node,
                                              std::string_view operation) const {
  const auto found = by_node_.find({node, operation});
  return found == by_node_.end() ? nullptr : &pending_[found->second];
}

std::string describe(const model::UnfinishedWork& work) {
  return base::cat(work.task, " of ", work.resource, " on ", work.node);
}

}  // namespace systole::policy
