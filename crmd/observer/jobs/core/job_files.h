#pragma once

#include <optional>
#include <string>
#include <string_view>

/// The names of jobs, and the files that hold them. A job's name is the path of a file of cron,
/// "crontab:USER", or the name of a timer.
namespace systole::observer {

/// The program that decides whether a job runs on this node.
inline constexpr std::string_view kGateProgram = "/usr/lib/systole/systole-job";
inline constexpr std::string_view kCrontabPrefix = "crontab:";
inline constexpr std::string_view kCrontabFolder = "/var/spool/cron/crontabs";
/// The drop-in that puts the gate before the unit of a timer.
inline constexpr std::string_view kGateDropIn = "50-systole-job.conf";

/// The meta attribute of a service that lists its jobs, with blanks between them. No action depends
/// on a meta attribute with an unknown name, so a change of it restarts nothing.
inline constexpr std::string_view kJobsAttribute = "systole-jobs-1";

enum class JobForm : unsigned char {
  kSystemTable,  ///< /etc/crontab, or a file in /etc/cron.d
  kUserTable,
  kScript,  ///< a file in /etc/cron.daily or one of its siblings
  kTimer,
};

/// Nothing if `job` is no name of a job, or names a file that cron ignores.
std::optional<JobForm> form_of_job(std::string_view job);
inline bool is_path_unit(std::string_view job) {
  return job.ends_with(".path") && !job.contains('/') && !job.starts_with(kCrontabPrefix);
}
/// Empty for a timer.
std::string file_of_job(std::string_view job);
/// Empty if cron does not run that file.
std::string job_of_file(std::string_view path);

/// Whether cron runs this file, or the commands in it. The files of a timer are not among them,
/// because a copy of them runs nothing until it is enabled.
bool is_job_file(std::string_view path);
/// Whether a copy of this file would run a job on a second node.
bool has_ungated_job(std::string_view path, std::string_view content);
/// Whether each node writes this file for itself, so that it must not be compared or copied.
bool is_kept_by_jobs(std::string_view path);

}  // namespace systole::observer
