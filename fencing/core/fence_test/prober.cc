#include <algorithm>

#include "fencing/core/fence_test/tester.h"
#include "fencing/core/watchdog.h"
#include "lib/base/strings.h"

namespace systole::fencing::fence_test {
namespace {

using Path = model::FencePath;

/// What a fence agent's status exits with when the target is off.
constexpr int kExitOff = 2;

/// The parameter that would make the agent do something else than report, such as
/// pcmk_status_action=reboot; empty if there is none. Old agents read `option` as the action.
std::string risky_parameter(const Device& device) {
  for (const char* name :
       {"pcmk_status_action", "pcmk_list_action", "pcmk_monitor_action", "option"}) {
    const std::string_view word = device.parameter(name);
    const bool harmless = word.empty() || word == "status" || word == "list" || word == "monitor" ||
                          word == "list-status" || word == "metadata" || word == "validate-all";
    if (!harmless) return name;
  }
  return device.parameter("pcmk_host_argument") == "action" ? "pcmk_host_argument" : "";
}

Action power_question(const Device& device) {
  return reports_power(device) ? Action::kStatus : Action::kMonitor;
}

/// Whether the fencer has to ask the device itself which nodes it can fence.
bool discovers_targets(const Device& device) {
  return device.host_check() == HostCheck::kDynamicList ||
         device.host_check() == HostCheck::kStatus;
}

bool names_target(const Device& device, const std::string& list, const std::string& target) {
  const std::vector<std::string> names = parse_host_list(list);
  const std::string port = device.port_of(target);
  return std::any_of(names.begin(), names.end(), [&port](const std::string& name) {
    return base::equal_ignoring_case(name, port);
  });
}

void judge_watchdog(const State& state, Path& path) {
  const QuorumChanged& quorum = state.watchdogs.quorum;
  if (quorum.two_node) path.reason = "Corosync's two_node lets both nodes have quorum at once";
  if (quorum.split_possible) path.reason = "the expected votes let a lost node keep quorum";
  path.result = path.reason.empty() ? Path::Result::kReady : Path::Result::kFailed;
}

}  // namespace

void Prober::on_ask(const World& world, const Ask& ask, Effects& effects) {
  const State& state = world.fencer;
  std::vector<Path> known;
  for (const auto& [id, local] : state.devices) {
    const Device& device = local.device;
    const bool idle = !jobs_.contains(id);
    for (const std::string& target : ask.targets) {
      // A node that has failed cannot fence itself.
      if (base::equal_ignoring_case(target, state.self.name)) continue;
      if (device.host_check() == HostCheck::kStaticList && !device.lists_target(target)) continue;
      Path path{.target = target, .executor = state.self.name, .device = id};
      if (is_watchdog(device)) {
        judge_watchdog(state, path);
        if (covers_target(state, device, target, Action::kOff)) known.push_back(std::move(path));
      } else if (const std::string risky = risky_parameter(device); !risky.empty()) {
        path.reason = base::cat("its parameter ", risky, " could make the test fence the node");
        known.push_back(std::move(path));
      } else {
        const bool lists = device.host_check() == HostCheck::kDynamicList;
        jobs_[id].push_back(
            {ask.id, target, ask.timeout, lists ? Action::kList : power_question(device)});
      }
    }
    if (idle) start_next(world, id, effects);
  }
  report(world, ask.id, std::move(known), effects);
}

void Prober::start_next(const World& world, const std::string& device, Effects& effects) {
  const auto queue = jobs_.find(device);
  if (queue == jobs_.end()) return;
  if (queue->second.empty()) {
    jobs_.erase(queue);
    return;
  }
  Job& job = queue->second.front();
  job.token = Token(++last_token_);
  job.started = world.steady;
  // The configuration may have changed since the job was queued. No device has an empty id, so the
  // fencer then answers with a failure and runs nothing.
  const auto local = world.fencer.devices.find(device);
  const bool safe =
      local != world.fencer.devices.end() && risky_parameter(local->second.device).empty();
  effects.emplace_back(Execute{{.token = job.token,
                                .device = safe ? device : "",
                                .action = job.action,
                                .target = job.action == Action::kStatus ? job.target : "",
                                .timeout = job.timeout,
                                .is_test = true}});
}

std::optional<Path> Prober::judge(const World& world, Job& job, const ExecReply& reply,
                                  bool& again) {
  const State& state = world.fencer;
  const ActionResult& result = reply.result;
  Path path{job.target,
            state.self.name,
            reply.device,
            Path::Result::kFailed,
            world.steady - job.started,
            result.reason};
  const auto local = state.devices.find(reply.device);
  if (local == state.devices.end()) {
    path.reason = "the device was changed or removed during the test";
    return path;
  }
  const Device& device = local->second.device;
  if (job.action == Action::kList) {
    // Like the fencer, ask for the status if the list does not work.
    again = !result.ok() || names_target(device, result.output, job.target);
    job.listed = result.ok();
    job.action = power_question(device);
    return std::nullopt;
  }
  if (job.failed_status) return result.ok() ? std::nullopt : job.failed_status;
  const bool answered = result.status == ExecutionStatus::kError;
  if (result.ok()) {
    path.result = job.action == Action::kStatus ? Path::Result::kOn : Path::Result::kReachable;
  } else if (job.action == Action::kStatus && answered && result.rc == kExitOff) {
    const bool runs = state.watchdogs.quorum.members.contains(node_number(state, job.target));
    path.result = runs ? Path::Result::kWrong : Path::Result::kOff;
    path.reason =
        runs ? base::cat("the device reports that ", job.target, " is off, but it runs") : "";
  } else if (job.action == Action::kStatus && answered && !job.listed &&
             discovers_targets(device)) {
    job.failed_status = std::move(path);
    job.action = Action::kMonitor;
    again = true;
    return std::nullopt;
  }
  return path;
}

void Prober::on_reply(const World& world, const ExecReply& reply, Effects& effects) {
  const auto queue = std::find_if(jobs_.begin(), jobs_.end(), [&reply](const auto& entry) {
    return entry.second.front().token == reply.token;
  });
  if (queue == jobs_.end()) return;
  const std::string device = queue->first;
  const std::string test = queue->second.front().test;
  bool again = false;
  std::vector<Path> paths;
  if (std::optional<Path> path = judge(world, queue->second.front(), reply, again)) {
    path->device = device;
    paths.push_back(*std::move(path));
  }
  if (!again) queue->second.pop_front();
  start_next(world, device, effects);
  report(world, test, std::move(paths), effects);
}

void Prober::report(const World& world, const std::string& test, std::vector<Path> paths,
                    Effects& effects) const {
  Report report{.id = test, .paths = std::move(paths), .complete = true};
  for (const auto& [device, queue] : jobs_) {
    const auto local = world.fencer.devices.find(device);
    milliseconds wait{0};
    for (const Job& job : queue) {
      milliseconds longest = job.timeout;
      for (const Action action : {Action::kList, Action::kStatus, Action::kMonitor}) {
        if (local == world.fencer.devices.end()) break;
        longest = std::max(longest, local->second.device.timeout_of(action, job.timeout));
      }
      // A job has up to three runs, and a run may have to wait for the device's regular monitor.
      wait += (job.test == test ? 2 : 3) * longest;
      if (job.test != test) continue;
      report.complete = false;
      report.patience = std::max(report.patience, wait);
      break;
    }
  }
  effects.emplace_back(Send{std::move(report)});
}

}  // namespace systole::fencing::fence_test
