#include "crmd/admin/services/jobs.h"

#include <algorithm>

#include "crmd/admin/services/first_start.h"
#include "crmd/admin/services/job_copy.h"
#include "crmd/admin/services/mirror_directories.h"
#include "crmd/observer/jobs/core/gate_protocol.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/model/rows.h"
#include "lib/ocf/unit_name.h"

namespace systole::crmd::services {
namespace {

using JobCopies = std::vector<JobCopy>;

std::vector<std::string> mounted_folders(const Service& service) {
  std::vector<std::string> folders = mirrored_directories(service);
  for (const Member& member : service.members) {
    if (member.traits().is_mount_agent()) folders.push_back(member.identity());
  }
  std::erase(folders, "");
  return folders;
}

machines::Machine* own_machine(Nodes& nodes) {
  const auto cluster = nodes.cluster();
  return cluster ? (*cluster)->own_session().value_or(nullptr) : nullptr;
}

/// The node that runs the service, or else this one.
std::string home_of_service(const std::string& service, Nodes& nodes) {
  machines::Machine* own = own_machine(nodes);
  if (own == nullptr) return "";
  if (const auto seen = machines::observe(*own)) {
    for (const policy::view::Resource& each : seen->view.resources) {
      if (each.id == service && !each.nodes.empty()) return each.nodes.front();
    }
  }
  return own->name();
}

/// The first one is the model for the others.
JobCopies read_copies(const std::string& job, const std::string& home, Nodes& nodes) {
  JobCopies copies;
  nodes.ask([&](machines::Machine& node) -> base::Result<void> {
    auto copy = JobCopy::read(node, job);
    if (!copy) return copy.error();
    copies.push_back(*std::move(copy));
    return {};
  });
  std::ranges::stable_sort(copies, std::greater(), [&](const JobCopy& each) {
    return std::tuple(each.is_in_use(), each.exists(), each.node().name() == home);
  });
  return copies;
}

/// A clause; empty if nothing speaks against the job.
std::string objection_to_job(const JobCopies& copies) {
  for (const JobCopy& each : copies) {
    if (std::string clause = each.objection(copies.front()); !clause.empty()) return clause;
  }
  return "";
}

base::Result<void> plan_job(const std::string& job, const Difference& difference,
                            const JobCopies& copies, const std::vector<std::string>& mounts,
                            Work& work) {
  const bool is_new = !std::ranges::contains(difference.before.jobs, job);
  if (copies.empty() || (!is_new && !copies.front().exists())) return {};
  const JobCopy& model = copies.front();
  if (const auto usable = model.check_usable(); !usable) return usable;
  if (is_new) {
    if (std::string clause = objection_to_job(copies); !clause.empty())
      work.objections.insert(std::move(clause));
    work.announcements.push_back(base::cat("All nodes get the job ", job, " of ",
                                           model.node().name(), ", and only the one that has ",
                                           difference.after.name, " runs it."));
  }
  for (const JobCopy& each : copies) {
    // A new service's accounts and settings reach the other nodes first. A job that runs already
    // must pause while the data move.
    const bool can_wait = difference.before.form == Service::Form::kAbsent && !each.is_in_use();
    machines::append(work.steps[can_wait ? Phase::kAfterCommit : Phase::kPreparation],
                     each.adoption(is_new || !each.exists() ? model : each, mounts));
    if (is_new && !each.has_scheduler()) {
      work.warnings.insert(base::cat("cron does not run on ", each.node().name(),
                                     ". Install and enable it, or no job runs there."));
    }
  }
  return {};
}

void plan_release(const std::string& job, const std::string& service, Nodes& nodes, Work& work) {
  const std::string keeper = home_of_service(service, nodes);
  work.announcements.push_back(base::cat("The job ", job, " leaves ", service,
                                         ". Unless another service gets it, only ", keeper,
                                         " keeps and runs it."));
  const auto plan = [job, keeper, &nodes]() -> base::Result<machines::Steps> {
    machines::Machine* own = own_machine(nodes);
    if (own == nullptr) return machines::Steps();
    const auto cib = machines::read_own_cib(*own);
    if (!cib) return cib.error();
    for (const cib::ServiceElements& each :
         cib::find_services(cib->root().first_child("configuration"))) {
      if (std::ranges::contains(read_jobs(each.main), job)) return machines::Steps();
    }
    return release_job(job, keeper, nodes);
  };
  work.steps[Phase::kAfterCommit].push_back({.plan = plan});
}

std::string proposal_request(const Service& service) {
  std::string request(observer::kGateHeading);
  model::append_row({"propose", service.name}, request);
  for (const std::string& folder : mounted_folders(service))
    model::append_row({"folder", folder}, request);
  for (const Member& member : service.members) {
    if (member.agent.standard == "systemd")
      model::append_row({"unit", ocf::unit_name(member.agent.type)}, request);
    // A Compose project's jobs name its folder.
    if (member.is(model::AgentRole::kProgram) && member.traits().identity == "file")
      model::append_row({"folder", observer::folder_of(member.identity())}, request);
  }
  return request;
}

}  // namespace

std::string job_called(const std::string& word) {
  const std::string job =
      word.starts_with('/') ? observer::job_of_file(observer::normal_path(word)) : "";
  return job.empty() ? word : job;
}

base::Result<std::vector<std::string>> jobs_in(const Words& words) {
  std::set<std::string> jobs;
  for (const std::string& word : words.values(kJob)) {
    if (word == kNoJob) continue;
    if (observer::is_path_unit(word))
      return {base::Errc::kUsage,
              "a path unit starts and stops with its service; use --unit " + word};
    if (!observer::form_of_job(*jobs.insert(job_called(word)).first)) {
      return {base::Errc::kUsage,
              base::cat("'", word,
                        "' is not a job; give a file that cron runs, such as /etc/cron.d/NAME or "
                        "/etc/cron.daily/NAME, or crontab:USER, or NAME.timer")};
    }
  }
  return std::vector(jobs.begin(), jobs.end());
}

std::vector<std::string> read_jobs(xml::Element resource) {
  std::set<std::string> jobs;
  for (const std::string_view job : base::split(
           change::value_of(resource, change::kMeta, observer::kJobsAttribute).value_or(""), " ")) {
    if (observer::form_of_job(job)) jobs.emplace(job);
  }
  return {jobs.begin(), jobs.end()};
}

base::Result<void> write_jobs(xml::Element configuration,
                              const std::vector<Difference>& differences) {
  std::map<std::string, std::string> added;
  for (const auto& [before, after] : differences) {
    if (after.form == Service::Form::kAbsent || before.jobs == after.jobs) continue;
    const auto resource = change::find_resource(configuration, after.name);
    if (!resource) return resource.error();
    if (!resource->is("group") && !resource->is("primitive"))
      return {base::Errc::kUsage, after.name + " can run on several nodes, so it cannot have jobs"};
    // Somebody may have added another job since `before` was read.
    std::set<std::string> jobs(std::from_range, read_jobs(*resource));
    for (const std::string& job : before.jobs) jobs.erase(job);
    jobs.insert_range(after.jobs);
    for (const std::string& job : after.jobs) added[job] = after.name;
    if (jobs.empty()) {
      change::remove_value(*resource, change::kMeta, observer::kJobsAttribute);
    } else {
      change::set_value(*resource, change::kMeta, observer::kJobsAttribute,
                        base::join({jobs.begin(), jobs.end()}, " "));
    }
  }
  if (added.empty()) return {};
  for (const cib::ServiceElements& each : cib::find_services(configuration)) {
    for (const std::string& job : read_jobs(each.main)) {
      if (added.contains(job) && added[job] != each.main.id())
        return {base::Errc::kExists, base::cat("the job ", job, " belongs to ", each.main.id())};
    }
  }
  return {};
}

void propose_jobs(Service& service, Nodes& nodes, Work& work) {
  if (!nodes.is_local()) return;
  std::string home = find_running_node(service, nodes);
  if (machines::Machine* own = home.empty() ? own_machine(nodes) : nullptr) home = own->name();
  std::string answer;
  nodes.ask([&](machines::Machine& node) {
    if (node.name() == home) {
      answer =
          node.run({{std::string(observer::kGateProgram), "propose"}, proposal_request(service)})
              .value_or("");
    }
    return base::Result<void>();
  });
  bool has_found = false;
  for (const std::string_view line : model::rows_after(observer::kGateHeading, answer)) {
    const model::Row row(line);
    if (std::ranges::contains(service.jobs, row[0])) continue;
    const std::string reason =
        base::cat("The job ", row[0], " seems to belong to ", service.name, ", because ", row[1]);
    if (observer::is_path_unit(row[0])) {
      work.warnings.insert(base::cat(reason, ". To let it move too, add --unit ", row[0], "."));
      continue;
    }
    const JobCopies copies = read_copies(row[0], home, nodes);
    if (copies.empty() || !copies.front().check_usable()) continue;
    if (const std::string clause = objection_to_job(copies); !clause.empty()) {
      work.warnings.insert(base::cat(reason, ". It is left out: ", clause, "."));
      continue;
    }
    work.announcements.push_back(reason + ".");
    has_found = true;
    service.jobs.push_back(row[0]);
  }
  if (has_found)
    work.announcements.push_back(base::cat("To leave such jobs out, add --job ", kNoJob, "."));
  std::ranges::sort(service.jobs);
}

base::Result<void> plan_jobs(xml::Element configuration, const Difference& difference, Nodes& nodes,
                             Work& work) {
  const auto& [before, after] = difference;
  if (difference.is_removal() || !nodes.is_local() || (before.jobs.empty() && after.jobs.empty()))
    return {};
  const auto first = work.first_nodes.find(after.name);
  const std::string home = first != work.first_nodes.end() && !first->second.empty()
                               ? first->second
                               : home_of_service(after.name, nodes);
  std::vector<std::string> mounts = observer::read_cluster_facts(configuration).mounts;
  mounts.append_range(mounted_folders(after));
  for (const std::string& job : after.jobs) {
    // Another change must neither wait for all nodes, nor undo what was done to a job by hand.
    if (std::ranges::contains(before.jobs, job) && !work.named_jobs.contains(job)) continue;
    if (auto done = plan_job(job, difference, read_copies(job, home, nodes), mounts, work); !done)
      return done;
  }
  for (const std::string& job : before.jobs) {
    if (!std::ranges::contains(after.jobs, job)) plan_release(job, after.name, nodes, work);
  }
  return {};
}

machines::Steps release_job(const std::string& job, const std::string& keeper, Nodes& nodes) {
  machines::Steps steps;
  for (const JobCopy& each : read_copies(job, keeper, nodes))
    machines::append(steps, each.node().name() == keeper ? each.release() : each.removal());
  return steps;
}

base::Result<machines::Steps> copy_jobs(machines::Machine& member, machines::Machine& newcomer,
                                        xml::Element configuration) {
  machines::Steps steps;
  const std::vector<std::string> mounts = observer::read_cluster_facts(configuration).mounts;
  for (const cib::ServiceElements& each : cib::find_services(configuration)) {
    for (const std::string& job : read_jobs(each.main)) {
      const auto model = JobCopy::read(member, job);
      const auto copy = model ? JobCopy::read(newcomer, job) : model;
      if (!copy) return copy.error();
      if (model->check_usable() && copy->can_get(*model))
        machines::append(steps, copy->adoption(*model, mounts));
    }
  }
  return steps;
}

}  // namespace systole::crmd::services
