#include "crmd/observer/jobs/jobs.h"

#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ctime>

#include "crmd/observer/jobs/assignments.h"
#include "crmd/observer/jobs/core/due_times.h"
#include "crmd/observer/jobs/core/gate_protocol.h"
#include "crmd/observer/jobs/core/gate_text.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/observer/jobs/gate_server.h"
#include "crmd/observer/jobs/job_state.h"
#include "crmd/observer/jobs/job_survey.h"
#include "crmd/survey/core/gap.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/contents.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/log.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"
#include "lib/cluster/cmap.h"
#include "lib/cluster/corosync_group.h"
#include "lib/model/rows.h"
#include "lib/process/boot_clock.h"
#include "lib/process/child.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

using base::cat;
using std::chrono::seconds;

constexpr const char* kJobGroup = "systole-jobs-1";
constexpr const char* kLedgerFile = "/var/lib/systole/job-ledger";
/// Whoever adds a job may be about to give it a service.
constexpr seconds kGraceOfNewJob{50};
constexpr std::size_t kMostJobFindings = 12;
/// The gates are repaired at this second of each minute, just before cron reads its files.
constexpr int kRepairSecond = 57;
constexpr int kTickSeconds = 5;

void run_systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), "/bin/systemctl");
  const auto done = process::run({.argv = words}, {.timeout = std::chrono::minutes(2)});
  if (done && done->end == process::End::kExited && done->code == 0) return;
  base::log(base::LogLevel::kWarning, base::join(words, " "), " has failed, ignoring");
}

std::optional<std::uint32_t> read_own_number() {
  const auto cmap = cluster::Cmap::open({}, seconds(2));
  const auto id = cmap ? (*cmap)->number("runtime.votequorum.this_node_id") : cmap.error();
  return id.value_or(std::nullopt);
}

std::string content_of_job(const std::string& job) {
  return process::read_file(file_of_job(job), process::kDefaultSizeMax, O_NONBLOCK).value_or("");
}

/// An editor or a configuration manager may have removed the gate, or added a shell after it.
base::Result<void> restore_gate(const std::string& job, const std::function<bool()>& is_wanted) {
  const std::string path = file_of_job(job);
  struct stat status {};
  if (lstat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode)) return {};
  const std::string content = content_of_job(job);
  const auto gated = with_gate(job, content);
  if (!gated || *gated == content || content.empty() || !is_wanted()) return {};
  base::log(base::LogLevel::kNotice, "Restoring the gate of the job ", job);
  auto written = process::replace_file(path, *gated, {.mode = status.st_mode & 0777, .sync = true});
  if (written && lchown(path.c_str(), status.st_uid, status.st_gid) != 0)
    return process::system_error("set the owner of " + path, errno);
  return written;
}

/// Whether the job still has this command.
bool has_command(const RunKey& key) {
  if (key.command.empty()) return key.user == "root";
  return std::ranges::any_of(read_table(key.job, content_of_job(key.job)), [&](const auto& each) {
    return each.user == key.user && command_id(each.command) == key.command;
  });
}

bool may_speak_for(const RunKey& key) {
  return key.user == "root" || (form_of_job(key.job) != JobForm::kScript &&
                                std::ranges::contains(read_table(key.job, content_of_job(key.job)),
                                                      key.user, &CronEntry::user));
}

/// The text comes from any user, and goes to the administrator's terminal.
std::string harmless(std::string text) {
  std::erase_if(text, [](char c) {
    return !base::is_digit(c) && (c < 'a' || c > 'z') && c != ' ' && c != '-';
  });
  return text.substr(0, 24);
}

}  // namespace

class Jobs::Keeper {
 public:
  explicit Keeper(daemon::EventLoop& loop)
      : loop_(loop),
        server_(loop, [this](std::uint64_t ticket, uid_t user, std::string_view request) {
          if (const auto text = serve(ticket, user, request)) server_.answer(ticket, *text);
        }) {
    if (const auto done = server_.listen(); !done)
      base::log(base::LogLevel::kError, "No job of a service can run: ", done.error().message);
    tick_ = loop_.call_after({}, [this] { tick(); });
  }

  void refresh() {
    survey_.forget();
    assignments_.expire();
  }
  std::set<std::string> programs();
  std::vector<LocalData> state_of(Survey& survey, const std::string& service);
  void add_findings(const std::vector<Service>& services, model::ReadinessReport& report);

 private:
  bool update() { return agreement_ && assignments_.update(own_node_); }
  void join();
  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, std::string_view message);
  void tick();
  void keep_gates();
  void catch_up(const std::string& timer);
  /// Nothing if the answer has to wait for the group.
  std::optional<std::string> serve(std::uint64_t ticket, uid_t user, std::string_view request);
  std::string propose(const std::vector<std::string_view>& rows);
  /// Empty for a job that has a service, or that cannot get one.
  std::optional<JobFacts> free_job(const std::string& job);
  void add_failures(model::ReadinessFindings& findings);
  /// The jobs that would not run on this node.
  void add_obstacles(model::ReadinessFindings& findings);
  model::ReadinessFinding unassigned(const JobFacts& job, const std::vector<ServiceMarks>& marks);

  daemon::EventLoop& loop_;
  GateServer server_;
  std::unique_ptr<cluster::Group> group_;
  std::uint32_t own_node_ = 0;
  std::unique_ptr<Agreement> agreement_;  ///< from the first view on
  std::string stored_;                    ///< the text of kLedgerFile
  Assignments assignments_;
  JobSurvey survey_;
  /// The units whose late start has been claimed. Their tickets count down, unlike the server's.
  std::map<std::uint64_t, std::string> late_units_;
  std::uint64_t last_late_ticket_ = 0;
  std::map<std::string, std::string> drop_ins_;  ///< the paths, by timer
  std::map<std::string, std::chrono::milliseconds> unassigned_since_;
  daemon::Timer tick_;
};

void Jobs::Keeper::join() {
  const auto own = read_own_number();
  if (!own) return;
  own_node_ = *own;
  auto joined = cluster::CorosyncGroup::join(
      loop_, kJobGroup,
      {.on_view = [this](const cluster::View& view) { on_view(view); },
       .on_message = [this](const cluster::Member& sender,
                            const std::string& bytes) { on_message(sender, bytes); }},
      // The exit closes the connections of the waiting gates, which then ask the next observer.
      [this](const base::Error&) { loop_.stop(); });
  if (joined) group_ = *std::move(joined);
}

void Jobs::Keeper::on_view(const cluster::View& view) {
  if (!agreement_) {
    stored_ = process::read_file(kLedgerFile).value_or("");
    agreement_ = std::make_unique<Agreement>(own_node_, stored_);
  }
  std::set<std::uint32_t> members;
  std::set<std::uint32_t> lost;
  for (const cluster::Member& each : view.members) members.insert(each.node.value());
  for (const cluster::Departure& each : view.left) {
    if (each.reason == cluster::LeaveReason::kNodeDown) lost.insert(each.member.node.value());
  }
  std::string message = agreement_->on_view(members, !view.joined.empty(), lost);
  // The other nodes would wait for this ledger for ever.
  if (!message.empty() && !group_->multicast(std::move(message))) loop_.stop();
}

void Jobs::Keeper::on_message(const cluster::Member& sender, std::string_view message) {
  if (!agreement_) return;
  const auto answer = agreement_->on_message(sender.node.value(), message);
  const Ledger& ledger = agreement_->ledger();
  if (!ledger.records().empty() && std::exchange(stored_, ledger.to_text()) != ledger.to_text()) {
    mkdir(std::string(folder_of(kLedgerFile)).c_str(), 0700);
    // With a full disk, the jobs go on, and the other nodes remember them.
    if (const auto done = process::replace_file(kLedgerFile, stored_, {.mode = 0600, .sync = true});
        !done)
      base::log(base::LogLevel::kDebug, done.error().message, ", ignoring");
  }
  if (!answer) return;
  if (const auto late = late_units_.extract(answer->ticket); late && answer->has_won)
    run_systemctl({"start", "--no-block", "--", late.mapped()});
  server_.answer(answer->ticket, answer->has_won ? kRunAnswer : kSkipAnswer);
}

void Jobs::Keeper::tick() {
  if (!group_) join();
  const int second = static_cast<int>(std::time(nullptr) % 60);
  if (second >= kRepairSecond && !assignments_.jobs().empty()) keep_gates();
  // The calls below may read the assignments again.
  for (const auto& each : auto(assignments_.jobs())) {
    if (form_of_job(each.first) == JobForm::kTimer) catch_up(each.first);
  }
  const int delay = kTickSeconds - (second + 60 - kRepairSecond) % kTickSeconds;
  tick_ = loop_.call_after(seconds(assignments_.jobs().empty() && group_ ? 30 : delay),
                           [this] { tick(); });
}

void Jobs::Keeper::keep_gates() {
  if (!update()) return;
  bool needs_reload = false;
  for (const auto& [job, service] : auto(assignments_.jobs())) {
    // A command removes a gate just after its commit, so only a later look at the CIB counts.
    const auto is_wanted = [&] {
      assignments_.expire();
      return update() && assignments_.jobs().contains(job);
    };
    base::Result<void> done;
    if (form_of_job(job) != JobForm::kTimer) {
      done = restore_gate(job, is_wanted);
    } else if (const std::string unit = survey_.unit_of_timer(job);
               !unit.empty() && !assignments_.is_member(unit)) {
      const std::string& path = drop_ins_[job] = gate_drop_in_path(unit);
      if (process::read_file(path).value_or("") == gate_drop_in(job) || !is_wanted()) continue;
      const std::string folder(folder_of(path));
      if (mkdir(folder.c_str(), 0755) == 0) chmod(folder.c_str(), 0755);
      done = process::replace_file(path, gate_drop_in(job), {.mode = 0644, .sync = true});
      needs_reload = needs_reload || done.ok();
    }
    if (!done) base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
  }
  // A timer that still runs keeps its gate, or all nodes would run its job.
  std::erase_if(drop_ins_, [&](const auto& each) {
    if (assignments_.jobs().contains(each.first)) return false;
    survey_.forget();
    if (!survey_.list().contains(each.first) && unlink(each.second.c_str()) == 0) {
      rmdir(std::string(folder_of(each.second)).c_str());
      needs_reload = true;
    }
    return true;
  });
  if (needs_reload) run_systemctl({"daemon-reload"});
}

void Jobs::Keeper::catch_up(const std::string& timer) {
  const TimerNote note =
      parse_timer_note(process::read_file(cat(kGateFolder, "/", timer)).value_or(""));
  const std::int64_t now = std::time(nullptr);
  const DueRun run{{timer, "root"}, note.due, seconds(now - note.since)};
  // A start while the gate is still refusing the job would merge with the refused one.
  if (note.due == kNoDueTime || now >= note.until || run.waited < seconds(3) || !agreement_ ||
      agreement_->ledger().is_taken(run.key, run.due) || !update() ||
      agreement_->judge(run, assignments_.place_of(timer)) != JobVerdict::kClaim)
    return;
  const std::string unit = survey_.unit_of_timer(timer);
  if (!unit.empty() && group_->multicast(Agreement::claim(run, --last_late_ticket_)))
    late_units_[last_late_ticket_] = unit;
}

std::optional<std::string> Jobs::Keeper::serve(std::uint64_t ticket, uid_t user,
                                               std::string_view request) {
  const std::vector<std::string_view> rows = model::rows_after(kGateHeading, request);
  const passwd* account = getpwuid(user);
  if (rows.empty() || account == nullptr) return std::string(kSkipAnswer);
  const model::Row row(rows.front());
  const RunKey key{row[1], user == 0 ? "root" : account->pw_name, harmless(row[2])};
  if (!update()) return std::string(row[0] == "ask" ? kWaitAnswer : "");
  if (user == 0 && row[0] == "propose") return propose(rows);
  if (!form_of_job(key.job) || !may_speak_for(key)) return std::string(kSkipAnswer);
  std::string answer(kGateHeading);
  if (row[0] == "end" && assignments_.jobs().contains(key.job)) {
    const std::string failure = row[3].empty() ? ""
                                               : cat("has failed on ", assignments_.node_name(),
                                                     " (", harmless(row[3]), ")");
    if (!group_->multicast(Agreement::report(key, failure))) return "";
  } else if (row[0] == "failed" && user == 0) {
    for (const auto& [each, record] : agreement_->ledger().records()) {
      if (each.job == key.job && !record.failure.empty())
        model::append_row({each.user, each.command}, answer);
    }
  } else if (row[0] == "ask") {
    const DueRun run{key, base::parse_integer<DueTime>(row[3]).value_or(kNoDueTime),
                     seconds(base::parse_integer<int>(row[4]).value_or(0))};
    const JobVerdict verdict = agreement_->judge(run, assignments_.place_of(key.job));
    if (verdict == JobVerdict::kClaim && group_->multicast(Agreement::claim(run, ticket)))
      return {};
    answer = verdict == JobVerdict::kRun    ? kRunAnswer
             : verdict == JobVerdict::kSkip ? kSkipAnswer
                                            : kWaitAnswer;
  }
  return answer;
}

std::optional<JobFacts> Jobs::Keeper::free_job(const std::string& job) {
  if (assignments_.place_of(job) != ServicePlace::kNoService || assignments_.is_member(job) ||
      (file_of_job(job).empty() && assignments_.is_member(survey_.unit_of_timer(job))))
    return {};
  JobFacts facts = survey_.examine(job);
  return facts.text.empty() ? std::nullopt : std::optional(std::move(facts));
}

std::string Jobs::Keeper::propose(const std::vector<std::string_view>& rows) {
  std::map<std::string, std::vector<std::string>> values;
  for (const std::string_view line : rows) {
    const model::Row row(line);
    values[row[0]].push_back(row[1]);
  }
  survey_.forget();
  const std::vector<std::string>& units = values["unit"];
  const ServiceMarks marks = survey_.marks_of(values["propose"].front(), units, values["folder"]);
  std::string answer(kGateHeading);
  for (const std::string& job : survey_.list()) {
    const bool is_trigger =
        std::ranges::contains(units, job) ||
        (file_of_job(job).empty() && std::ranges::contains(units, survey_.unit_of_timer(job)));
    const auto facts = is_trigger ? std::nullopt : free_job(job);
    const std::string reason = facts ? reason_to_attribute(*facts, marks) : "";
    if (!reason.empty()) model::append_row({job, reason}, answer);
  }
  return answer;
}

void Jobs::Keeper::add_failures(model::ReadinessFindings& findings) {
  for (const auto& [key, record] : agreement_->ledger().records()) {
    if (record.failure.empty() || assignments_.place_of(key.job) != ServicePlace::kHere ||
        (!findings.empty() && findings.back().subject == key.job) || !has_command(key))
      continue;
    const std::string unit =
        form_of_job(key.job) == JobForm::kTimer ? survey_.unit_of_timer(key.job) : "";
    if (unit.empty() && access(file_of_job(key.job).c_str(), F_OK) != 0) continue;
    findings.push_back(
        {std::string(model::readiness_rule::kJobFailed), key.job,
         cat("The job ", key.job, " of ", assignments_.jobs().at(key.job), " ", record.failure),
         unit.empty() ? cat(kGateProgram, " again ", base::shell_quote(key.job))
                      : cat("systemctl start ", base::shell_quote(unit)),
         assignments_.node_name()});
  }
}

void Jobs::Keeper::add_obstacles(model::ReadinessFindings& findings) {
  const std::string rule(model::readiness_rule::kJobFailed);
  const std::string& node = assignments_.node_name();
  const std::set<std::string> timers = survey_.active_units("timer");
  bool needs_cron = false;
  for (const auto& [job, service] : assignments_.jobs()) {
    if (form_of_job(job) == JobForm::kTimer) {
      // An empty list means that systemd does not answer, or is shutting down.
      if (!timers.empty() && !timers.contains(job)) {
        findings.push_back({rule, job + ":stopped",
                            cat("The job ", job, " of ", service, " cannot run on ", node,
                                ", because that timer is not active there"),
                            "systemctl enable --now " + base::shell_quote(job), node});
      }
      continue;
    }
    needs_cron = true;
    const std::string content = form_of_job(job) == JobForm::kScript ? "" : content_of_job(job);
    const auto is_at_boot = [](std::string_view line) {
      return base::trim(line).starts_with("@reboot");
    };
    if (assignments_.place_of(job) == ServicePlace::kHere &&
        std::ranges::any_of(base::split(content, "\n"), is_at_boot)) {
      findings.push_back({rule, job + ":reboot",
                          cat("The job ", job, " of ", service,
                              " has a line with @reboot, which does not run after a failover; "
                              "make that command a unit of the service")});
    }
  }
  if (needs_cron && survey_.is_cron_stopped()) {
    findings.push_back(
        {rule, "cron",
         cat("The jobs of the services cannot run on ", node, ", because cron does not run there"),
         "systemctl enable --now cron", node});
  }
}

/// Its text is empty if the job is a package's, and rightly runs on every node.
model::ReadinessFinding Jobs::Keeper::unassigned(const JobFacts& job,
                                                 const std::vector<ServiceMarks>& marks) {
  const ServiceMarks* owner = marks.size() == 1 ? &marks.front() : nullptr;
  std::string hint;
  for (const ServiceMarks& each : marks) {
    const std::string reason = hint.empty() ? reason_to_attribute(job, each) : "";
    if (reason.empty()) continue;
    hint = cat("; it seems to be a job of ", each.name, ", because ", reason);
    owner = &each;
  }
  if (job.is_packaged && !job.is_gated && hint.empty()) return {};
  // The repair must work as it stands, so it names some service.
  if (owner == nullptr) {
    owner = &marks.front();
    hint = cat("; check that ", owner->name, " is the right one for it");
  }
  return {std::string(model::readiness_rule::kJobUnassigned), job.name,
          cat("The job ", job.name, " on ", assignments_.node_name(), " belongs to no service",
              job.is_gated ? ", and does not run" : "", hint),
          cat("systole service change ", base::shell_quote(owner->name),
              is_path_unit(job.name) ? " --unit " : " --job ", base::shell_quote(job.name))};
}

std::set<std::string> Jobs::Keeper::programs() {
  std::set<std::string> paths;
  for (const auto& each : auto(assignments_.jobs())) {
    for (const std::string& path : survey_.examine(each.first).paths) {
      struct stat status {};
      if (!is_private_path(path) || Disk({}).resolve(path).place != Disk::Place::kOwn ||
          lstat(path.c_str(), &status) != 0 || !S_ISREG(status.st_mode))
        continue;
      // A large file is a result of the job. The nodes log in to each other with their own keys.
      if (((status.st_mode & S_IXUSR) != 0 || status.st_size <= kLargestSettings) &&
          !path.starts_with("/root/.ssh/id_") && !path.starts_with("/root/.ssh/known_hosts"))
        paths.insert(path);
    }
  }
  return paths;
}

std::vector<LocalData> Jobs::Keeper::state_of(Survey& survey, const std::string& service) {
  std::vector<LocalData> found;
  for (const auto& [job, owner] : auto(assignments_.jobs())) {
    if (owner == service) found.append_range(find_job_state(survey, survey_.examine(job)));
  }
  return found;
}

void Jobs::Keeper::add_findings(const std::vector<Service>& services,
                                model::ReadinessReport& report) {
  keep_gates();
  if (!update()) return;
  model::ReadinessFindings found;
  add_failures(found);
  add_obstacles(found);
  std::vector<ServiceMarks> marks;
  marks.reserve(services.size());
  for (const Service& each : services) {
    marks.push_back(survey_.marks_of(each.name, each.names_of(Member::Kind::kUnit),
                                     each.names_of(Member::Kind::kMount)));
  }
  const auto now = process::time_since_boot();
  auto before = std::exchange(unassigned_since_, {});
  for (const std::string& job : services.empty() ? std::set<std::string>() : survey_.list()) {
    const auto facts = free_job(job);
    model::ReadinessFinding finding = facts ? unassigned(*facts, marks) : model::ReadinessFinding();
    if (finding.text.empty()) continue;
    const auto since = unassigned_since_[job] = before.emplace(job, now).first->second;
    if (now - since >= kGraceOfNewJob) {
      found.push_back(std::move(finding));
    } else if (!model::is_accepted(assignments_.accepted(), finding.rule, job)) {
      add_gap(cat("the new job ", job, " belongs to no service"), report);
    }
  }
  std::erase_if(found, [&](const model::ReadinessFinding& each) {
    return model::is_accepted(assignments_.accepted(), each.rule, each.subject);
  });
  found.resize(std::min(found.size(), kMostJobFindings));
  report.of_node.append_range(found);
}

Jobs::Jobs(daemon::EventLoop& loop) {
  if (access("/run/systemd/system", F_OK) == 0) keeper_ = std::make_unique<Keeper>(loop);
}

Jobs::~Jobs() = default;

void Jobs::refresh() {
  if (keeper_) keeper_->refresh();
}

void Jobs::add_findings(const std::vector<Service>& services, model::ReadinessReport& report) {
  if (keeper_) keeper_->add_findings(services, report);
}

std::vector<LocalData> Jobs::state_of(Survey& survey, const std::string& service) {
  return keeper_ ? keeper_->state_of(survey, service) : std::vector<LocalData>();
}

std::set<std::string> Jobs::programs() {
  return keeper_ ? keeper_->programs() : std::set<std::string>();
}

}  // namespace systole::observer
