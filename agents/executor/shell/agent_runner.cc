#include "agents/executor/shell/agent_runner.h"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <utility>

#include "agents/executor/keeper/run_file.h"
#include "agents/executor/shell/agent_result.h"
#include "agents/executor/shell/secrets.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/model/data_journal.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/environment.h"
#include "lib/ocf/init_script.h"
#include "lib/process/process_group.h"
#include "lib/process/spawn.h"

namespace systole::executor {
namespace {

using base::Errc;
using model::ExecutionStatus;
using model::ExitCode;
namespace fs = std::filesystem;

/// How long a keeper that was found alive, but has not said its number yet, is left alone.
constexpr base::Milliseconds kKeeperStart{10};
constexpr base::Milliseconds kShortagePause{100};
constexpr mode_t kAgentUmask = 026;

ocf::AgentName name_of(const Agent& agent) {
  return {.standard = agent.standard, .provider = agent.provider, .type = agent.type};
}

/// Only the agent gets the option. The recorded operation keeps the configured parameters.
void add_data_journal(std::vector<std::pair<std::string, std::string>>& parameters) {
  const auto find = [&](std::string_view name) {
    return std::ranges::find_if(parameters, [&](const auto& each) { return each.first == name; });
  };
  if (find(model::kDataJournalParameter) == parameters.end()) return;
  if (find("fstype") == parameters.end() || find("fstype")->second != "ext4") return;
  if (find("options") == parameters.end()) parameters.emplace_back("options", "");
  find("options")->second = model::with_data_journal(find("options")->second);
}

std::vector<std::string> environment_of(const StartAgent& start,
                                        const AgentRunnerSettings& settings) {
  if (start.agent.standard != "ocf") return ocf::plain_environment(settings.environment);
  ocf::EnvironmentRequest request{.agent = name_of(start.agent),
                                  .resource = start.operation.resource,
                                  .ocf_root = settings.roots.ocf};
  for (const Parameter& each : start.operation.parameters) {
    request.parameters.emplace_back(each.name, each.value);
  }
  add_data_journal(request.parameters);
  return ocf::ocf_environment(request, settings.environment);
}

std::vector<std::string> command_line_of(const StartAgent& start, const std::string& path) {
  if (start.agent.standard != "lsb") return {path, start.operation.action};
  const std::string action(ocf::lsb_action(start.operation.action));
  if (action == "status" && ocf::needs_own_status(path))
    return {"/bin/sh", "-c", std::string(ocf::kBothStatuses), path};
  return {path, action};
}

bool has_program(const Agent& agent) {
  return agent.standard == "ocf" || agent.standard == "lsb";
}

/// A program that its keeper cannot watch any more must not go on unseen.
void kill_session(pid_t session) {
  for (const process::Survivor& each : process::session_members(session)) kill(each.pid, SIGKILL);
}

/// The same for a keeper that has ended, maybe long ago. It led its session: where the leader
/// lives, the number has been given to somebody else meanwhile, whose processes these are.
void kill_session_of_dead(pid_t keeper) {
  const std::vector<process::Survivor> members = process::session_members(keeper);
  const bool reused = std::any_of(members.begin(), members.end(),
                                  [keeper](const auto& each) { return each.pid == keeper; });
  if (reused) return;
  for (const process::Survivor& each : members) kill(each.pid, SIGKILL);
}

}  // namespace

AgentRunner::AgentRunner(daemon::EventLoop& loop, AgentRunnerSettings settings, Managers managers,
                         Handlers handlers)
    : loop_(loop),
      settings_(std::move(settings)),
      keeper_program_(open(settings_.keeper_path.c_str(), O_PATH | O_CLOEXEC)),
      managers_(managers),
      handlers_(std::move(handlers)) {}

base::Result<void> AgentRunner::check_run_files() const {
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(settings_.run_folder, error)) {
    const base::Result<RunFile> file = read_run_file(entry.path());
    if (!file && file.error().code == Errc::kVersion) return file.error();
  }
  return {};
}

Agent AgentRunner::resolved(const Agent& agent) const {
  Agent found = agent;
  found.standard = ocf::resolved_standard(name_of(agent), settings_.roots);
  return found;
}

std::string AgentRunner::run_path(RunId run) const {
  const auto found = runs_.find(run);
  if (found != runs_.end() && found->second.unnamed_file) {
    return path_of_open_file(found->second.unnamed_file.get());
  }
  return base::cat(settings_.run_folder, "/", run.value());
}

void AgentRunner::start(const StartAgent& asked) {
  // Only this copy has secrets in the clear; it is kept nowhere.
  StartAgent start = asked;
  start.agent = resolved(asked.agent);
  runs_[asked.run] = Run{.agent = start.agent, .operation = asked.operation};
  if (const base::Result<void> done = substitute_secrets(start.operation, settings_.secrets_folder);
      !done) {
    if (start.operation.action != "stop") {
      finish_soon(start.run, refused(ExitCode::kNotConfigured, ExecutionStatus::kNoSecrets,
                                     done.error().message));
      return;
    }
    drop_placeholders(start.operation);
  }
  const auto finished = [this, run = start.run](const AgentResult& result) { finish(run, result); };
  if (start.agent.standard == "stonith" && managers_.fence_devices != nullptr) {
    managers_.fence_devices->run(start.agent, start.operation, finished);
  } else if (start.agent.standard == "systemd" && managers_.units != nullptr) {
    managers_.units->run(start.agent, start.operation, finished);
  } else if (has_program(start.agent)) {
    start_program(start);
  } else {
    finish_soon(start.run, refused(ExitCode::kUnimplemented, ExecutionStatus::kNotSupported,
                                   base::cat("agents of standard ", start.agent.standard,
                                             " are not supported: ", agent_text(start.agent))));
  }
}

void AgentRunner::start_program(const StartAgent& start) {
  const base::Result<std::string> path = ocf::agent_path(name_of(start.agent), settings_.roots);
  if (!path || access(path->c_str(), F_OK) != 0) {
    finish_soon(start.run, refused(ExitCode::kNotInstalled, ExecutionStatus::kNotInstalled,
                                   base::cat(agent_text(start.agent), " is not installed")));
    return;
  }
  const base::Result<pid_t> keeper = start_keeper(start, *path);
  if (!keeper) return finish_soon(start.run, not_launched(keeper.error()));
  runs_.at(start.run).keeper = *keeper;
  await_keeper(start.run);
}

void AgentRunner::await_keeper(RunId id) {
  Run& run = runs_.at(id);
  base::Result<daemon::Watch> watch =
      loop_.on_child_exit(run.keeper, [this, id](int) { look(id); });
  if (watch) {
    run.watch = std::move(*watch);
  } else {
    // The keeper enforces the timeout and keeps the result until a descriptor is free.
    run.timer = loop_.call_after(kShortagePause, [this, id] { await_keeper(id); });
  }
}

void AgentRunner::decline(RunId run, AgentResult result) {
  runs_.try_emplace(run);
  finish_soon(run, std::move(result));
}

base::Result<process::UniqueFd> AgentRunner::make_run_file(RunId run) {
  base::Result<process::UniqueFd> file = create_run_file(run_path(run));
  const bool failed_before = std::exchange(run_folder_fails_, !file);
  if (file) return file;
  if (!failed_before) {
    base::log(base::LogLevel::kError, file.error().message,
              "; a kill of this process would lose the result of what starts now");
  }
  base::Result<process::UniqueFd> unnamed = create_unnamed_run_file();
  if (!unnamed) return unnamed;
  base::Result<process::UniqueFd> ours = reopen_without_lock(unnamed->get());
  if (!ours) return ours;
  runs_.at(run).unnamed_file = std::move(*ours);
  return unnamed;
}

base::Result<pid_t> AgentRunner::start_keeper(const StartAgent& start, const std::string& path) {
  const base::Result<process::UniqueFd> file = make_run_file(start.run);
  // A file in memory fails only for lack of memory or descriptors.
  if (!file) return {Errc::kBusy, file.error().message};
  const process::UniqueFd null(open("/dev/null", O_RDWR | O_CLOEXEC));
  if (!null) return {Errc::kBusy, base::cat("cannot open /dev/null: ", strerror(errno))};
  std::vector<std::string> argv = command_line_of(start, path);
  argv.insert(argv.begin(), {settings_.keeper_path, base::cat(start.operation.timeout.count()),
                             base::cat(settings_.grace.count())});
  const process::Command keeper{
      .argv = std::move(argv),
      .environment = environment_of(start, settings_),
      .directory = settings_.working_directory,
      .umask = kAgentUmask,
      .leads = process::Leads::kSession,
  };
  const base::Result<process::Spawned> spawned =
      process::spawn(keeper, {.in = null.get(),
                              .out = null.get(),
                              .err = null.get(),
                              .extra = file->get(),
                              .program = keeper_program_.get()});
  if (!spawned) {
    clean_up(start.run);
    return spawned.error();
  }
  return spawned->pid;
}

void AgentRunner::adopt(RunId id, const Agent& agent, const Operation& operation) {
  Run& run = runs_[id];
  run.agent = resolved(agent);
  run.operation = operation;
  run.timer = loop_.call_after(base::Milliseconds(0), [this, id] { look(id); });
}

void AgentRunner::look(RunId id) {
  const auto found = runs_.find(id);
  if (found == runs_.end()) return;
  Run& run = found->second;
  run.watch.cancel();
  run.keeper = 0;
  base::Result<RunFile> file = read_run_file(run_path(id));
  if (file && file->kept && file->keeper != 0) {
    base::Result<daemon::Watch> watch =
        loop_.on_process_exit(file->keeper, [this, id] { look(id); });
    // Had it ended before it was watched, the lock would be free now.
    const base::Result<RunFile> again = read_run_file(run_path(id));
    if (watch && again && again->kept) {
      run.keeper = file->keeper;
      run.watch = std::move(*watch);
      return;
    }
    file = again;
  }
  if (file && file->kept) {
    run.timer = loop_.call_after(kKeeperStart, [this, id] { look(id); });
  } else if (!file && file.error().code == Errc::kBusy) {
    run.timer = loop_.call_after(kShortagePause, [this, id] { look(id); });
  } else if (file && file->outcome) {
    finish(id, agent_result(run.agent, run.operation, *file->outcome));
  } else {
    if (file && file->keeper != 0) kill_session_of_dead(file->keeper);
    lose(id);
  }
}

void AgentRunner::stop(RunId id, bool abandoned) {
  const auto found = runs_.find(id);
  if (found == runs_.end()) return;
  const pid_t keeper = found->second.keeper;
  if (keeper != 0) kill(keeper, abandoned ? SIGKILL : SIGTERM);
  if (!abandoned) {
    if (!has_program(found->second.agent)) {
      finish_soon(id, refused(ExitCode::kGenericError, ExecutionStatus::kCancelled,
                              "it was not waited for any longer"));
    }
    return;
  }
  if (keeper != 0) kill_session(keeper);
  runs_.erase(found);
  clean_up(id);
}

void AgentRunner::clean_up(RunId run) {
  unlink(base::cat(settings_.run_folder, "/", run.value()).c_str());
}

void AgentRunner::clean_up_except(const std::vector<RunId>& runs) {
  std::error_code error;
  std::vector<fs::path> stale;
  for (const fs::directory_entry& entry : fs::directory_iterator(settings_.run_folder, error)) {
    const auto number = base::parse_integer<std::uint64_t>(entry.path().filename().string());
    if (number && std::find(runs.begin(), runs.end(), RunId(*number)) == runs.end()) {
      stale.push_back(entry.path());
    }
  }
  for (const fs::path& path : stale) unlink(path.c_str());
}

void AgentRunner::finish_soon(RunId id, AgentResult result) {
  runs_.at(id).timer = loop_.call_after(
      base::Milliseconds(0), [this, id, result = std::move(result)] { finish(id, result); });
}

void AgentRunner::finish(RunId id, const AgentResult& result) {
  const auto ended = runs_.extract(id);  // It may own the result: kept until that was told.
  if (!ended.empty()) handlers_.ended(id, result);
}

void AgentRunner::lose(RunId id) {
  if (runs_.erase(id) > 0) handlers_.lost(id);
}

}  // namespace systole::executor
