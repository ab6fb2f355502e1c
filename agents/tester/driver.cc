#include "agents/tester/driver.h"

#include <signal.h>
#include <unistd.h>

#include <chrono>
#include <utility>

#include "agents/executor/keeper/run_file.h"
#include "agents/executor/shell/agent_result.h"
#include "lib/base/strings.h"
#include "lib/ocf/metadata_source.h"
#include "lib/process/child.h"
#include "lib/xml/clean_text.h"

namespace systole::tester {
namespace {

/// Only the end of a direct child raises SIGCHLD, so the end of other descendants is polled.
constexpr base::Milliseconds kProcessPoll{25};
/// How long a process may take to end after SIGKILL.
constexpr base::Milliseconds kKillPatience{5000};

executor::AgentRunnerSettings runner_settings_for(const Settings& settings,
                                                  const Workspace& workspace) {
  executor::AgentRunnerSettings runner;
  runner.run_folder = workspace.run_folder();
  runner.keeper_path = settings.keeper_path;
  runner.environment = workspace.environment(settings.environment);
  runner.roots.ocf_program = settings.target.path;
  return runner;
}

executor::Agent executor_agent(const ocf::AgentName& name) {
  return {.standard = name.standard, .provider = name.provider, .type = name.type};
}

Call call_from(const executor::AgentResult& result) {
  return {.status = result.status,
          .code = result.code,
          .run_time = result.run_time,
          .exit_reason = xml::clean_text(result.exit_reason)};
}

void add_output(Call& call, const process::Outcome& outcome) {
  call.out = xml::clean_text(outcome.out.text());
  call.err = xml::clean_text(outcome.err.text());
}

}  // namespace

base::Result<std::unique_ptr<Driver>> Driver::create(const Settings& settings) {
  if (access(settings.keeper_path.c_str(), X_OK) != 0) {
    return {base::Errc::kNoSuchFile,
            base::cat("cannot run agents: the executor's program ", settings.keeper_path,
                      " is missing; install the package that contains it")};
  }
  base::Result<std::unique_ptr<Workspace>> workspace = Workspace::create();
  if (!workspace) return workspace.error();
  std::unique_ptr<Driver> driver(new Driver(settings, std::move(*workspace)));
  if (const base::Result<void> done = driver->watch_signals(); !done) return done.error();
  return driver;
}

Driver::Driver(const Settings& settings, std::unique_ptr<Workspace> workspace)
    : agent_(settings.target.name),
      timeout_(settings.timeout),
      workspace_(std::move(workspace)),
      runner_settings_(runner_settings_for(settings, *workspace_)),
      runner_(loop_, runner_settings_, {},
              {.ended = [this](executor::RunId run,
                               const executor::AgentResult& result) { on_ended(run, result); },
               .lost =
                   [this](executor::RunId) {
                     // A keeper that is killed right after its start does not write a result.
                     result_ = Call{.status = killed_ ? model::ExecutionStatus::kCancelled
                                                      : model::ExecutionStatus::kError,
                                    .exit_reason = "its keeper process was killed"};
                   }}) {}

base::Result<void> Driver::watch_signals() {
  const auto interrupt = [this] {
    interrupted_ = true;
    kill_action();
  };
  const std::pair<int, daemon::EventLoop::Callback> handlers[] = {
      {SIGCHLD, &Descendants::reap},
      {SIGINT, interrupt},
      {SIGTERM, interrupt},
      {SIGHUP, interrupt},
      {SIGQUIT, interrupt},
      // If the reader of our output goes away, the test must still stop the service.
      {SIGPIPE, [] {}}};
  for (const auto& [number, handler] : handlers) {
    base::Result<daemon::Watch> watch = loop_.on_signal(number, handler);
    if (!watch) return watch.error();
    signals_.push_back(std::move(*watch));
  }
  return {};
}

void Driver::kill_action() {
  killed_ = true;
  runner_.stop(run_, false);
}

void Driver::on_ended(executor::RunId run, const executor::AgentResult& result) {
  Call call = call_from(result);
  // The executor's result has only one of the two streams. The run file has both.
  const base::Result<executor::RunFile> file =
      executor::read_run_file(base::cat(runner_settings_.run_folder, "/", run.value()));
  if (file) {
    const std::optional<base::Result<process::Outcome>>& outcome = file->outcome;
    if (outcome.has_value() && outcome->ok()) add_output(call, outcome->value());
  }
  result_ = std::move(call);
}

Call Driver::run(const executor::Operation& operation,
                 std::optional<base::Milliseconds> kill_after) {
  run_ = executor::RunId(run_.value() + 1);
  killed_ = false;
  result_.reset();
  runner_.start({.run = run_, .agent = executor_agent(agent_), .operation = operation});
  daemon::Timer timer;
  if (kill_after) timer = loop_.call_after(*kill_after, [this] { kill_action(); });
  // The keeper enforces the timeout, so the result always comes.
  while (!loop_.run_until([this] { return result_.has_value(); }, std::chrono::hours(1))) {
  }
  runner_.clean_up(run_);
  Call call = result_.value_or(Call{});
  call.action = operation.action;
  call.timeout = operation.timeout;
  call.log = xml::clean_text(workspace_->take_log());
  return call;
}

Call Driver::run_metadata(std::optional<process::User> user, std::string& text) {
  process::Limits limits = ocf::metadata_limits();
  limits.timeout = timeout_.value_or(limits.timeout);
  base::Result<process::Command> command =
      ocf::metadata_command(agent_, runner_settings_.environment, runner_settings_.roots);
  if (command) {
    command->user = user;
    command->leads = process::Leads::kSession;  // Descendants ignores the tester's own session.
  }
  const base::Result<process::Outcome> outcome =
      command ? process::run(*command, limits) : command.error();
  const executor::Operation operation{.action = "meta-data", .timeout = limits.timeout};
  Call call = call_from(executor::agent_result(executor_agent(agent_), operation, outcome));
  call.action = operation.action;
  call.timeout = operation.timeout;
  call.log = xml::clean_text(workspace_->take_log());
  if (!outcome) {
    // The executor says "not installed", but the file exists: its interpreter does not.
    call.exit_reason = xml::clean_text(outcome.error().message);
    return call;
  }
  text = outcome->out.text();
  add_output(call, *outcome);
  return call;
}

std::vector<Descendant> Driver::wait_for_processes(base::Milliseconds limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit;
  std::vector<Descendant> left = descendants_.list();
  while (!left.empty() && !interrupted_ && std::chrono::steady_clock::now() < deadline) {
    loop_.run_until([] { return false; }, kProcessPoll);
    left = descendants_.list();
  }
  return left;
}

std::vector<Descendant> Driver::kill_processes() {
  const auto deadline = std::chrono::steady_clock::now() + kKillPatience;
  std::vector<Descendant> left = descendants_.list();
  // A process can fork between the listing and the signal, so this repeats.
  while (!left.empty() && std::chrono::steady_clock::now() < deadline) {
    descendants_.signal_all(SIGKILL);
    loop_.run_until([] { return false; }, kProcessPoll);
    left = descendants_.list();
  }
  Descendants::reap();
  return left;
}

}  // namespace systole::tester
