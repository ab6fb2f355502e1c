#include "agents/command/shell.h"

#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"
#include "lib/process/child.h"

namespace systole::command {
namespace {

using native::Exit;
using std::chrono::milliseconds;

/// Shorter than the 500 ms after which the executor kills the agent itself.
constexpr milliseconds kGrace{200};
/// The agent ends this long before its timeout, so that it can still report a reason.
constexpr milliseconds kReserve{1000};
constexpr int kNotExecutable = 126;
constexpr int kNotFound = 127;
/// A shell exits with this number plus that of the signal that killed its last command.
constexpr int kKilledBase = 128;

/// The agent's own parameters are left out. A Heartbeat script that wraps an OCF agent would
/// otherwise pass `user` on to that agent.
std::vector<std::string> command_environment() {
  std::vector<std::string> environment;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view variable(*entry);
    if (variable.starts_with("OCF_RESKEY_") && !variable.starts_with("OCF_RESKEY_CRM_meta_") &&
        !variable.starts_with("OCF_RESKEY_crm_")) {
      continue;
    }
    environment.emplace_back(variable);
  }
  return environment;
}

void set_variable(process::Command& command, std::string_view name, std::string_view value) {
  const std::string prefix = base::cat(name, "=");
  std::erase_if(command.environment, [&](const auto& each) { return each.starts_with(prefix); });
  command.environment.push_back(base::cat(prefix, value));
}

/// A shell that runs `program` with `line` in $SYSTOLE_LINE. If the line were an argument,
/// `pgrep -f NAME` would find the shell itself.
process::Command shell_command(const char* program, std::string_view line) {
  process::Command command{.argv = {"/bin/sh", "-c", program},
                           .environment = command_environment()};
  set_variable(command, "SYSTOLE_LINE", line);
  return command;
}

native::Outcome apply_user(const native::Call& call, process::Command& command) {
  if (!call.is_set("user")) return {};
  const std::string name(call.text("user"));
  const passwd* user = getpwnam(name.c_str());
  if (user == nullptr) {
    return {Exit::kInstalled, base::cat("Parameter 'user' names the unknown user '", name, "'")};
  }
  if (user->pw_uid != geteuid()) command.user = process::User{user->pw_uid, user->pw_gid};
  set_variable(command, "HOME", user->pw_dir);
  set_variable(command, "USER", name);
  set_variable(command, "LOGNAME", name);
  return {};
}

std::string first_line(std::string_view text) {
  constexpr std::size_t kLongest = 300;
  text = base::trim(text);
  return std::string(text.substr(0, std::min(text.find('\n'), kLongest)));
}

}  // namespace

native::Outcome Answer::failure(std::string_view subject) const {
  const std::string what = problem.ok() ? base::cat("exited with ", code) : problem.reason;
  return {problem.ok() ? Exit::kGeneric : problem.exit,
          base::cat("The ", subject, " ", what, summary.empty() ? "" : ": ", summary)};
}

Shell::Shell(const native::Call& call)
    : call_(call),
      deadline_(std::chrono::steady_clock::now() + call.timeout() -
                std::min(kReserve, call.timeout() / 10)) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  terminate_ = process::UniqueFd(signalfd(-1, &signals, SFD_CLOEXEC));
  if (terminate_) sigprocmask(SIG_BLOCK, &signals, nullptr);
}

milliseconds Shell::time_left() const {
  return std::chrono::duration_cast<milliseconds>(deadline_ - std::chrono::steady_clock::now());
}

bool Shell::pause(milliseconds time) {
  pollfd signal{terminate_.get(), POLLIN, 0};
  return time_left() > 2 * time && poll(&signal, 1, static_cast<int>(time.count())) == 0;
}

Answer Shell::execute(const process::Command& command, milliseconds limit) {
  // A timeout of zero would mean no timeout.
  const milliseconds left = std::max(time_left(), milliseconds(1));
  const milliseconds timeout = limit.count() > 0 ? std::min(limit, left) : left;
  const base::Result<process::Outcome> ran =
      process::run(command, {.timeout = timeout, .grace = kGrace}, terminate_.get());
  if (!ran) return {.problem = {Exit::kGeneric, "did not start"}, .summary = ran.error().message};
  Answer answer{.code = ran->code, .out = ran->out.text()};
  answer.summary = first_line(base::trim(answer.out).empty() ? ran->err.text() : answer.out);
  if (ran->end == process::End::kTimedOut) {
    answer.problem = {Exit::kGeneric, base::cat("timed out after ", timeout.count(), " ms")};
  } else if (ran->end != process::End::kExited) {
    answer.problem = {Exit::kGeneric, "was killed by a signal"};
  } else if (ran->code > kKilledBase && ran->code < kKilledBase + NSIG) {
    answer.problem = {Exit::kGeneric,
                      base::cat("was killed by a signal (exit code ", ran->code, ")")};
  } else if (ran->code == kNotExecutable || ran->code == kNotFound) {
    answer.problem = {Exit::kInstalled, "cannot be executed"};
  }
  return answer;
}

Answer Shell::run(const std::string& line, milliseconds limit) {
  process::Command command = shell_command(R"(eval "unset SYSTOLE_LINE; $SYSTOLE_LINE")", line);
  if (const native::Outcome user = apply_user(call_, command); !user.ok()) {
    return {.problem = {user.exit, "cannot be executed"}, .summary = user.reason};
  }
  return execute(command, limit);
}

Answer Shell::run_program(std::vector<std::string> argv) {
  return execute({.argv = std::move(argv), .environment = command_environment()}, {});
}

native::Outcome Shell::validate(const std::vector<std::string_view>& parameters) {
  for (const std::string_view name : parameters) {
    if (!call_.is_set(name)) continue;
    const Answer parsed =
        execute(shell_command(R"(printf %s "$SYSTOLE_LINE" | /bin/sh -n)", call_.text(name)), {});
    if (!parsed.problem.ok()) return parsed.failure("syntax check");
    if (parsed.code == 0) continue;
    return native::misconfigured(
        native::bad_parameter(name, "is not valid shell syntax: " + parsed.summary));
  }
  // At level 0 the standard forbids checks of the local machine.
  if (call_.action() == "validate-all" && call_.check_level() == 0) return {};
  process::Command unused;
  return apply_user(call_, unused);
}

}  // namespace systole::command
