#include <unistd.h>

#include <algorithm>
#include <chrono>

#include "crmd/cli/fence/actions.h"
#include "crmd/cli/fence/ipmi.h"
#include "crmd/cli/fence/race.h"
#include "crmd/cli/fence/request.h"
#include "crmd/cli/nodes/running_cluster.h"
#include "crmd/cli/nodes/timeouts.h"
#include "crmd/facts/fence_routes.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/client/password_prompt.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/metadata_source.h"
#include "lib/process/file.h"
#include "lib/text/masking.h"
#include "lib/text/time_text.h"

namespace systole::crmd::fence_command {
namespace {

using base::cat;
using base::Errc;
using base::Result;

constexpr std::size_t kLargestSecret = 65536;

/// From `file`, or from the terminal if there is none.
Result<std::string> read_secret(const std::optional<std::string>& file, const std::string& what) {
  if (!file && ::isatty(STDIN_FILENO) == 0) {
    return {Errc::kUsage, cat("there is no terminal to ask for the ", what, "; give it in a file")};
  }
  if (!file) return password_in(client::ask_password(cat("Enter the ", what, ": ")));
  const auto text = *file == "-" ? process::read_all(STDIN_FILENO, "standard input", kLargestSecret)
                                 : process::read_file(*file, kLargestSecret);
  auto secret = text ? password_in(*text) : text;
  if (secret || !text) return secret;
  return {secret.error().code, cat(*file, ": ", secret.error().message)};
}

Result<void> add_secrets(const cli::Call& call, const ocf::Metadata& metadata,
                         std::vector<DevicePlan>& devices) {
  std::map<std::string, std::optional<std::string>> files;
  for (const std::string& word : call.values(kSecret)) {
    const std::size_t equals = word.find('=');
    files[word.substr(0, equals)] =
        equals == std::string::npos ? std::nullopt : std::optional(word.substr(equals + 1));
  }
  if (call.has(kPasswordFile) || needs_password(devices.front(), metadata)) {
    const std::string name = password_parameter(metadata);
    files.try_emplace(name.empty() ? "password" : name, call.value(kPasswordFile));
  }
  for (const auto& [name, file] : files) {
    if (metadata.parameter(name) == nullptr) {
      return {Errc::kUsage, cat(metadata.name, " has no parameter ", name)};
    }
    if (file == "-" && !call.has(apply_command::kYes) && !call.has(apply_command::kDryRun)) {
      return {Errc::kUsage, "cannot ask while a secret is on standard input; use --yes"};
    }
    const auto secret = read_secret(file, cat(name, " of the fence device"));
    if (!secret) return secret.error();
    for (DevicePlan& device : devices) device.parameters[name] = *secret;
  }
  return {};
}

/// Runs the agent as the fencer of `executor` would. Returns how long it took.
Result<base::Milliseconds> ask_status(nodes::Session& executor, const DevicePlan& plan,
                                      const std::string& target, const ocf::Metadata& metadata) {
  const bool has_status = metadata.action("status") != nullptr;
  const fencing::Device device{.id = plan.id,
                               .agent = plan.agent,
                               .parameters = {plan.parameters.begin(), plan.parameters.end()},
                               .capabilities = {.known = true,
                                                .plug = metadata.parameter("plug") != nullptr,
                                                .port = metadata.parameter("port") != nullptr}};
  nodes::Job job{.argv = {cat(ocf::AgentRoots().fence, "/", plan.agent)}};
  // A node has no access to shared storage until the cluster has unfenced it.
  const ocf::ActionMetadata* on = metadata.action("on");
  const bool asks = has_status && (on == nullptr || !on->automatic);
  for (const auto& [name, value] : device.agent_input(
           asks ? fencing::Action::kStatus : fencing::Action::kMonitor, {target, std::nullopt})) {
    job.input +=
        cat(name, "=", name == "action" && !asks && has_status ? "validate-all" : value, "\n");
  }
  const auto began = std::chrono::steady_clock::now();
  const auto result = executor.attempt(job);
  const auto duration = std::chrono::steady_clock::now() - began;
  if (!result) return result.error();
  if (result->code == 0) return std::chrono::ceil<base::Milliseconds>(duration);
  std::string said = ocf::printable_output(result->out, result->err);
  said = text::mask_text(said.substr(said.rfind('\n') + 1));
  if (asks && result->code == 2) said = "it reports that the node is off";
  if (result->code != 2 && plan.parameters.contains("password")) {
    said += "; check the address, the user and the password";
  }
  return {Errc::kNoDevice,
          cat(executor.name(), " cannot use ", plan.agent, " for ", target, " (", said, ")")};
}

/// What the devices answer before they are configured.
struct Trial {
  base::Milliseconds slowest{};
  std::vector<std::string> failures{};
  IpmiProtocols protocols{};
};

void try_device(nodes::RunningCluster& cluster, DevicePlan& device, const ocf::Metadata& metadata,
                const policy::view::View& view, Trial& trial) {
  for (const std::string& target : device.targets) {
    const auto other = std::ranges::find_if(view.nodes, [&](const policy::view::Node& node) {
      return node.name != target && node.kind == policy::NodeKind::kCluster &&
             node.state == policy::view::NodeState::kOnline;
    });
    const auto executor = cluster.session(other == view.nodes.end() ? target : other->name);
    const auto ask = [&](const plan_command::Parameters& parameters) {
      DevicePlan tried = device;
      tried.parameters = parameters;
      return executor ? ask_status(**executor, tried, target, metadata) : executor.error();
    };
    // All targets of a device share its parameters, so only the first one chooses them.
    const auto duration = target == device.targets.front()
                              ? trial.protocols.choose(device.parameters, metadata, ask)
                              : ask(device.parameters);
    if (duration) {
      trial.slowest = std::max(trial.slowest, *duration);
    } else {
      trial.failures.push_back(duration.error().message);
    }
  }
}

Result<Trial> try_devices(const Addition& addition, std::vector<DevicePlan>& devices,
                          const ocf::Metadata& metadata) {
  auto cluster = nodes::RunningCluster::open(addition.call);
  const auto own = cluster ? cluster->own_session() : cluster.error();
  const auto seen = own ? nodes::observe(**own) : own.error();
  if (!seen) return seen.error();
  Trial trial;
  for (DevicePlan& device : devices) {
    addition.steps.say(cat("Asking the device about ", base::join(device.targets, ", "), "."));
    try_device(*cluster, device, metadata, seen->view, trial);
  }
  return trial;
}

/// A reboot takes five or more requests, which must fit into the timeout of a minute or get more.
void allow_for(base::Milliseconds answer_time, DevicePlan& device) {
  const auto needed = std::chrono::ceil<std::chrono::minutes>(8 * answer_time);
  if (needed <= std::chrono::minutes(1)) return;
  for (const char* name : {"pcmk_reboot_timeout", "pcmk_off_timeout"}) {
    device.parameters.try_emplace(name, base::cib_duration(needed));
  }
}

/// Without Corosync's settings, two nodes are taken to have the usual ones.
corosync_conf::Settings settings_of(const facts::Source& source, const model::Snapshot& snapshot) {
  const auto known = source.corosync();
  if (known && known->value) return known->value.value_or(corosync_conf::Settings());
  corosync_conf::Settings assumed;
  for (const std::string& name : facts::cluster_nodes(snapshot))
    assumed.nodes.push_back({0, name, 1, {}});
  assumed.votequorum = true;
  assumed.expected_votes = static_cast<std::uint32_t>(assumed.nodes.size());
  assumed.two_node = assumed.nodes.size() == 2;
  return assumed;
}

}  // namespace

Result<ocf::Metadata> read_fence_metadata(const std::string& agent) {
  const ocf::AgentName name{"stonith", "", agent};
  const auto path = ocf::agent_path(name);
  if (!path || ::access(path->c_str(), X_OK) != 0) {
    return {
        Errc::kNoSuchFile,
        cat(agent, " is not installed; 'stonith_admin --list-installed' lists the fence agents")};
  }
  const auto text = ocf::read_metadata_text(name, {"PATH=/usr/sbin:/usr/bin:/sbin:/bin"});
  return text ? ocf::parse_metadata(*text) : text.error();
}

Result<apply_command::Change> add_power_device(const Addition& addition, const std::string& agent) {
  const facts::Source& source = addition.application.source();
  const auto chosen =
      addition.call.duration(kDelay, {}, base::Milliseconds(1), std::chrono::hours(1));
  const auto cib = chosen ? source.read_cib() : chosen.error();
  const auto metadata = cib ? read_fence_metadata(agent) : cib.error();
  if (!metadata) return metadata.error();
  std::vector<std::string> names;
  const policy::Status status = policy::read_status(*cib->snapshot);
  for (const policy::Node& node : status.nodes) {
    if (!node.is_guest()) names.emplace_back(node.name);
  }
  if (names.empty()) return {Errc::kNotFound, "the configuration has no nodes"};
  auto devices = plan_devices(agent, *metadata, addition.words, names);
  if (!devices) return devices.error();
  if (auto added = add_secrets(addition.call, *metadata, *devices); !added) return added.error();
  const auto trial = source.is_local() ? try_devices(addition, *devices, *metadata) : Trial();
  if (!trial) return trial.error();
  for (DevicePlan& device : *devices) allow_for(trial->slowest, device);
  const corosync_conf::Settings cluster = settings_of(source, *cib->snapshot);
  const bool is_measured = trial->slowest > base::Milliseconds() && trial->failures.empty();
  const base::Milliseconds needed = nodes::race_delay(trial->slowest, cluster.token);
  const auto edit = [=, plans = *devices, agent_data = *metadata,
                     delay = *chosen](xml::Element configuration) -> Result<void> {
    for (const DevicePlan& plan : plans) {
      if (auto put = put_device(configuration, plan, agent_data); !put) return put;
    }
    if (auto sound = check_devices(configuration, plans, agent_data); !sound) return sound;
    enable_fencing(configuration);
    if (delay > base::Milliseconds()) set_race_delay(configuration, cluster, delay);
    prevent_race(configuration, cluster, is_measured ? needed : std::max(needed, kCautiousDelay));
    return {};
  };
  if (is_measured) {
    addition.steps.say(cat("The device answers within ", text::duration_text(trial->slowest), "."));
  }
  const auto review = [failures = trial->failures](plan_command::Preview&,
                                                   apply_command::Review& found) {
    found.objections = failures;
    return Result<void>();
  };
  return apply_command::Change{.request = {.edit = edit}, .review = review};
}

}  // namespace systole::crmd::fence_command
