#include "crmd/admin/services/engine.h"

#include <algorithm>

#include "crmd/admin/machines/environment.h"
#include "crmd/admin/machines/managed_units.h"
#include "crmd/admin/services/project_volumes.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/cib/group_mounts.h"
#include "lib/ocf/answer.h"
#include "lib/text/masking.h"

namespace systole::crmd::services {
namespace {

constexpr base::Milliseconds kEngineActionTimeout = std::chrono::minutes(3);
constexpr std::string_view kSharedFileSystems =
    "beegfs ceph cifs fuse.ceph-fuse fuse.glusterfs gfs2 gpfs lustre nfs nfs4 ocfs2 smb3 virtiofs";

/// A text that is equal on the nodes that share the path, or empty if the path is local.
std::string shared_storage_of(machines::Machine& node, const std::string& path) {
  if (machines::lies_in(path, "/dev")) {
    const std::string names =
        node.run({{"lsblk", "--inverse", "--noheadings", "--output=WWN", "--", path}}).value_or("");
    const std::vector<std::string_view> disks = base::split(names, " \n");
    return disks.empty() ? "" : std::string(std::ranges::min(disks));
  }
  // The engine may still have to create the path. Of several mounts, the last one is visible.
  const std::string found =
      node.run(
              {{"sh", "-c",
                R"sh(p=$0; until [ -e "$p" ]; do p=$(dirname "$p"); done; findmnt -no FSTYPE -T "$p")sh",
                path}})
          .value_or("");
  const std::vector<std::string_view> types = base::split(found, " \n");
  const bool is_shared =
      !types.empty() && std::ranges::count(base::split(kSharedFileSystems, " "), types.back()) > 0;
  return is_shared ? std::string(types.back()) : "";
}

bool lies_in_one_of(const std::string& path, const std::vector<std::string>& folders) {
  return std::ranges::any_of(
      folders, [&](const std::string& each) { return machines::lies_in(path, each); });
}

void review_data(const EngineTakeover& takeover, const std::string& title,
                 xml::Element configuration) {
  for (const std::string& path : values_on_any(takeover.surveys, "data")) {
    if (takeover.is_in_mounts(path)) continue;
    if (lies_in_one_of(path, cib::exclusive_mounts(configuration))) {
      takeover.work.warnings.insert(base::cat(path, " is on a mount of another service, so ", title,
                                              " needs --with and --after for that service."));
    } else if (!is_on_shared_storage(takeover.surveys, path)) {
      takeover.work.objections.insert(
          base::cat(title, " can write to ", path,
                    ", which would not follow a failover; put it on a "
                    "--mirror, a --mount or shared storage, or make it read-only"));
    }
  }
}

/// The observer names a file by its path without links.
void add_names(machines::Machine& node, const std::string& path, std::set<std::string>& names) {
  const auto real = node.run({{"realpath", "--canonicalize-missing", "--", path}});
  names.insert({path, real ? std::string(base::trim(*real)) : path});
}

/// The comparison of the nodes cannot find what the source itself lacks.
void find_origin(EngineTakeover& takeover, const std::string& title, Nodes& nodes) {
  Origin& origin = takeover.work.origins[takeover.member.id];
  for (const EngineSurvey& survey : takeover.surveys) {
    if (survey.has("running")) origin.running.insert(survey.node->name());
    if (survey.has("defined")) origin.defined.insert(survey.node->name());
  }
  takeover.source = &*std::ranges::max_element(takeover.surveys, {}, [&](const EngineSurvey& each) {
    return origin.rank_of(each.node->name(), nodes);
  });
  machines::Machine& node = *takeover.source->node;
  for (const std::string& path : values_on_any(takeover.surveys, "file")) {
    if (!takeover.is_in_mounts(path)) add_names(node, path, origin.equal_files);
  }
  for (const std::string& network : takeover.source->values("needs-network")) {
    origin.networks.insert(network.substr(network.find(' ') + 1));
    if (std::ranges::count(takeover.source->values("has-network"), network) == 0)
      takeover.work.objections.insert(
          base::cat(node.name(), " lacks the active ", network, ", which ", title, " needs"));
  }
}

/// Docker would put an empty directory in the place of a missing path, and a guest would not
/// start. That also holds for the sockets and the files in /var that the observer leaves out.
void require_media(const EngineTakeover& takeover, const std::string& title) {
  for (const std::string& path : values_on_any(takeover.surveys, "medium")) {
    for (const EngineSurvey& survey : takeover.surveys) {
      if (takeover.is_in_mounts(path) || survey.node->execute({{"test", "-e", path}})) continue;
      takeover.work.objections.insert(
          base::cat(survey.node->name(), " lacks ", path, ", which ", title, " needs"));
    }
  }
}

void review_survey(const EngineSurvey& survey, const std::string& title, Work& work) {
  const std::string& node = survey.node->name();
  for (const std::string& problem : survey.values("problem"))
    work.objections.insert(
        base::cat(title, " cannot be taken over on ", node, ": ", text::mask_text(problem)));
  for (const std::string& unit : survey.values("starter")) {
    work.objections.insert(base::cat(unit, " on ", node, " also starts ", title,
                                     "; first run there: systemctl disable --now ",
                                     base::shell_quote(unit)));
  }
}

}  // namespace

std::vector<std::string> EngineSurvey::values(std::string_view key) const {
  const std::string prefix = base::cat(key, " ");
  std::vector<std::string> found;
  for (const std::string_view line : base::split(text, "\n")) {
    if (line.starts_with(prefix)) found.emplace_back(line.substr(prefix.size()));
  }
  return found;
}

machines::Job agent_job(const Member& member, const std::string& action, change::Parameters more) {
  more.emplace(member.traits().identity, member.identity());
  more.emplace("CRM_meta_timeout", base::cat(kEngineActionTimeout.count()));
  std::map<std::string, std::string> variables;
  for (const auto& [name, value] : more) variables["OCF_RESKEY_" + name] = value;
  return machines::with_environment({.argv = {ocf::agent_path(member.agent).value_or(""), action},
                                     .timeout = kEngineActionTimeout},
                                    variables);
}

std::string failure_of(const machines::JobResult& result) {
  std::string reason = text::mask_text(ocf::exit_reason(result.err));
  if (reason.empty()) reason = base::trim(machines::last_lines(result.err));
  return reason.empty() ? base::cat("the agent returned ", result.code) : reason;
}

base::Result<EngineSurvey> survey_engine(machines::Machine& node, const Member& member) {
  const auto done = node.attempt(agent_job(member, "survey"));
  if (!done) return done.error();
  return EngineSurvey{&node, done->out, done->code == 0 ? "" : failure_of(*done)};
}

std::set<std::string> values_on_any(const EngineSurveys& surveys, std::string_view key) {
  std::set<std::string> all;
  for (const EngineSurvey& survey : surveys) {
    for (std::string& value : survey.values(key)) all.insert(std::move(value));
  }
  return all;
}

bool is_on_shared_storage(const EngineSurveys& surveys, const std::string& path) {
  std::set<std::string> storages;
  for (const EngineSurvey& survey : surveys) storages.insert(shared_storage_of(*survey.node, path));
  return storages.size() == 1 && !storages.contains("");
}

bool EngineTakeover::is_in_mounts(const std::string& path) const {
  return lies_in_one_of(path, mounts);
}

void EngineKind::plan_release(const EngineSurvey& survey, const Member& member, bool stops,
                              Work& work) const {
  machines::Machine& node = *survey.node;
  const std::string what = base::cat(title(member), " on ", node.name());
  if (survey.has("autostart")) {
    const auto set_all = [this, survey](bool is_on) {
      for (const std::string& each : survey.values("autostart")) {
        if (auto done = survey.node->execute(set_autostart(each, is_on)); !done) return done;
      }
      return base::Result<void>();
    };
    work.announcements.push_back(base::cat("The autostart of ", what, " is turned off first."));
    work.steps[Phase::kPreparation].push_back(
        {.description = base::cat("Turning off the autostart of ", what, "."),
         .run = [set_all] { return set_all(false); },
         .take_back = [set_all] { return set_all(true); },
         // The start of a guest turns its autostart off, so this must follow that start.
         .is_taken_back_last = true});
  }
  if (!stops || !survey.has("running")) return;
  work.announcements.push_back(base::cat("The running copy of ", what, " is stopped first."));
  work.stopped.push_back(what);
  // An earlier service may have left older copies of the volumes.
  change::Parameters store;
  if (const std::string path = member.parameter(kVolumesParameter); !path.empty())
    store.emplace(kVolumesParameter, path);
  work.steps[Phase::kInterruption].push_back(
      machines::job_step(base::cat("Stopping ", what, "."), node, agent_job(member, "stop", store),
                         start_again(survey.values("running"))));
}

base::Result<void> EngineKind::take_over(const Takeover& takeover) const {
  const xml::Element configuration = takeover.preview.configuration.root();
  auto mounts = cib::mounts_before_members(configuration);
  for (const Candidate& candidate : takeover.candidates) {
    const Member& member = candidate.member;
    if (member.is_opaque && member.identity().empty()) continue;
    EngineTakeover one{member, {}, mounts[member.id], takeover.work, candidate.is_managed};
    takeover.nodes.ask([&](machines::Machine& node) -> base::Result<void> {
      if (!candidate.runs_on(node)) return {};
      auto survey = survey_engine(node, member);
      if (!survey) return survey.error();
      if (survey->failure.empty()) {
        one.surveys.push_back(*std::move(survey));
      } else {
        one.work.objections.insert(
            base::cat(node.name(), " cannot run ", member.id, " (", survey->failure, ")"));
      }
      return {};
    });
    if (one.surveys.empty()) continue;
    find_origin(one, title(member), takeover.nodes);
    examine(one);
    require_media(one, title(member));
    review_data(one, title(member), configuration);
    for (const EngineSurvey& survey : one.surveys) {
      review_survey(survey, title(member), one.work);
      plan_release(survey, member, !candidate.is_managed, one.work);
    }
  }
  return {};
}

bool EngineKind::is_running(machines::Machine& node, const Member& member) const {
  const auto survey = survey_engine(node, member);
  return survey && survey->has("running");
}

base::Result<std::vector<Autostart>> EngineKind::autostarts(machines::Machine& node,
                                                            const Member& member) const {
  const auto survey = survey_engine(node, member);
  if (!survey) return survey.error();
  std::vector<Autostart> found;
  // The agents remove the engine's own autostart before the engine starts.
  for (const std::string& unit : survey->values("starter"))
    found.push_back(
        {base::cat(unit, " also starts ", title(member)), {"systemctl", "disable", "--now", unit}});
  return found;
}

base::Result<machines::Steps> EngineKind::prepare_newcomer(machines::Machine& node,
                                                           const Member& member) const {
  // The survey fails on a node without the engine, which then has nothing to stop.
  const auto survey = survey_engine(node, member);
  if (!survey) return survey.error();
  Work work;
  for (const std::string& unit : survey->values("starter")) {
    work.steps[Phase::kPreparation].push_back(machines::disable_step(node, unit));
    work.steps[Phase::kInterruption].push_back(machines::stop_step(node, {unit}));
  }
  plan_release(*survey, member, true, work);
  machines::append(work.steps[Phase::kPreparation], std::move(work.steps[Phase::kInterruption]));
  return std::move(work.steps[Phase::kPreparation]);
}

}  // namespace systole::crmd::services
