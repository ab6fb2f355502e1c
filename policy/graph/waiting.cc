#include "policy/graph/waiting.h"

#include <string>
#include <vector>

#include "lib/model/holds.h"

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

Waiting::Waiting(const Status& status, const model::TransitionGraph& graph, model::Waits shown)
    : status_(status), shown_(std::move(shown)) {
  const std::vector<model::UnfinishedWork> pending = list_pending(status);
  if (pending.empty()) return;
  const model::Holds holds = model::find_holds(graph, pending);
  for (std::size_t place = 0; place < graph.synapses.size(); ++place) {
    const model::GraphAction& action = graph.synapses[place].action;
    const std::optional<model::Wait> wait = holds.wait_at(place, pending);
    if (!wait || wait->reason == model::WaitReason::kNextPlan) continue;
    if (!action.resource) {
      by_node_.emplace(std::pair(action.node, action.operation), *wait);
    } else if (action.operation != "monitor" && action.operation != "cancel") {
      by_resource_.emplace(action.resource->id, *wait);
    }
  }
}

const model::Wait* Waiting::of_resource(const SummaryLine& line) const {
  const auto known = status_.by_id.find(line.subject);
  if (known == status_.by_id.end()) return nullptr;
  const Resource& resource = status_.resource(known->second);
  const auto names = {resource.executor_name(), resource.history_name()};
  for (const model::Text name : names) {
    const auto found = by_resource_.find(name);
    if (found != by_resource_.end()) return &found->second;
  }
  for (const std::string* node : {&line.origin, &line.destination}) {
    for (const model::Text name : names) {
      if (const model::Wait* wait = find_shown(model::wait_subject(name, *node))) return wait;
    }
  }
  return find_shown(model::kEverySubject);
}

const model::Wait* Waiting::of_node(std::string_view node, std::string_view operation) const {
  const auto found = by_node_.find({node, operation});
  if (found != by_node_.end()) return &found->second;
  const model::Wait* wait = find_shown(model::wait_subject({}, node));
  return wait != nullptr ? wait : find_shown(model::kEverySubject);
}

const model::Wait* Waiting::find_shown(std::string_view subject) const {
  const auto found = shown_.find(subject);
  return found == shown_.end() ? nullptr : &found->second;
}

}  // namespace systole::policy
