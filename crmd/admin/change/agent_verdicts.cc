#include "crmd/admin/change/agent_verdicts.h"

#include <algorithm>

#include "lib/base/score.h"
#include "lib/base/strings.h"

namespace systole::crmd::change {
namespace {

bool is_vetoed(const policy::view::View& view, const policy::view::Resource& instance,
               const std::string& node) {
  const std::string name = "master-" + (instance.anonymous ? instance.configured_id : instance.id);
  bool has_scores = false;
  for (const policy::view::Node& each : view.nodes) {
    const auto score = each.attributes.find(name);
    if (score == each.attributes.end()) continue;
    if (each.name == node) return base::parse_score(score->second).value_or({}).value() < 0;
    has_scores = true;
  }
  return has_scores;
}

}  // namespace

std::optional<std::string> find_forced_promotion(const prediction::Prediction& prediction) {
  for (const prediction::Step& step : prediction.steps) {
    if (step.action.kind != policy::view::ActionKind::kPromote || step.action.blocked) continue;
    const std::string& node = step.action.node;
    for (const policy::view::Resource& instance : prediction.before.resources) {
      if (instance.configured_id != step.configured_id ||
          std::ranges::count(instance.nodes, node) == 0 ||
          !is_vetoed(prediction.before, instance, node)) {
        continue;
      }
      return base::cat("the agent of ", step.configured_id, " says that its instance on ", node,
                       " must not be promoted; its data may be out of date");
    }
  }
  return std::nullopt;
}

}  // namespace systole::crmd::change
