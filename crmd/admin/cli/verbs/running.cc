#include "crmd/admin/cli/verbs/running.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "policy/view/build_view.h"

namespace systole::crmd::verbs {
namespace {

/// One instance is enough for a clone, if it has the role that its clients need.
bool is_serving(const policy::view::View& view, const std::string& id) {
  return std::ranges::any_of(view.resources, [&](const policy::view::Resource& resource) {
    // The real servers of a new balancer are often set up after it.
    const bool is_down = resource.health == policy::view::Health::kDown &&
                         resource.obstacle != policy::view::Obstacle::kNoRealServer;
    if (resource.configured_id != id || is_down) return false;
    return resource.instances ? resource.instances->running > 0
                              : resource.state == policy::view::ResourceState::kRunning;
  });
}

std::string not_running_text(const policy::view::View& view, const std::string& id) {
  auto top = std::ranges::find(view.resources, id, &policy::view::Resource::configured_id);
  if (top == view.resources.end()) return base::cat(id, " is not running");
  while (top->parent) --top;
  const std::optional<policy::view::Time> attempt = top->next_attempt;
  if (!attempt) return base::cat(id, " is not running; see systole explain ", id);
  return base::cat(id, " is not running, because it has failed; the cluster tries again in ",
                   (*attempt - view.time).count(), " s, or at once after systole cleanup ",
                   top->id);
}

}  // namespace

base::Result<int> finish_if_running(const cli::Call& call, change::Application& application,
                                    const std::vector<std::string>& ids) {
  using enum change::Verdict;
  const auto verdict = application.verdict();
  const facts::Source& source = application.source();
  const bool has_ended = verdict == kUnchanged || verdict == kSettled || verdict == kDiffers;
  if (!has_ended || !source.is_cluster() || call.has(change::kNoWait)) {
    return application.finish();
  }
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  policy::view::View view = policy::view::build_view(policy::plan(*cib->snapshot));
  const auto runs = [&](const std::string& id) { return is_serving(view, id); };
  if (verdict == kUnchanged && !std::ranges::all_of(ids, runs)) {
    // The cluster may be starting them already.
    change::Settling settling = application.await(
        cib->document.root(), {change::with_relatives({ids.begin(), ids.end()}, view), {}});
    if (settling.final_state) view = *std::move(settling.final_state);
  }
  for (const std::string& id : ids) {
    if (!runs(id)) application.add_difference(not_running_text(view, id));
  }
  return application.finish();
}

}  // namespace systole::crmd::verbs
