#include "crmd/admin/change/own_actions.h"

#include <algorithm>
#include <iterator>

#include "policy/render/view_messages.h"

namespace systole::crmd::change {

ResourceIds retried_in(const prediction::Prediction& prediction) {
  ResourceIds ids;
  for (const policy::view::View* view : {&prediction.before, &prediction.after}) {
    for (const policy::view::Resource& resource : view->resources) {
      if (resource.is_retried) ids.insert(resource.configured_id);
    }
  }
  return ids;
}

ResourceIds fence_devices_in(const policy::view::View& view) {
  ResourceIds ids;
  for (const policy::view::Resource& resource : view.resources) {
    if (resource.agent.value_or("").starts_with("stonith:")) ids.insert(resource.configured_id);
  }
  return ids;
}

void drop_attempts(prediction::Prediction& changed, const prediction::Prediction& unchanged) {
  const ResourceIds retried = retried_in(changed);
  std::erase_if(changed.steps, [&](const prediction::Step& step) {
    return (retried.contains(step.configured_id) ||
            step.action.kind == policy::view::ActionKind::kStart) &&
           std::ranges::count(unchanged.steps, step) > 0;
  });
}

std::vector<std::string> action_list(const prediction::Prediction& prediction,
                                     const ResourceIds& ignored) {
  std::vector<std::string> sentences;
  for (const prediction::Step& step : prediction.steps) {
    if (ignored.contains(step.configured_id)) continue;
    policy::view::PlannedAction action = step.action;
    action.reason.reset();
    if (action.resource) action.resource = step.configured_id;
    sentences.push_back(policy::render::action_message(action));
  }
  std::sort(sentences.begin(), sentences.end());
  return sentences;
}

std::vector<std::string> own_actions(const prediction::Prediction& changed,
                                     const prediction::Prediction& unchanged,
                                     const ResourceIds& ignored) {
  const std::vector<std::string> all = action_list(changed, ignored);
  const std::vector<std::string> anyway = action_list(unchanged, ignored);
  std::vector<std::string> own;
  std::set_difference(all.begin(), all.end(), anyway.begin(), anyway.end(),
                      std::back_inserter(own));
  return own;
}

}  // namespace systole::crmd::change
