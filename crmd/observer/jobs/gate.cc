// systole-job: the gate before each job of a service (decision 0089). It has the rights of the job.

#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <syslog.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <limits>
#include <thread>

#include "crmd/observer/jobs/core/agreement.h"
#include "crmd/observer/jobs/core/due_times.h"
#include "crmd/observer/jobs/core/gate_protocol.h"
#include "crmd/observer/jobs/core/gate_text.h"
#include "crmd/observer/jobs/core/job_files.h"
#include "crmd/survey/core/unit.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"
#include "lib/process/boot_clock.h"
#include "lib/process/child.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

using std::chrono::seconds;
using Arguments = std::vector<std::string>;

constexpr int kExitUsage = 64;
constexpr int kExitCannotRun = 127;
/// Set by `again`: the run has no due time.
constexpr const char* kByHandVariable = "SYSTOLE_JOB_BY_HAND";
/// Less than the usual timeout of a unit's start or stop.
constexpr seconds kShortPatience{60};

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

/// Empty if the observer does not answer.
std::string call_observer(const std::string& request, seconds patience) {
  const process::UniqueFd peer(socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0));
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  std::string_view(kGateSocket).copy(address.sun_path, sizeof address.sun_path - 1);
  const timeval limit{patience.count(), 0};
  for (const int option : {SO_RCVTIMEO, SO_SNDTIMEO})
    setsockopt(peer.get(), SOL_SOCKET, option, &limit, sizeof limit);
  if (connect(peer.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      send(peer.get(), request.data(), request.size(), MSG_NOSIGNAL) < 0)
    return "";
  std::string answer(kLongestGatePacket, '\0');
  answer.resize(std::max<ssize_t>(recv(peer.get(), answer.data(), answer.size(), 0), 0));
  return answer;
}

std::string gate_request(std::initializer_list<std::string_view> fields) {
  std::string text(kGateHeading);
  model::append_row(fields, text);
  return text;
}

std::string ask(const DueRun& run, seconds patience) {
  return call_observer(gate_request({"ask", run.key.job, run.key.command, base::cat(run.due),
                                     base::cat(run.waited.count())}),
                       patience);
}

bool await_turn(DueRun run) {
  const auto start = process::time_since_boot();
  std::string answer;
  while (run.waited < kLongestJobWait) {
    answer = ask(run, kLongestJobWait);
    if (answer == kRunAnswer || answer == kSkipAnswer || run.due == kNoDueTime)
      return answer == kRunAnswer;
    std::this_thread::sleep_for(seconds(run.waited < kShortPatience ? 2 : 5));
    run.waited = std::chrono::duration_cast<seconds>(process::time_since_boot() - start);
  }
  // Output would become a mail from each standby.
  syslog(LOG_CRON | LOG_WARNING, "The job %s did not run here, because %s", run.key.job.c_str(),
         answer.empty() ? "the cluster does not run on this node"
                        : "this node does not have its service");
  return false;
}

void report_end(const RunKey& key, std::string_view result) {
  const std::string request = gate_request({"end", key.job, key.command, result});
  const auto end = process::time_since_boot() + kShortPatience / 2;
  while (call_observer(request, kShortPatience / 2).empty() && process::time_since_boot() < end)
    std::this_thread::sleep_for(seconds(2));
}

/// Returns only after a failure.
int become(Arguments words) {
  std::vector<char*> argv;
  for (std::string& word : words) argv.push_back(word.data());
  argv.push_back(nullptr);
  execvp(argv[0], argv.data());
  std::fprintf(stderr, "systole-job: cannot run %s: %s\n", argv[0], std::strerror(errno));
  return kExitCannotRun;
}

int run_gated(DueRun run, const Arguments& words) {
  if (!variable(kByHandVariable).empty()) run.due = kNoDueTime;
  unsetenv(kByHandVariable);
  if (!await_turn(run)) {
    if (run.due != kNoDueTime) return 0;
    std::fprintf(stderr, "systole-job: this node does not have the service of %s\n",
                 run.key.job.c_str());
    return 1;
  }
  const pid_t child = fork();
  if (child == 0) _exit(become(words));
  int status = W_EXITCODE(kExitCannotRun, 0);
  while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  const int code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  report_end(run.key, code == 0 ? "" : base::cat("exit status ", code));
  return code;
}

/// cron calls this as it would call the shell.
int run_command(const std::string& command) {
  const std::string job = variable(kJobVariable);
  const std::string own_shell = variable(kShellVariable);
  const std::string shell = own_shell.empty() ? "/bin/sh" : own_shell;
  setenv("SHELL", shell.c_str(), 1);
  unsetenv(kJobVariable);
  unsetenv(kShellVariable);
  const Arguments words = {shell, "-c", command};
  if (job.empty() || is_system_command(command)) return become(words);
  return run_gated({{job, "", command_id(command)}, due_of_table(std::time(nullptr))}, words);
}

/// The kernel passes the rest of the script's first line as one word, and then the script's path.
int run_script(const Arguments& given) {
  const std::string_view line = base::trim(std::string_view(given[0]).substr(kScriptWord.size()));
  const std::string_view interpreter = line.substr(0, line.find_first_of(" \t"));
  Arguments words = {std::string(interpreter)};
  if (interpreter != line) words.emplace_back(base::trim(line.substr(interpreter.size())));
  words.insert(words.end(), given.begin() + 1, given.end());
  const std::string parent =
      process::read_file(base::cat("/proc/", getppid(), "/comm")).value_or("");
  if (base::trim(parent) != "run-parts" && variable(kByHandVariable).empty()) return become(words);
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  localtime_r(&now, &local);
  return run_gated({{given[1]}, due_of_script(given[1], now, local.tm_gmtoff)}, words);
}

std::string output_of(Arguments argv) {
  const auto done = process::run({.argv = std::move(argv)}, {.timeout = seconds(20)});
  return done ? done->out.head : "";
}

DueTime due_of_timer(const Unit& timer) {
  const std::vector<std::string> calendars = calendars_in(timer.values("TimersCalendar"));
  if (calendars.empty() || !timer.value("TimersMonotonic").empty()) return kNoDueTime;
  Arguments argv = {"/usr/bin/systemd-analyze", "calendar", "--"};
  argv.append_range(calendars);
  const std::string output = output_of(argv);
  return next_elapse_in(output).value_or(
      output.contains("never") ? std::numeric_limits<DueTime>::max() : kNoDueTime);
}

/// The ExecCondition of a timer's unit, which systemd skips after the exit status 1.
int admit_timer(const std::string& name) {
  const std::string path = base::cat(kGateFolder, "/", name);
  const TimerNote last = parse_timer_note(process::read_file(path).value_or(""));
  const Unit timer(output_of({"/bin/systemctl", "show", "--", name}));
  TimerNote note{timer.value("LastTriggerUSecMonotonic")};
  const bool has_elapsed =
      last.trigger.empty() ? variable("TRIGGER_UNIT") == name : note.trigger != last.trigger;
  const DueTime due = has_elapsed ? due_of_timer(timer) : kNoDueTime;
  const std::string answer = ask({{name}, due}, kShortPatience);
  if (answer != kRunAnswer && answer != kSkipAnswer) {
    // With a random delay, the serving node's own start may still be hours away.
    const bool lasts =
        timer.value("Persistent") == "yes" || timer.value("RandomizedDelayUSec") != "0";
    note.due = due;
    note.since = std::time(nullptr);
    note.until = lasts ? due : note.since + seconds(kLongestJobWait).count();
  }
  if (has_elapsed) {
    mkdir(kGateFolder, 0755);
    static_cast<void>(process::replace_file(path, to_text(note)));
  }
  if (answer == kRunAnswer) return 0;
  std::puts(answer.empty() ? "Skipping the job: the cluster does not run on this node."
                           : "Skipping the job: it has run, or its service is not on this node.");
  return 1;
}

int report_timer(const std::string& name) {
  const std::string result = variable("SERVICE_RESULT");
  if (result == "exec-condition") return 0;
  report_end({name}, result == "success"     ? ""
                     : result == "exit-code" ? "exit status " + variable("EXIT_STATUS")
                                             : result);
  return 0;
}

/// Repeats the failed commands of a table or a script, as cron would run them.
int run_again(const std::string& job) {
  setenv(kByHandVariable, "1", 1);
  if (form_of_job(job) == JobForm::kScript) return become({job});
  const std::string failed = call_observer(gate_request({"failed", job}), kShortPatience);
  const auto content = process::read_file(file_of_job(job));
  if (failed.empty() || !content) {
    std::fprintf(stderr, "systole-job: %s\n",
                 content ? "run this as root, on a node on which the cluster runs"
                         : content.error().message.c_str());
    return 1;
  }
  int code = 0;
  for (const CronEntry& entry : read_table(job, *content)) {
    std::string row;
    model::append_row({entry.user, command_id(entry.command)}, row);
    if (!std::ranges::contains(model::rows_after(kGateHeading, failed), base::trim(row))) continue;
    std::printf("Running as %s: %s\n", entry.user.c_str(), entry.command.c_str());
    Arguments argv = {"/sbin/runuser",
                      "-u",
                      entry.user,
                      "--",
                      "/bin/sh",
                      "-c",
                      R"(cd 2>/dev/null; exec env "$@")",
                      "sh",
                      "PATH=/usr/bin:/bin",
                      base::cat(kByHandVariable, "=1")};
    argv.append_range(entry.variables);
    argv.insert(argv.end(), {std::string(kGateProgram), "-c", entry.command});
    const auto done = process::run({.argv = argv, .input = entry.input}, {});
    std::fputs(done ? (done->out.text() + done->err.text()).c_str() : done.error().message.c_str(),
               stdout);
    if (!done || done->end != process::End::kExited || done->code != 0) code = 1;
  }
  return code;
}

int run_gate(const Arguments& words) {
  if (words.size() >= 2 && words[0].starts_with(kScriptWord)) return run_script(words);
  if (words.size() == 1 && words[0] == "propose") {
    const std::string request = process::read_all(STDIN_FILENO, "the request").value_or("");
    return process::write_all(STDOUT_FILENO, call_observer(request, kShortPatience)) ? 0 : 1;
  }
  if (words.size() == 2 && words[0] == "-c") return run_command(words[1]);
  if (const auto form = words.size() == 2 ? form_of_job(words[1]) : std::nullopt) {
    if (form == JobForm::kTimer && words[0] == "timer-1") return admit_timer(words[1]);
    if (form == JobForm::kTimer && words[0] == "timer-end-1") return report_timer(words[1]);
    if (form != JobForm::kTimer && words[0] == "again") return run_again(words[1]);
  }
  std::fputs(
      "cron and systemd start systole-job. To repeat a failed cron job: systole-job again JOB\n",
      stderr);
  return kExitUsage;
}

}  // namespace
}  // namespace systole::observer

int main(int argc, char** argv) {
  return systole::observer::run_gate({argv + 1, argv + argc});
}
