#include "crmd/admin/services/project_volumes.h"

#include <algorithm>

#include "crmd/admin/machines/files.h"
#include "crmd/admin/services/engine.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

constexpr base::Milliseconds kVolumeCopyTimeout = std::chrono::days(7);

/// The one that has the project's file, or else the first. Null if there is none.
const Member* mount_for_volumes(const Service& service, const Member& project) {
  const Member* chosen = nullptr;
  for (const Member& each : service.members) {
    if (!each.traits().is_mount_agent()) continue;
    if (chosen == nullptr || machines::lies_in(project.identity(), each.identity())) chosen = &each;
  }
  return chosen;
}

/// The survey of the node whose volumes count; nothing if no node has data in them.
std::optional<EngineSurvey> find_volume_source(const Completion& completion,
                                               const Member& project) {
  EngineSurveys surveys;
  Origin origin;
  completion.nodes.ask([&](machines::Machine& node) -> base::Result<void> {
    auto survey = survey_engine(node, project);
    if (!survey) return survey.error();
    if (survey->has("running")) origin.running.insert(node.name());
    if (survey->has("volume-data")) surveys.push_back(*std::move(survey));
    return {};
  });
  if (surveys.empty()) return std::nullopt;
  return *std::ranges::max_element(surveys, {}, [&](const EngineSurvey& each) {
    return origin.rank_of(each.node->name(), completion.nodes);
  });
}

/// Whether what the node writes to the mount's directory now ends up on the service's disk.
bool reaches_disk(const Member& mount, machines::Machine& node) {
  return mount.note("filled-from") == node.name() ||
         node.execute({{"mountpoint", "--quiet", "--", mount.identity()}}).ok();
}

}  // namespace

void plan_project_volumes(const Completion& completion, Member& project) {
  const Member* mount = mount_for_volumes(completion.after, project);
  if (mount == nullptr) return;
  const std::string store =
      project.parameters.emplace(kVolumesParameter, mount->identity() + "/systole_data/volumes")
          .first->second;
  const std::optional<EngineSurvey> source = find_volume_source(completion, project);
  if (!source) return;
  machines::Machine& node = *source->node;
  Work& work = completion.work;
  const std::string names = base::join(source->values("volume-data"), ", ");
  if (!reaches_disk(*mount, node)) {
    work.objections.insert(base::cat(
        "the volumes ", names, " have data on ", node.name(), ", which cannot be copied to ",
        mount->identity(), "; mount that there first, or give a new mirror --from ", node.name()));
    return;
  }
  work.announcements.push_back(base::cat("The volumes ", names, " on ", node.name(),
                                         " are copied to ", store,
                                         ", unless an earlier service has left them there."));
  const auto job = [&](const std::string& action) {
    machines::Job made = agent_job(project, action,
                                   {{std::string(kVolumesParameter), store},
                                    {"CRM_meta_timeout", base::cat(kVolumeCopyTimeout.count())}});
    made.timeout = kVolumeCopyTimeout;
    return made;
  };
  // A new mirror then copies them with the rest of its directory.
  machines::Steps& moves = work.steps[Phase::kDataMove];
  moves.insert(moves.begin(),
               machines::job_step(base::cat("Copying the volumes on ", node.name(), "."), node,
                                  job("collect-volumes"), job("discard-volumes")));
}

}  // namespace systole::crmd::services
