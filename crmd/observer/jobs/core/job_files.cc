#include "crmd/observer/jobs/core/job_files.h"

#include <algorithm>
#include <array>

#include "crmd/observer/jobs/core/gate_text.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

bool is_made_of(std::string_view name, std::string_view punctuation) {
  return !name.empty() && name.front() != '-' && std::ranges::all_of(name, [&](char c) {
    return base::is_digit(c) || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
           punctuation.contains(c);
  });
}

/// run-parts and cron skip other names, such as those of backups.
bool is_part_of(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && is_made_of(path.substr(folder.size()), "_-");
}

}  // namespace

std::optional<JobForm> form_of_job(std::string_view job) {
  constexpr std::array kScriptFolders = {"/etc/cron.hourly/", "/etc/cron.daily/",
                                         "/etc/cron.weekly/", "/etc/cron.monthly/",
                                         "/etc/cron.yearly/"};
  if (job == "/etc/crontab" || is_part_of(job, "/etc/cron.d/")) return JobForm::kSystemTable;
  if (std::ranges::any_of(kScriptFolders, [&](const char* each) { return is_part_of(job, each); }))
    return JobForm::kScript;
  if (job.starts_with(kCrontabPrefix)) {
    // crontab(1) writes tmp.XXXXXX before it replaces a table.
    const std::string_view user = job.substr(kCrontabPrefix.size());
    if (!is_made_of(user, "_-.@") || user.starts_with('.') || user.starts_with("tmp.")) return {};
    return JobForm::kUserTable;
  }
  if (job.ends_with(".timer") && !job.starts_with('.') && is_made_of(job, "_-.@:\\"))
    return JobForm::kTimer;
  return {};
}

std::string file_of_job(std::string_view job) {
  if (job.starts_with(kCrontabPrefix))
    return base::cat(kCrontabFolder, "/", job.substr(kCrontabPrefix.size()));
  return std::string(job.starts_with('/') ? job : "");
}

std::string job_of_file(std::string_view path) {
  const std::string folder = base::cat(kCrontabFolder, "/");
  const std::string job = path.starts_with(folder)
                              ? base::cat(kCrontabPrefix, path.substr(folder.size()))
                              : std::string(path);
  return path.starts_with('/') && form_of_job(job) ? job : "";
}

bool is_job_file(std::string_view path) {
  return !job_of_file(path).empty();
}

bool has_ungated_job(std::string_view path, std::string_view content) {
  const std::string job = job_of_file(path);
  if (job.empty()) return false;
  if (form_of_job(job) == JobForm::kScript) return !has_gate(job, content);
  return std::ranges::any_of(read_table(job, content),
                             [](const CronEntry& each) { return !each.is_gated; });
}

bool is_kept_by_jobs(std::string_view path) {
  return path.starts_with("/etc/systemd/system/") && path.ends_with(base::cat(".d/", kGateDropIn));
}

}  // namespace systole::observer
