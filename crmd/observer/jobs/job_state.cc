#include "crmd/observer/jobs/job_state.h"

#include <algorithm>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

constexpr std::size_t kMostEntriesOfJob = 500;

bool can_be_state(const std::string& path) {
  // Prometheus's exporter reads the files *.prom, which describe their own node.
  return lies_in(path, "/var") && !lies_in_any(path, "/var/mail /var/spool/cron /var/www") &&
         !path.ends_with(".prom") && classify(path) == PathClass::kOrdinary &&
         std::ranges::none_of(base::split("archive backup dump", " "),
                              [&](std::string_view word) { return path.contains(word); });
}

void list_files(Disk& disk, const std::string& path, const std::set<std::uint32_t>& owners,
                std::size_t& budget, std::vector<std::string>& files) {
  if (budget == 0 || !can_be_state(path) || disk.place_of(path) != Disk::Place::kOwn) return;
  --budget;
  const auto status = disk.status_of(path);
  if (!status || disk.is_scratch(path)) return;
  if (S_ISREG(status->st_mode) && owners.contains(status->st_uid)) files.push_back(path);
  if (!S_ISDIR(status->st_mode)) return;
  for (const std::string& each : list_folder(path, budget))
    list_files(disk, each, owners, budget, files);
}

}  // namespace

std::vector<LocalData> find_job_state(Survey& survey, const JobFacts& job) {
  std::set<std::uint32_t> owners;
  for (const std::string& user : job.users)
    owners.insert(survey.accounts().id_of(user).value_or(0));
  if (owners.empty()) owners.insert(0);
  std::vector<std::string> files;
  std::size_t budget = kMostEntriesOfJob;
  for (const std::string& named : job.paths) {
    const Disk::Resolved real = survey.disk().resolve(named);
    // A job that names all of /var/lib copies or measures it.
    if (!lies_in("/var/lib", real.path) && !lies_in("/var/spool", real.path))
      list_files(survey.disk(), real.path, owners, budget, files);
  }
  survey.packages().look_up(files);
  std::vector<LocalData> found;
  for (const std::string& file : files) {
    const std::string folder = data_directory_of(file, survey.cluster().mounts);
    if (!survey.packages().package_of(file).empty() ||
        std::ranges::contains(found, folder, &LocalData::path))
      continue;
    found.push_back({folder == file ? LocalData::Kind::kFile : LocalData::Kind::kDirectory, folder,
                     file, job.name});
  }
  return found;
}

}  // namespace systole::observer
