#include "crmd/observer/jobs/job_survey.h"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "crmd/observer/jobs/core/gate_text.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

constexpr std::size_t kLongestScript = 65536;
constexpr std::chrono::minutes kJobAnswerLifetime{5};

std::vector<std::string> entries_of(const std::string& folder) {
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error))
    paths.push_back(entry->path());
  return paths;
}

/// A user's crontab chooses the path, so it may be a device or a pipe.
std::string small_text(const std::string& path) {
  struct stat status {};
  if (stat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode) ||
      lies_in_any(path, "/proc /sys"))
    return "";
  const std::string text = process::read_file(path, kLongestScript, O_NONBLOCK).value_or("");
  return text.contains('\0') ? "" : text;
}

void add_owner(const std::string& path, std::set<std::string>& users) {
  struct stat status {};
  if (stat(path.c_str(), &status) != 0) return;
  if (const passwd* account = getpwuid(status.st_uid)) users.insert(account->pw_name);
}

/// Clients of databases and of remote storage read these without being told.
constexpr std::string_view kCredentials =
    ".aws/config .aws/credentials .config/rclone/rclone.conf .msmtprc .my.cnf .mylogin.cnf .netrc "
    ".pg_service.conf .pgpass .s3cfg";

std::set<std::string> homes_of(const JobFacts& job) {
  std::set<std::string> homes;
  for (const std::string& user : job.users.empty() ? std::set<std::string>{""} : job.users) {
    if (const passwd* account = getpwnam(user.empty() ? "root" : user.c_str()))
      homes.insert(account->pw_dir);
  }
  return homes;
}

void add_paths(std::string_view text, const std::set<std::string>& homes, JobFacts& job) {
  job.paths.merge(paths_in_text(text));
  for (const std::string& home : homes) job.paths.merge(relative_paths_in_text(text, home));
}

void add_called_scripts(JobFacts& job) {
  const std::set<std::string> homes = homes_of(job);
  add_paths(job.text, homes, job);
  for (const std::string& path : auto(job.paths)) {
    if (lies_in_any(path, "/bin /sbin /usr/bin /usr/sbin /usr/lib /usr/share")) continue;
    const std::string text = small_text(path);
    if (!text.starts_with("#!")) continue;
    job.text += "\n" + text;
    add_paths(text, homes, job);
  }
  // A script's own settings may name a key or a list.
  for (const std::string& path : auto(job.paths)) {
    if ((is_private_path(path) || lies_in(path, "/etc")) && classify(path) == PathClass::kOrdinary)
      job.paths.merge(paths_in_text(small_text(path)));
  }
  for (const std::string& home : homes) {
    for (const std::string_view name : base::split(kCredentials, " "))
      job.paths.insert(normal_path(base::cat(home, "/", name)));
  }
}

}  // namespace

bool is_private_path(std::string_view path) {
  return lies_in_any(path, "/home /root") || !home_of(path).empty();
}

Unit JobSurvey::show(const std::string& unit) {
  constexpr const char* kProperties =
      "Id,Triggers,PartOf,BindsTo,Transient,FragmentPath,User,ExecStart,WorkingDirectory,"
      "Requires,After,ControlGroup,Paths,StateDirectory";
  return Unit(
      queries_
          .ask({{"systemctl", "show", "--property", kProperties, "--", unit}, kJobAnswerLifetime})
          .value_or(""));
}

std::string JobSurvey::ask_packages(std::vector<std::string> argv) {
  struct stat status {};
  stat("/var/lib/dpkg/status", &status);
  const std::string stamp = base::cat(status.st_ino, " ", status.st_mtime);
  if (std::exchange(package_stamp_, stamp) != stamp) package_queries_.forget();
  return package_queries_.ask({std::move(argv), std::chrono::hours(24)}).value_or("");
}

std::vector<std::string> JobSurvey::packages_with(const std::string& path) {
  std::vector<std::string> packages;
  if (!path.starts_with('/')) return packages;
  // dpkg knows a file of /lib under only one of its two names.
  const std::string twin = path.starts_with("/usr/lib/") ? path.substr(4)
                           : path.starts_with("/lib/")   ? "/usr" + path
                                                         : path;
  const std::string found = ask_packages({"dpkg-query", "--search", path, twin});
  for (const std::string_view line : base::split(found, "\n")) {
    if (line.contains("diversion ") || !packages.empty()) continue;
    for (const std::string_view name : base::split(line.substr(0, line.find(": ")), ", "))
      packages.emplace_back(name);
  }
  return packages;
}

std::string JobSurvey::shipper_of(const std::string& path) {
  const std::vector<std::string> packages = packages_with(path);
  const std::string digest = base::md5_hex(small_text(path));
  if (packages.empty()) {
    if (small_text("/var/lib/ucf/hashfile").contains(base::cat(digest, "  ", path, "\n")))
      return "ucf";
    const std::string name = ask_packages({"rpm", "--query", "--qf", "=%{NAME}", "--file", path});
    return name.starts_with('=') ? name.substr(1) : "";
  }
  const std::string shipped =
      ask_packages({"dpkg-query", "--show", "--showformat=${Conffiles}", packages.front()});
  const std::string line = base::cat(" ", path, " ");
  return !shipped.contains(line) || shipped.contains(line + digest) ? packages.front() : "";
}

std::set<std::string> JobSurvey::list() {
  std::vector<std::string> paths = entries_of(std::string(kCrontabFolder));
  paths.emplace_back("/etc/crontab");
  for (const char* suffix : {"d", "hourly", "daily", "weekly", "monthly", "yearly"})
    paths.append_range(entries_of(base::cat("/etc/cron.", suffix)));
  std::set<std::string> jobs;
  for (const std::string& path : paths) jobs.insert(job_of_file(path));
  for (const std::string& path : entries_of("/etc/systemd/system/timers.target.wants"))
    jobs.emplace(name_of(path));
  jobs.merge(active_units("timer"));
  std::erase_if(jobs, [](const std::string& each) { return !form_of_job(each); });
  jobs.merge(active_units("path"));
  return jobs;
}

std::set<std::string> JobSurvey::active_units(const std::string& type) {
  std::set<std::string> units;
  const std::string active = queries_
                                 .ask({{"systemctl", "list-units", "--type=" + type,
                                        "--state=active", "--plain", "--no-legend", "--full"}})
                                 .value_or("");
  for (const std::string_view line : base::split(active, "\n"))
    units.emplace(line.substr(0, line.find(' ')));
  return units;
}

bool JobSurvey::is_cron_stopped() {
  const auto states =
      queries_.ask({{"systemctl", "is-active", "cron", "crond"}, std::chrono::seconds(20)});
  const auto is_down = [](std::string_view each) { return each == "inactive" || each == "failed"; };
  return states && !states->empty() && std::ranges::all_of(base::split(*states, "\n"), is_down);
}

std::string JobSurvey::unit_of_timer(const std::string& timer) {
  const std::string unit = show(timer).value("Triggers");
  return unit.ends_with(".service") ? unit : "";
}

/// Returns the timer's package.
std::string JobSurvey::examine_timer(JobFacts& job) {
  const Unit timer = show(job.name);
  const std::string name = unit_of_timer(job.name);
  // A timer that is a part of another unit starts and stops with that.
  if (name.empty() || timer.value("Transient") == "yes" ||
      !timer.related("PartOf BindsTo").empty() || timer.value("FragmentPath").starts_with("/run/"))
    return "";
  const Unit unit = show(name);
  job.users = {unit.value("User")};
  job.text = base::cat(base::join(unit.values("ExecStart"), "\n"), "\n",
                       unit.value("WorkingDirectory"), " ", unit.value("Requires"), " ",
                       unit.value("After"), " ", base::join(timer.values("Paths"), " "));
  for (const std::string& each : unit.related("StateDirectory")) job.text += " /var/lib/" + each;
  job.is_gated = !small_text(gate_drop_in_path(name)).empty();
  return shipper_of(unit.value("FragmentPath")).empty() ? ""
                                                        : shipper_of(timer.value("FragmentPath"));
}

void JobSurvey::add_own_folders(const std::string& package, JobFacts& job) {
  const std::string files = ask_packages({"dpkg-query", "--listfiles", package});
  for (const std::string_view line : base::split(files, "\n")) {
    const std::string path(line);
    std::error_code error;
    if (folder_of(path) != "/etc" || path.starts_with("/etc/cron.") || path.ends_with(".d") ||
        !std::filesystem::is_directory(path, error) || packages_with(path).size() != 1)
      continue;
    job.own_folders.insert(path);
    // Hooks and generated settings are small, and a folder of keys may be large.
    const std::string found =
        queries_
            .ask({{"find", path, "-maxdepth", "3", "-type", "f", "-size", "-16k", "(", "-name",
                   "*.conf", "-o", "-perm", "-u+x", ")"},
                  kJobAnswerLifetime})
            .value_or("");
    for (const std::string_view file : base::split(found, "\n")) {
      if (!files.contains(base::cat(file, "\n")) && job.own_settings.size() < kLongestScript)
        job.own_settings += small_text(std::string(file)) + "\n";
    }
  }
}

JobFacts JobSurvey::examine(const std::string& job) {
  JobFacts facts{job};
  std::string package;
  if (const std::string path = file_of_job(job); path.empty()) {
    package = examine_timer(facts);
  } else {
    const std::string content = small_text(path);
    facts.is_gated = has_gate(job, content);
    if (form_of_job(job) != JobForm::kScript) {
      for (const CronEntry& entry : read_table(job, content)) {
        facts.users.insert(entry.user);
        facts.text += entry.command + "\n";
      }
    } else if (access(path.c_str(), X_OK) == 0) {
      facts.text = content;
    }
    if (!facts.text.empty() && job == path) package = shipper_of(path);
  }
  facts.is_packaged = !package.empty();
  if (facts.is_packaged) {
    add_own_folders(package, facts);
    facts.paths = paths_in_text(facts.text);
  } else {
    add_called_scripts(facts);
  }
  return facts;
}

/// The clients and the settings are often in other packages than the unit, from the same source.
void JobSurvey::add_package_marks(const std::string& unit_file, ServiceMarks& marks) {
  const std::vector<std::string> owners = packages_with(unit_file);
  if (owners.empty()) return;
  const std::string source =
      ask_packages({"dpkg-query", "--show", "--showformat=${source:Package}", owners.front()});
  const std::string all =
      ask_packages({"dpkg-query", "--show", "--showformat=${source:Package} ${binary:Package}\n"});
  std::vector<std::string> argv = {"dpkg-query", "--listfiles"};
  for (const std::string_view line : base::split(all, "\n")) {
    if (line.starts_with(source + " ")) argv.emplace_back(line.substr(source.size() + 1));
  }
  const std::string files = source == "systemd" ? "" : ask_packages(argv);
  for (const std::string_view path : base::split(files, "\n")) {
    const std::string_view name = name_of(path);
    if (folder_of(path) == "/usr/bin" || folder_of(path) == "/usr/sbin")
      marks.programs.emplace(name);
    // The other folders, such as /etc/default, are shared with the system.
    if (folder_of(path) == "/etc" && (source.starts_with(name) || name.starts_with(source)))
      marks.folders.emplace(path);
  }
}

ServiceMarks JobSurvey::marks_of(std::string name, const std::vector<std::string>& units,
                                 const std::vector<std::string>& folders) {
  ServiceMarks marks{.name = std::move(name), .folders = {folders.begin(), folders.end()}};
  for (const std::string& folder : folders) add_owner(folder, marks.users);
  for (const std::string& each : units) {
    const Unit unit = show(each);
    marks.units.insert({each, unit.id(), each.substr(0, each.find_first_of("@."))});
    marks.users.insert(unit.value("User"));
    marks.folders.insert(base::cat("/etc/", each.substr(0, each.find_first_of("@."))));
    marks.named_paths.insert_range(paths_in_text(
        base::cat(base::join(unit.values("ExecStart"), " "), " ", unit.value("WorkingDirectory"))));
    add_package_marks(unit.value("FragmentPath"), marks);
    const std::string group = unit.value("ControlGroup");
    const std::string processes =
        group.empty()
            ? ""
            : process::read_file(base::cat("/sys/fs/cgroup", group, "/cgroup.procs")).value_or("");
    for (const std::string_view pid : base::split(processes, "\n"))
      add_owner(base::cat("/proc/", pid), marks.users);
  }
  for (const std::string& folder : marks.folders) {
    if (!lies_in(folder, "/etc")) continue;
    marks.named_paths.insert_range(paths_in_text(
        queries_
            .ask({{"grep", "-rhIE", "-e", "^[^#]*/(etc|opt|srv|var/www)/", "--", folder},
                  kJobAnswerLifetime})
            .value_or("")));
  }
  for (const std::string& path : marks.named_paths) {
    for (const std::string_view top : {"/opt/", "/srv/", "/var/www/"}) {
      if (path.starts_with(top)) marks.folders.insert(path.substr(0, path.find('/', top.size())));
    }
  }
  for (const char* nobody : {"", "root", "nobody"}) marks.users.erase(nobody);
  return marks;
}

}  // namespace systole::observer
