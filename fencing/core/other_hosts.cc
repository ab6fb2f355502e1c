#include "fencing/core/other_hosts.h"

#include <algorithm>
#include <set>
#include <utility>

#include "fencing/core/runs.h"
#include "fencing/core/trust.h"
#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

std::string host_address(const Device& device) {
  return std::string(device.parameter("ip").empty() ? device.parameter("ipaddr")
                                                    : device.parameter("ip"));
}

std::string guest_name(const Device& device, const std::string& node) {
  for (const std::string_view name : {"plug", "port"}) {
    const std::string_view fixed = device.parameter(name);
    if (!fixed.empty() && fixed != "dynamic") return std::string(fixed);
  }
  return std::string(device.port_of(node));
}

}  // namespace

bool is_libvirt_host(const Device& device) {
  return device.agent == "fence_virsh";
}

std::vector<Device> other_hosts(const State& state, const Device& device,
                                const std::string& target) {
  if (!is_libvirt_host(device)) return {};
  const std::string guest = guest_name(device, target);
  std::set<std::string> skipped = {host_address(device)};
  for (const Device& host : state.configuration.libvirt_hosts) {
    for (const auto& [node, id] : state.configuration.node_ids) {
      if (node != target && may_cover(host, node) && guest_name(host, node) == guest)
        skipped.insert(host_address(host));
    }
  }
  std::vector<Device> hosts;
  for (Device host : state.configuration.libvirt_hosts) {
    if (!skipped.insert(host_address(host)).second) continue;
    for (const char* name : {"port", "uuid", "delay"}) host.parameters.erase(name);
    host.parameters["plug"] = guest;
    host.parameters["pcmk_host_argument"] = "plug";
    host.parameters["missing_as_off"] = "1";
    host.capabilities = device.capabilities;
    hosts.push_back(std::move(host));
  }
  return hosts;
}

bool consult_other_hosts(Context& context, const Run& query, const ActionResult& result) {
  const auto& purpose = std::get<RunForDelay>(query.purpose);
  const auto delayed = context.state.runs.find(purpose.delayed);
  const auto local = context.state.devices.find(query.device);
  if (delayed == context.state.runs.end() || delayed->second.phase != Run::Phase::kDelayed ||
      local == context.state.devices.end() || query.action != Action::kStatus) {
    return false;
  }
  if (!reports_off(result)) {
    if (purpose.other_hosts_asked == 0 || !query.definition) return false;
    const std::string host = host_address(*query.definition);
    const std::string answer =
        result.ok() ? base::cat("it runs on the host ", host, "; give the device that address")
                    : base::cat("it may have moved to the host ", host, ": ", result.reason);
    end_unstarted_run(
        context, purpose.delayed,
        failure(ExecutionStatus::kError, base::cat("fence device '", query.device, "' reports ",
                                                   query.target, " as off, but ", answer)));
    return true;
  }
  // A level with a device for each host switches the guest off on all of them.
  const Device& device = local->second.device;
  if (is_one_of_several_hosts(context.state, device, query.target)) return false;
  std::vector<Device> hosts = other_hosts(context.state, device, query.target);
  if (purpose.other_hosts_asked >= hosts.size()) return false;
  announce_wait(context, delayed->second, delayed->second.timeout);
  start_run(context, {.purpose = RunForDelay{purpose.delayed, purpose.other_hosts_asked + 1},
                      .device = query.device,
                      .action = Action::kStatus,
                      .target = query.target,
                      .timeout = delayed->second.timeout,
                      .definition = std::move(hosts[purpose.other_hosts_asked])});
  return true;
}

}  // namespace systole::fencing
