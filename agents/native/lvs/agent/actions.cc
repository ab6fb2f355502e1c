#include "agents/native/lvs/agent/actions.h"

#include <algorithm>
#include <array>
#include <thread>

#include "agents/native/common/small_file.h"
#include "agents/native/lvs/agent/checker_process.h"
#include "agents/native/lvs/agent/claim.h"
#include "agents/native/lvs/agent/node_setup.h"
#include "agents/native/lvs/agent/sync_protection.h"
#include "agents/native/lvs/agent/unserved_attribute.h"
#include "agents/native/lvs/control/channel.h"
#include "agents/native/lvs/control/report.h"
#include "agents/native/lvs/table/parameters.h"
#include "lib/base/log.h"

namespace systole::lvs {
namespace {

using native::Call;
using native::Exit;

constexpr base::Milliseconds kProgressInterval{25};
constexpr base::Milliseconds kTerminationGrace{5000};

RunFiles files_of(const Call& call) {
  return run_files_of(call.state_directory(), call.instance());
}

Parameters parameters_of(const Call& call) {
  Parameters parameters;
  for (const native::Parameter& row : parameter_table()) {
    if (call.is_set(row.name)) parameters.emplace(row.name, call.text(row.name));
  }
  return parameters;
}

/// The time limit leaves room to report a checker that hangs before the action itself times out.
base::Result<Records> ask(const Call& call, const Records& request) {
  return ask_checker(files_of(call), request, call.timeout() * 3 / 4);
}

/// Adds `wanted` to the resource's claim, and returns the sum. The claims must be locked.
base::Result<Claim> extend_claim(const RunFiles& files, Claim wanted) {
  const auto others = other_claims(files);
  if (!others) return others.error();
  for (const Claim& other : *others) {
    for (const ipvs::ServiceId& id : wanted.services) {
      if (!other.services.contains(id)) continue;
      return native::bad_parameter(
          "service",
          base::cat("has ", to_string(id), ", which belongs to resource ", other.resource));
    }
  }
  const auto earlier = read_claim(files);
  if (!earlier) return earlier.error();
  if (const std::optional<Claim>& claim = *earlier) {
    wanted.services.insert(claim->services.begin(), claim->services.end());
    wanted.uses_sync = wanted.uses_sync || claim->uses_sync;
  }
  if (auto written = write_claim(files, wanted); !written) return written.error();
  return wanted;
}

base::Result<void> stop_sync_unless_shared(ipvs::Kernel& kernel, const RunFiles& files) {
  const auto others = other_claims(files);
  if (!others) return others.error();
  if (std::ranges::any_of(*others, &Claim::uses_sync)) return {};
  auto stopped = kernel.stop_sync(ipvs::SyncRole::kMaster);
  if (stopped) stopped = kernel.stop_sync(ipvs::SyncRole::kBackup);
  return stopped ? end_sync_protection() : stopped;
}

/// Removes from the kernel what is in `held` and not in `kept`. The claims must be locked.
base::Result<void> release(ipvs::Kernel& kernel, const RunFiles& files, const Claim& held,
                           const Claim& kept) {
  // This comes first, so that no synchronised connection is bound to a service that is going.
  if (held.uses_sync && !kept.uses_sync) {
    if (auto stopped = stop_sync_unless_shared(kernel, files); !stopped) return stopped;
  }
  const auto is_released = [&](const ipvs::ServiceId& id) {
    return held.services.contains(id) && !kept.services.contains(id);
  };
  for (const ipvs::ServiceId& id : held.services) {
    if (!is_released(id)) continue;
    if (auto removed = kernel.remove_service(id); !removed) return removed;
  }
  const auto remaining = kernel.services();
  if (!remaining) return remaining.error();
  const auto left = std::ranges::find_if(*remaining, is_released, &ipvs::Service::id);
  if (left == remaining->end()) return {};
  return {base::Errc::kBusy,
          base::cat("another program has added virtual service ", to_string(left->id), " again")};
}

base::Result<void> configure_checker(const Call& call) {
  Records request = {{"configure"}};
  for (const auto& [name, value] : parameters_of(call))
    request.push_back({"parameter", name, value});
  const auto answer = ask(call, request);
  if (!answer) return answer.error();
  return {};
}

/// Waits until every check has a result. A server that hangs must not make the start time out, so
/// the wait ends at `deadline`; such a server joins the table when it passes.
base::Result<void> wait_for_first_results(const Call& call,
                                          std::chrono::steady_clock::time_point deadline) {
  const Record none_pending = {"pending", "0"};
  while (std::chrono::steady_clock::now() < deadline) {
    const auto answer = ask(call, {{"progress"}});
    if (!answer) return answer.error();
    if (std::ranges::find(*answer, none_pending) != answer->end()) return {};
    std::this_thread::sleep_for(kProgressInterval);
  }
  base::log(base::LogLevel::kWarning, "Some real servers have not answered their first check yet");
  return {};
}

/// Brings the node from any state to `config`, with as few changes as possible.
base::Result<void> install(const Call& call, const Config& config) {
  const auto deadline = std::chrono::steady_clock::now() + call.timeout() / 2;
  const RunFiles files = files_of(call);
  if (auto usable = check_node(config); !usable) return usable;
  auto kernel = load_ipvs();
  if (!kernel) return kernel.error();
  Claim wanted{.resource = std::string(call.instance()), .uses_sync = config.sync.has_value()};
  for (const VirtualService& service : config.services) wanted.services.insert(service.service.id);

  auto lock = lock_claims(files);
  if (!lock) return lock.error();
  const auto held = extend_claim(files, wanted);
  if (!held) return held.error();
  if (auto set = set_up_node(*kernel, config); !set) return set;
  lock->reset();

  if (auto started = start_checker(files, call.instance()); !started) return started;
  if (auto configured = configure_checker(call); !configured) return configured;
  if (auto checked = wait_for_first_results(call, deadline); !checked) return checked;
  if (const auto verified = ask(call, {{"verify"}}); !verified) return verified.error();

  lock = lock_claims(files);
  if (!lock) return lock.error();
  if (auto released = release(*kernel, files, *held, wanted); !released) return released;
  return write_claim(files, wanted);
}

base::Result<void> uninstall(const Call& call) {
  const RunFiles files = files_of(call);
  // The checker goes first, because it would put the services back.
  const auto grace = std::min(kTerminationGrace, call.timeout() / 4);
  if (auto stopped = stop_checker(files, grace); !stopped) return stopped;
  const auto read = read_claim(files);
  if (!read) return read.error();
  const std::optional<Claim>& claim = *read;
  if (!claim) return {};
  const auto lock = lock_claims(files);
  if (!lock) return lock.error();
  // A kernel without the module has no table.
  auto kernel = ipvs::Kernel::open();
  if (!kernel && kernel.error().code != base::Errc::kUnsupported) return kernel.error();
  if (kernel) {
    if (auto released = release(*kernel, files, *claim, {}); !released) return released;
  }
  return native::remove_file(files.claim());
}

native::Outcome start(const Call& call) {
  const auto config = read_config(parameters_of(call));
  if (!config) return native::misconfigured(config.error());
  return native::outcome_of(install(call, *config));
}

native::Outcome stop(const Call& call) {
  publish_unserved(call, {});
  return native::outcome_of(uninstall(call));
}

/// The key can change while the director runs.
void follow_cluster_key(const Call& call) {
  const auto config = read_config(parameters_of(call));
  if (!config) return;
  const std::optional<ipvs::SyncSettings>& sync = config->sync;
  if (!sync) return;
  const auto lock = lock_claims(files_of(call));
  if (const base::Result<void> done = lock ? protect_sync(sync->group) : lock.error(); !done)
    base::log(base::LogLevel::kWarning, done.error().message, ", ignoring");
}

/// The health of the real servers is only reported: another director would find the same.
native::Outcome monitor(const Call& call) {
  const auto claim = read_claim(files_of(call));
  if (!claim) return native::failed(claim.error());
  if (!claim->has_value()) return {Exit::kNotRunning};
  follow_cluster_key(call);
  const auto verified = ask(call, {{"verify"}});
  // Not kInstalled, which a probe would report as "not running" although the table is there.
  if (!verified) return {Exit::kGeneric, verified.error().message};
  if (call.is_probe()) return {};
  if (const auto report = ask_checker(files_of(call), {{"report"}}, call.timeout() / 8)) {
    publish_unserved(call, unserved_services(report_from(*report)));
  }
  return {};
}

native::Outcome reload(const Call& call) {
  const auto claim = read_claim(files_of(call));
  if (claim && !claim->has_value()) return {Exit::kNotRunning, "The resource is not running"};
  return start(call);
}

native::Outcome validate(const Call& call) {
  const auto config = read_config(parameters_of(call));
  if (!config) return native::misconfigured(config.error());
  // OCF 1.1: at level 0 the result must not depend on the node.
  if (call.check_level() == 0) return {};
  return native::outcome_of(check_node(*config));
}

constexpr std::array kActions = {
    native::Action{.name = "start", .run = start},
    native::Action{.name = "stop", .run = stop},
    native::Action{.name = "monitor", .run = monitor, .interval = "10s", .depth = "0"},
    native::Action{.name = "reload-agent", .run = reload},
    native::Action{.name = "validate-all", .run = validate},
};

}  // namespace

const native::Agent& agent() {
  static const native::Agent kAgent{
      .name = "lvs",
      .summary = "Runs a Linux Virtual Server director with health checks",
      .description =
          "Keeps virtual services in the kernel's IPVS table, checks their real servers in "
          "parallel, and takes failed servers out. Run it as a clone, so that a standby director "
          "has its table ready, and move only the virtual address. A change of any parameter is "
          "applied without a restart. 'systole lvs' lists, drains and restores real servers.",
      .parameters = parameter_table(),
      .actions = kActions};
  return kAgent;
}

}  // namespace systole::lvs
