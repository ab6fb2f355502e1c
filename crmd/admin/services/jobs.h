#pragma once

#include <string>
#include <vector>

#include "crmd/admin/services/node_work.h"
#include "crmd/admin/services/words.h"
#include "crmd/admin/services/writing.h"

/// --job: the cron jobs and timers of a service (decision 0089). They are no members, because
/// nothing starts or stops them: each node has them, behind a gate.
namespace systole::crmd::services {

/// Sorted. Errors: kUsage for a word that names no job.
base::Result<std::vector<std::string>> jobs_in(const Words& words);
/// The name of the job that a word means, such as crontab:bob for that table's path.
std::string job_called(const std::string& word);

std::vector<std::string> read_jobs(xml::Element resource);
/// Errors: kExists if another service has one of them.
base::Result<void> write_jobs(xml::Element configuration,
                              const std::vector<Difference>& differences);

/// Adds to a new service the jobs that seem to belong to it, and says so.
void propose_jobs(Service& service, Nodes& nodes, Work& work);

/// Adds the steps that give all nodes the service's jobs, and that release its former ones.
base::Result<void> plan_jobs(xml::Element configuration, const Difference& difference, Nodes& nodes,
                             Work& work);

/// The steps after which only `keeper` has the job, without a gate.
machines::Steps release_job(const std::string& job, const std::string& keeper, Nodes& nodes);

/// The steps that give a machine which is about to join the jobs that `member` has.
base::Result<machines::Steps> copy_jobs(machines::Machine& member, machines::Machine& newcomer,
                                        xml::Element configuration);

}  // namespace systole::crmd::services
