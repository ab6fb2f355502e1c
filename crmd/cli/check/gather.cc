#include "crmd/cli/check/gather.h"

#include <unistd.h>

#include <algorithm>

#include "crmd/cli/check/boot_units.h"
#include "crmd/cli/check/fence_paths.h"
#include "crmd/cli/check/rules.h"
#include "lib/base/strings.h"
#include "lib/client/file_input.h"
#include "lib/corosync_conf/source.h"
#include "lib/history/access_filter.h"
#include "lib/history/open_source.h"
#include "lib/ipc/credentials.h"
#include "lib/ocf/metadata_source.h"
#include "lib/process/child.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using Gaps = std::vector<std::string>;

constexpr std::size_t kLargestSettings = 1 << 20;
constexpr std::size_t kMostEvents = 50000;
constexpr std::chrono::days kHistoryAge{90};

void gather_access(const Sources& sources, xml::Element cib, Facts& facts, Gaps& gaps) {
  if (cib::is_exempt(sources.user)) return;
  // Of an element that the user may not read, the cluster shows at most the id.
  const xml::Element configuration = cib.first_child("configuration");
  const xml::Element acls = configuration ? configuration.first_child("acls") : xml::Element();
  const bool unfiltered = cib.attribute("epoch") && configuration &&
                          configuration.first_child("crm_config") &&
                          !cib::access_control_enabled(cib);
  if (unfiltered) return;
  const cib::Subject subject{sources.user, ipc::groups_listing(sources.user)};
  if (acls && history::AccessFilter(subject, cib).sees_all_configuration()) return;
  facts.whole_cib = false;
  std::vector<std::string> skipped;
  for (const Rule& rule : all_rules()) {
    if (rule.needs_whole_cib) skipped.emplace_back(rule.id);
  }
  gaps.push_back(cat("The failover time and the rules ", base::join(skipped, ", "), ": user ",
                     sources.user, " may not read the whole configuration."));
}

base::Result<void> gather_corosync(const Sources& sources, Facts& facts, Gaps& gaps) {
  if (!sources.corosync_conf && !sources.local) {
    gaps.emplace_back("Corosync's settings: give --corosync-conf FILE.");
    return {};
  }
  auto settings = sources.corosync_conf ? corosync_conf::read_file(*sources.corosync_conf)
                                        : corosync_conf::read_running();
  if (settings) {
    facts.corosync = *std::move(settings);
    return {};
  }
  if (sources.corosync_conf) return settings.error();
  gaps.push_back(cat("Corosync's settings: ", settings.error().message, "."));
  return {};
}

/// A configuration that has never run has no nodes yet, but the rules need them.
void note_missing_nodes(const Facts& facts, Gaps& gaps) {
  if (facts.fencers.empty() && facts.whole_cib) {
    gaps.emplace_back("The fencing of each node: the CIB has no nodes; give --corosync-conf FILE.");
  }
}

base::Result<SbdSettings> read_sbd_file(const std::string& path) {
  const auto file = client::read_input_file(path, kLargestSettings);
  if (!file) return file.error();
  auto settings = parse_sbd_settings(file->text);
  if (!settings) return {settings.error().code, cat(path, ": ", settings.error().message)};
  return settings;
}

std::optional<SbdHeader> read_sbd_header(const std::string& device) {
  const auto outcome = process::run({.argv = {"/usr/sbin/sbd", "-d", device, "dump"}},
                                    {.timeout = Milliseconds(10000)});
  if (!outcome || outcome->end != process::End::kExited || outcome->code != 0) return std::nullopt;
  return parse_sbd_header(device, outcome->out.text());
}

/// Debian installs the settings file with the package, so its presence does not show this.
bool uses_sbd(const Facts& facts) {
  return facts.status.options.have_watchdog || wants_watchdog(facts) ||
         std::any_of(facts.fencers.begin(), facts.fencers.end(), [](const auto& fencer) {
           const auto& devices = fencer.second.devices;
           return std::any_of(devices.begin(), devices.end(), is_sbd_device);
         });
}

base::Result<void> gather_sbd(const Sources& sources, Facts& facts, Gaps& gaps) {
  if (!sources.sbd_config && !uses_sbd(facts)) return {};
  if (!sources.sbd_config && !sources.local) {
    gaps.emplace_back("The settings of sbd: give --sbd-config FILE.");
    return {};
  }
  auto settings = read_sbd_file(sources.sbd_config.value_or(kSbdPath));
  if (!settings && sources.sbd_config) return settings.error();
  if (!settings) {
    gaps.push_back(cat("The settings of sbd: ", settings.error().message, "."));
    return {};
  }
  for (const std::string& device : settings->devices) {
    if (auto header = sources.local ? read_sbd_header(device) : std::nullopt) {
      settings->headers.push_back(*std::move(header));
    } else {
      gaps.push_back(cat("The timeouts on the sbd disk ", device, ": ",
                         sources.local ? "'sbd dump' failed." : "run the command on a node."));
    }
  }
  facts.sbd = *std::move(settings);
  return {};
}

void gather_agents(const Sources& sources, Facts& facts, Gaps& gaps) {
  std::set<std::string> asked;
  std::vector<std::string> environment;
  for (char** variable = environ; *variable != nullptr; ++variable) {
    environment.emplace_back(*variable);
  }
  bool has_units = false;
  for (const policy::RscId id : facts.primitives) {
    const policy::Resource& resource = facts.status.resource(id);
    const ocf::AgentName agent = agent_name(resource);
    // Access control hides the agent.
    if (agent.type.empty()) continue;
    has_units = has_units || (agent.standard != "ocf" && agent.standard != "stonith");
    // The unit of a bundle's resource is inside the container.
    if (sources.local && !policy::bundle_of(facts.status, id)) {
      if (auto unit = unit_enabled_at_boot(agent)) {
        facts.enabled_units.emplace(resource.base_id, *std::move(unit));
      }
    }
    const std::string name = ocf::to_string(agent);
    if (!asked.insert(name).second) continue;
    const auto text = ocf::read_metadata_text(agent, environment);
    auto metadata = text ? ocf::parse_metadata(*text) : text.error();
    if (metadata) {
      facts.agents.emplace(name, *std::move(metadata));
    } else {
      gaps.push_back(
          cat("The parameters and timeouts of ", name, ": ", metadata.error().message, "."));
    }
  }
  if (has_units) {
    gaps.push_back(cat("Units that are enabled at boot", sources.local ? " on other nodes" : "",
                       ": run the command on each node."));
  }
}

base::Result<void> gather_history(const Sources& sources, Facts& facts, Gaps& gaps) {
  if (!sources.history && !sources.local) return {};
  const auto source =
      sources.history ? history::open_file(*sources.history) : history::open_source();
  history::Selection selection{.limit = kMostEvents, .newest = true};
  if (!sources.history) selection.begin.time = history::current_time() - kHistoryAge;
  const auto events = source ? (*source)->events(selection) : source.error();
  if (events) {
    add_history(*events, facts);
    return {};
  }
  if (sources.history) return events.error();
  gaps.push_back(cat("The durations in the history: ", events.error().message, "."));
  return {};
}

}  // namespace

base::Result<Gaps> gather(const Sources& sources, xml::Element cib, Facts& facts) {
  Gaps gaps;
  gather_access(sources, cib, facts, gaps);
  if (const auto done = gather_corosync(sources, facts, gaps); !done) return done.error();
  if (facts.fencers.empty() && facts.corosync) {
    for (const corosync_conf::Node& node : facts.corosync->nodes) add_fencer(node.name, cib, facts);
  }
  note_missing_nodes(facts, gaps);
  if (const auto done = gather_sbd(sources, facts, gaps); !done) return done.error();
  if (const auto done = gather_history(sources, facts, gaps); !done) return done.error();
  gather_agents(sources, facts, gaps);
  return gaps;
}

}  // namespace systole::crmd::check_command
