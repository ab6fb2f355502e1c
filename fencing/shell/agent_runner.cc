#include "fencing/shell/agent_runner.h"

#include <unistd.h>

#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/daemon/event_loop.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/environment.h"
#include "lib/ocf/metadata_source.h"
#include "lib/text/fence_error.h"
#include "lib/xml/clean_text.h"

namespace systole::fencing {
namespace {

using base::cat;

constexpr std::size_t kReasonMax = 600;
/// Between SIGTERM and SIGKILL; the cluster waits meanwhile.
constexpr milliseconds kKillGrace{200};
/// Agents of the older plugin interface are driven by this one.
constexpr const char* kPluginDriver = "fence_legacy";

bool is_plugin(const std::string& agent) {
  return !agent.starts_with("fence_");
}

std::vector<std::string> agent_environment() {
  std::vector<std::string> inherited;
  for (char** variable = environ; variable != nullptr && *variable != nullptr; ++variable) {
    inherited.emplace_back(*variable);
  }
  // Under this name the agents of fence-agents turn off their own short timeouts (disable_timeout).
  return ocf::environment_with({{"PCMK_service", "pacemaker-fenced"}}, inherited);
}

/// A host list is parsed, so it is complete or an error: a host that is cut out cannot be fenced.
ActionResult host_list_result(const std::string& what, const process::Outcome& outcome) {
  const base::Result<std::string> text = outcome.out.complete();
  if (text) return success(xml::clean_text(base::trim(*text)));
  return failure(ExecutionStatus::kError, cat(what, " failed: ", text.error().message,
                                              "; set pcmk_host_list or pcmk_host_map"));
}

/// What is assumed of an agent without readable metadata. Its "on" may be of the kind that means
/// something only on the node that it is for.
constexpr AgentCapabilities kUnreadable{.known = true, .on_on_target = true};

AgentCapabilities read_capabilities(const ocf::Metadata& metadata) {
  AgentCapabilities read;
  read.known = true;
  read.list = metadata.action("list") != nullptr;
  read.status = metadata.action("status") != nullptr;
  read.reboot = metadata.action("reboot") != nullptr;
  const ocf::ActionMetadata* on = metadata.action("on");
  read.on = on != nullptr;
  read.automatic_on = on != nullptr && on->automatic;
  read.on_on_target = on != nullptr && on->on_target;
  read.plug = metadata.parameter("plug") != nullptr;
  read.port = metadata.parameter("port") != nullptr;
  read.awaits_prompt = metadata.parameter("command_prompt") != nullptr;
  // The agents' library logs a warning for each unknown parameter. Other agents may use it without
  // declaring it.
  read.nodeid =
      metadata.parameter("nodeid") != nullptr || metadata.parameter("power_timeout") == nullptr;
  return read;
}

}  // namespace

ActionResult judge_outcome(const RunAgent& order, const process::Outcome& outcome) {
  const std::string what =
      cat("fence device '", order.device, "' (", order.agent, "): ", to_string(order.action));
  const std::string out = ocf::printable_output(outcome.out.text(), {});
  switch (outcome.end) {
    case process::End::kExited:
      break;
    case process::End::kTimedOut: {
      const std::string left = process::describe(outcome.survivors);
      return failure(ExecutionStatus::kTimeout,
                     cat(what, " did not end within ", order.timeout.count(), " ms",
                         left.empty() ? "" : "; ", left));
    }
    case process::End::kSignaled:
      return failure(ExecutionStatus::kError, cat(what, " was killed by signal ", outcome.code));
    case process::End::kStopped:
      return failure(ExecutionStatus::kCancelled, cat(what, " was stopped"));
    case process::End::kLost:
      return failure(ExecutionStatus::kError, cat(what, ": nobody knows how it ended"));
  }
  if (outcome.code == 0 && order.action == Action::kList) return host_list_result(what, outcome);
  if (outcome.code == 0) return success(out);
  const std::string said =
      xml::clean_text(text::fence_error(ocf::printable_output({}, outcome.err.text()), order.input)
                          .substr(0, kReasonMax));
  ActionResult failed =
      failure(ExecutionStatus::kError, said.empty() ? cat(what, " ended with code ", outcome.code)
                                                    : cat(what, " failed: ", said));
  failed.output = out;
  if (order.action == Action::kStatus) failed.rc = outcome.code;
  return failed;
}

AgentRunner::AgentRunner(daemon::EventLoop& loop, Folders folders, Finished finished)
    : loop_(loop),
      folders_(std::move(folders)),
      finished_(std::move(finished)),
      runner_(loop),
      environment_(agent_environment()) {}

std::string AgentRunner::program(const std::string& agent) const {
  return cat(folders_.agents, "/", is_plugin(agent) ? kPluginDriver : agent.c_str());
}

base::Result<std::string> AgentRunner::input_lines(RunAgent& order) const {
  static_assert(kSecretPlaceholder == ocf::kSecretPlaceholder);
  std::string lines;
  for (auto& [name, value] : order.input) {
    if (value == kSecretPlaceholder) {
      auto secret = ocf::read_secret(folders_.secrets, order.device, name);
      if (!secret) return secret.error();
      value = std::move(*secret);
    }
    // A line end would begin another parameter.
    if (value.find_first_of("\r\n") != std::string::npos) continue;
    lines += cat(name, "=", value, "\n");
  }
  if (is_plugin(order.agent)) lines += cat("plugin=", order.agent, "\n");
  return lines;
}

void AgentRunner::run(RunAgent order) {
  auto input = input_lines(order);
  if (!input) return fail(order, ExecutionStatus::kNoSecrets, input.error().message);
  const process::Command command{
      .argv = {program(order.agent)}, .environment = environment_, .input = std::move(*input)};
  process::Limits limits{.timeout = std::max(order.timeout, milliseconds(1)), .grace = kKillGrace};
  if (order.action == Action::kList) limits.head_bytes = process::kParsedOutputMax;
  auto started = runner_.start(
      command, limits, [this, order](const process::Outcome& outcome) { ended(order, outcome); });
  if (!started) return fail(order, ExecutionStatus::kNotInstalled, started.error().message);
  running_[order.run] = *started;
}

void AgentRunner::fail(const RunAgent& order, ExecutionStatus status, const std::string& reason) {
  ActionResult failed =
      failure(status, cat("fence device '", order.device, "': agent ", order.agent, ": ", reason));
  loop_.post([this, run = order.run, failed = std::move(failed)] { finished_(run, failed); });
}

void AgentRunner::ended(const RunAgent& order, const process::Outcome& outcome) {
  // A killed run has been forgotten already.
  if (running_.erase(order.run) == 0) return;
  finished_(order.run, judge_outcome(order, outcome));
}

void AgentRunner::kill(RunId run) {
  const auto found = running_.extract(run);
  if (!found.empty()) runner_.stop(found.mapped());
}

AgentCapabilities AgentRunner::capabilities(const std::string& agent) const {
  if (is_plugin(agent)) return {.known = true};
  const auto found = known_.find(agent);
  return found == known_.end() ? AgentCapabilities{} : found->second;
}

void AgentRunner::describe(const std::string& agent, Described described) {
  if (is_plugin(agent) || known_.count(agent) > 0 || std::exchange(asking_[agent], true)) return;
  const auto learn =
      [this, agent, described = std::move(described)](const base::Result<ocf::Metadata>& metadata) {
        asking_[agent] = false;
        if (metadata) {
          known_[agent] = read_capabilities(*metadata);
        } else {
          base::log(base::LogLevel::kWarning, "fence agent ", agent,
                    ": its metadata cannot be read: ", metadata.error().message);
        }
        described(agent, metadata ? known_[agent] : kUnreadable);
      };
  const ocf::AgentName name{.standard = "stonith", .provider = {}, .type = agent};
  ocf::AgentRoots roots;
  roots.fence = folders_.agents;
  const auto command = ocf::metadata_command(name, environment_, roots);
  const auto started =
      !command ? base::Result<process::RunNumber>(command.error())
               : runner_.start(*command, ocf::metadata_limits(),
                               [name, learn](const process::Outcome& outcome) {
                                 const auto text = ocf::metadata_text(name, outcome);
                                 learn(text ? ocf::parse_metadata(*text) : text.error());
                               });
  if (!started) loop_.post([learn, error = started.error()] { learn(error); });
}

}  // namespace systole::fencing
