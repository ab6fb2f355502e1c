#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <thread>

#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/cli/fence/ipmi.h"
#include "crmd/admin/cli/fence/request.h"
#include "crmd/admin/fences/profiles.h"
#include "crmd/admin/fences/race.h"
#include "crmd/admin/machines/fence_package.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/site.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/facts/node_names.h"
#include "fencing/core/profile.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"
#include "lib/client/password_prompt.h"
#include "lib/ocf/answer.h"
#include "lib/ocf/metadata_source.h"
#include "lib/process/file.h"
#include "lib/text/fence_error.h"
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
                         std::vector<fences::DevicePlan>& devices) {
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
    if (file == "-" && !call.has(change::kYes) && !call.has(change::kDryRun)) {
      return {Errc::kUsage, "cannot ask while a secret is on standard input; use --yes"};
    }
    const auto secret = read_secret(file, cat(name, " of the fence device"));
    if (!secret) return secret.error();
    for (fences::DevicePlan& device : devices) device.parameters[name] = *secret;
  }
  return {};
}

/// The action that shows whether a device works, and fences nobody.
std::string_view trial_action(const fences::DevicePlan& plan, const ocf::Metadata& metadata) {
  // Its monitor sends no ping, and an address that does not answer would prevent all fencing.
  if (facts::fence_method(plan.agent) == facts::FenceMethod::kPing) return "off";
  if (metadata.action("status") == nullptr) return "monitor";
  // A node has no access to shared storage until the cluster has unfenced it.
  const ocf::ActionMetadata* on = metadata.action("on");
  return on != nullptr && on->automatic ? "validate-all" : "status";
}

/// Runs the agent as the fencer of `executor` would. Returns how long it took.
Result<base::Milliseconds> ask_status(machines::Machine& executor, const fences::DevicePlan& plan,
                                      const std::string& target, const ocf::Metadata& metadata) {
  const fencing::Device device{.id = plan.id,
                               .agent = plan.agent,
                               .parameters = {plan.parameters.begin(), plan.parameters.end()},
                               .capabilities = {.known = true,
                                                .plug = metadata.parameter("plug") != nullptr,
                                                .port = metadata.parameter("port") != nullptr}};
  machines::Job job{.argv = {cat(ocf::AgentRoots().fence, "/", plan.agent)}};
  const std::string_view action = trial_action(plan, metadata);
  const bool asks = action == "status";
  auto input = device.agent_input(asks ? fencing::Action::kStatus : fencing::Action::kMonitor,
                                  {target, std::nullopt});
  if (!asks && action != "monitor") input["action"] = action;
  // The agent's own limits of 3 to 5 s are off when the fencer runs it. They stay on here, but
  // longer, because the agent says more about a silent device than a timeout would.
  for (const char* limit : {"shell_timeout", "login_timeout"}) {
    if (metadata.parameter(limit) != nullptr) input.try_emplace(limit, "20");
  }
  for (const auto& [name, value] : input) job.input += cat(name, "=", value, "\n");
  const auto began = std::chrono::steady_clock::now();
  const auto result = executor.attempt(job);
  const auto duration = std::chrono::steady_clock::now() - began;
  if (!result && result.error().code == Errc::kNoSuchFile) {
    return {Errc::kNoSuchFile,
            cat(result.error().message, "; ", machines::fence_package_advice(plan.agent))};
  }
  if (!result) return result.error();
  if (result->code == 0) return std::chrono::ceil<base::Milliseconds>(duration);
  std::string said =
      text::fence_error(ocf::printable_output(result->out, result->err), device.parameters);
  if (said.empty()) said = cat("exit status ", result->code);
  if (asks && result->code == 2) said = cat("it reports that the node is off: ", said);
  if (action == "off") said += "; check that ping_targets answer";
  if (plan.agent == "fence_kdump") said += "; check that the node was booted with crashkernel=";
  // Several agents hide that they have refused a certificate.
  if (said.ends_with("password") && metadata.parameter("ssl_insecure") != nullptr &&
      !plan.parameters.contains("ssl_insecure")) {
    said += "; a self-signed certificate needs ssl_insecure=1";
  }
  return {Errc::kNoDevice,
          cat(executor.name(), " cannot use ", plan.agent, " for ", target, " (", said, ")")};
}

/// The cluster's monitor may have the only session of the device.
Result<base::Milliseconds> ask_when_free(machines::Machine& executor,
                                         const fences::DevicePlan& plan, const std::string& target,
                                         const ocf::Metadata& metadata) {
  auto duration = ask_status(executor, plan, target, metadata);
  const fencing::Profile profile = fencing::profile_of(
      {.id = plan.id, .agent = plan.agent, .parameters = {}, .capabilities = {}});
  if (duration || !profile.has_one_session()) return duration;
  std::this_thread::sleep_for(profile.busy_pause());
  return ask_status(executor, plan, target, metadata);
}

/// What the devices answer before they are configured.
struct Trial {
  base::Milliseconds slowest{};
  std::vector<std::string> failures{};
  IpmiProtocols protocols{};

  bool is_measured() const { return slowest > base::Milliseconds() && failures.empty(); }
};

void try_device(machines::RunningCluster& cluster, fences::DevicePlan& device,
                const ocf::Metadata& metadata, const policy::view::View& view, Trial& trial) {
  for (const std::string& target : device.targets) {
    const auto other = std::ranges::find_if(view.nodes, [&](const policy::view::Node& node) {
      return node.name != target && node.kind == policy::NodeKind::kCluster &&
             node.state == policy::view::NodeState::kOnline;
    });
    const auto executor = cluster.session(other == view.nodes.end() ? target : other->name);
    const auto ask = [&](const change::Parameters& parameters) {
      fences::DevicePlan tried = device;
      tried.parameters = parameters;
      if (!executor) return Result<base::Milliseconds>(executor.error());
      return ask_when_free(**executor, tried, target, metadata);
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

Result<Trial> try_devices(const Addition& addition, std::vector<fences::DevicePlan>& devices,
                          const ocf::Metadata& metadata) {
  auto cluster = machines::RunningCluster::open(addition.call);
  const auto own = cluster ? cluster->own_session() : cluster.error();
  const auto seen = own ? machines::observe(**own) : own.error();
  if (!seen) return seen.error();
  Trial trial;
  for (fences::DevicePlan& device : devices) {
    addition.runner.say(cat("Asking the device about ", base::join(device.targets, ", "), "."));
    try_device(*cluster, device, metadata, seen->view, trial);
  }
  return trial;
}

/// fence_kdump fails after its `timeout` unless the node has crashed. That must happen only once,
/// and before the fencer gives up on the agent. Returns that time.
Result<base::Milliseconds> allow_for_kdump(fences::DevicePlan& device) {
  constexpr base::Milliseconds kAgentDefault = std::chrono::seconds(60);
  constexpr base::Milliseconds kMargin = std::chrono::seconds(10);
  const auto given = device.parameters.find("timeout");
  const base::Milliseconds wait = given == device.parameters.end()
                                      ? kAgentDefault
                                      : text::parse_strict_duration(given->second).value_or({});
  if (wait <= base::Milliseconds() || wait > std::chrono::hours(1)) {
    return {Errc::kUsage, "the timeout of fence_kdump must be from 1 to 3600 seconds"};
  }
  // An earlier, longer value would not fit the timeouts below.
  device.parameters["timeout"] = cat(std::chrono::ceil<std::chrono::seconds>(wait).count());
  for (const char* action : {"reboot", "off"}) {
    device.parameters.try_emplace(cat("pcmk_", action, "_retries"), "1");
    device.parameters.try_emplace(cat("pcmk_", action, "_timeout"),
                                  base::cib_duration(wait + kMargin));
  }
  return wait;
}

/// Sets the timeouts that the devices need. Returns warnings about those that slow a failover.
Result<std::vector<std::string>> set_timeouts(std::vector<fences::DevicePlan>& devices) {
  std::vector<std::string> warnings;
  for (fences::DevicePlan& device : devices) {
    const facts::FenceMethod method = facts::fence_method(device.agent);
    if (method == facts::FenceMethod::kKdump) {
      const auto wait = allow_for_kdump(device);
      if (!wait) return wait.error();
      warnings = {cat("Unless the node has crashed, each fencing first waits ",
                      text::duration_text(*wait), " for kdump; timeout= changes that.")};
    }
  }
  return warnings;
}

void warn_of_limits(xml::Element configuration, const std::vector<std::string>& members,
                    const corosync_conf::Settings& cluster, Remarks& remarks) {
  const facts::FenceRoutes routes(configuration.parent(), members, {});
  if (fences::has_race(cluster))
    std::ranges::copy(fences::warnings_about_turns(routes), std::back_inserter(remarks.warnings));
  std::vector<std::string> exposed = members;
  std::erase_if(exposed, [&](const std::string& node) {
    return !routes.needs_own_power(node, facts::single_failure(cluster));
  });
  if (exposed.empty()) return;
  remarks.warnings.push_back(facts::pulled_plug_text(exposed) +
                             " 'systole check' names the fallbacks.");
}

/// Without Corosync's settings, two nodes are taken to have the usual ones.
corosync_conf::Settings settings_of(const facts::Source& source, const model::Snapshot& snapshot) {
  const auto known = source.corosync();
  if (known && known->value) {
    return facts::with_cib_names(known->value.value_or(corosync_conf::Settings()), snapshot);
  }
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
  const auto text = machines::Site::current().agent_metadata(name);
  if (!text && (!path || ::access(path->c_str(), X_OK) != 0)) {
    return {Errc::kNoSuchFile,
            cat(agent, " is not installed; ", machines::fence_package_advice(agent),
                ", or choose an agent from 'stonith_admin --list-installed'")};
  }
  return text ? ocf::parse_metadata(*text) : text.error();
}

Result<change::Plan> add_power_device(const Addition& addition, const std::string& agent) {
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
  const auto waits = set_timeouts(*devices);
  if (!waits) return waits.error();
  const corosync_conf::Settings cluster = settings_of(source, *cib->snapshot);
  const Arrangement arrangement{facts::cluster_nodes(*cib->snapshot), addition.relation};
  const auto remarks = std::make_shared<Remarks>();
  const auto edit = [=, plans = *devices, agent_data = *metadata, delay = *chosen,
                     answer_time = trial->is_measured() ? trial->slowest : base::Milliseconds()](
                        xml::Element configuration) -> Result<void> {
    const xml::Document before = xml::Document::copy_of(configuration);
    auto added = arrangement.add_devices(configuration, plans, agent_data);
    if (!added) return added.error();
    *remarks = *std::move(added);
    for (const fences::DevicePlan& plan : plans) {
      const std::string id =
          fences::find_same_device(configuration, plan, agent_data).value_or(plan.id);
      const bool is_repeated = fences::is_measured_already(before.root(), configuration, id);
      fences::store_answer_time(configuration, arrangement.cluster_nodes, id,
                                is_repeated ? base::Milliseconds() : answer_time);
    }
    fences::enable_fencing(configuration);
    if (delay > base::Milliseconds() && fences::has_race(cluster)) {
      fences::set_race_delay(configuration, delay);
      std::ranges::copy(fences::warnings_about_delay(delay, cluster.token),
                        std::back_inserter(remarks->warnings));
    }
    fences::prevent_race(configuration, cluster);
    warn_of_limits(configuration, arrangement.cluster_nodes, cluster, *remarks);
    return {};
  };
  if (trial->is_measured()) {
    addition.runner.say(
        cat("The device answers within ", text::duration_text(trial->slowest), "."));
  }
  auto plan = addition.application.plan({.edit = edit});
  if (!plan) return plan;
  report(*remarks, *plan);
  report({*waits, trial->failures}, *plan);
  return plan;
}

}  // namespace systole::crmd::fence_command
