#include "crmd/admin/change/own_actions.h"

#include <algorithm>
#include <iterator>
#include <span>
#include <utility>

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

ResourceIds with_relatives(ResourceIds ids, const policy::view::View& view) {
  using policy::view::Resource;
  // Members follow their parent.
  for (auto top = view.resources.begin(); top != view.resources.end();) {
    const auto end = std::find_if(top + 1, view.resources.end(),
                                  [](const Resource& each) { return !each.parent; });
    const std::span family(std::exchange(top, end), end);
    if (std::ranges::none_of(
            family, [&](const Resource& each) { return ids.contains(each.configured_id); }))
      continue;
    for (const Resource& each : family) ids.insert(each.configured_id);
  }
  return ids;
}

ResourceIds moved_by_attempts(const ResourceIds& retried, const policy::view::View& earlier,
                              const policy::view::View& present) {
  using policy::view::Resource;
  const ResourceIds relatives = with_relatives(retried, present);
  ResourceIds ids = retried;
  for (const Resource& now : present.resources) {
    if (!relatives.contains(now.configured_id)) continue;
    const auto then = std::ranges::find(earlier.resources, now.id, &Resource::id);
    if (then != earlier.resources.end() && (then->nodes != now.nodes || then->state != now.state))
      ids.insert(now.configured_id);
  }
  return ids;
}

bool happens_anyway(const prediction::Step& step, const prediction::Prediction& unchanged) {
  using enum policy::view::ActionKind;
  const policy::view::PlannedAction& action = step.action;
  const bool has_any_node =
      (action.kind == kStart || action.kind == kRecover) && action.resource == step.configured_id;
  return std::ranges::any_of(unchanged.steps, [&](const prediction::Step& other) {
    return other == step ||
           (has_any_node && other.action.kind == action.kind &&
            other.action.resource == action.resource && other.action.blocked == action.blocked);
  });
}

std::vector<prediction::Step> take_background(prediction::Prediction& changed,
                                              const prediction::Prediction& unchanged,
                                              const ResourceIds& edited) {
  const ResourceIds retried = retried_in(changed);
  const auto rest = std::stable_partition(
      changed.steps.begin(), changed.steps.end(), [&](const prediction::Step& step) {
        const bool is_attempt =
            retried.contains(step.configured_id) ||
            (!retried.empty() && step.action.kind == policy::view::ActionKind::kStart);
        const bool is_unrelated = step.action.resource && !edited.contains(step.configured_id);
        return !(is_attempt || is_unrelated) || !happens_anyway(step, unchanged);
      });
  std::vector<prediction::Step> background(rest, changed.steps.end());
  changed.steps.erase(rest, changed.steps.end());
  return background;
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
