#include "crmd/prediction/new_outages.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::crmd::prediction {
namespace {

std::vector<Outage> service_outages(const Prediction& prediction) {
  const std::vector<policy::view::Resource>& resources = prediction.after.resources;
  std::vector<Outage> outages = prediction.outages;
  std::erase_if(outages, [&](const Outage& outage) {
    const auto found = std::ranges::find(resources, outage.resource, &policy::view::Resource::id);
    return outage.cause == OutageCause::kIntended ||
           (found != resources.end() && found->agent.value_or("").starts_with("stonith:"));
  });
  return outages;
}

/// People turn maintenance on to repair such a resource.
bool is_failed_and_left_alone(const Prediction& outcome, const std::string& id) {
  using policy::view::Resource;
  const auto found = std::ranges::find(outcome.before.resources, id, &Resource::id);
  return found != outcome.before.resources.end() && !found->managed &&
         std::ranges::count(outcome.before.failures, found->configured_id,
                            &policy::view::Failure::resource) > 0;
}

/// A prediction lets a due attempt succeed, and any change of the load can alter which one is due.
bool is_down_and_retried(const policy::view::View& view, const std::string& id) {
  const auto found = std::ranges::find(view.resources, id, &policy::view::Resource::id);
  return found != view.resources.end() && found->is_retried && found->nodes.empty();
}

}  // namespace

std::vector<std::string> new_outages(const Prediction& outcome, const model::Snapshot& unchanged,
                                     const std::vector<std::string>& accepted) {
  std::vector<std::string> clauses;
  const std::vector<Outage> outages = service_outages(outcome);
  if (outages.empty()) return clauses;
  const Prediction anyway = predict(unchanged);
  const std::vector<Outage> known = service_outages(anyway);
  for (const Outage& outage : outages) {
    if (std::ranges::count(known, outage.resource, &Outage::resource) > 0 ||
        std::ranges::count(accepted, outage.resource) > 0 ||
        is_failed_and_left_alone(outcome, outage.resource) ||
        is_down_and_retried(anyway.before, outage.resource))
      continue;
    clauses.push_back(base::cat(outage.resource, " could run nowhere (", outage.reason, ")"));
  }
  return clauses;
}

std::vector<std::string> staying_on(const policy::view::View& view, const std::string& node) {
  const auto is_node = [&](const std::string& name) {
    return base::equal_ignoring_case(name, node);
  };
  std::vector<std::string> clauses;
  for (const policy::view::Resource& resource : view.resources) {
    if (!resource.agent || std::ranges::none_of(resource.nodes, is_node)) continue;
    clauses.push_back(base::cat(resource.id, " would stay on ", node));
  }
  return clauses;
}

}  // namespace systole::crmd::prediction
