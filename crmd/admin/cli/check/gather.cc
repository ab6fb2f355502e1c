#include "crmd/admin/cli/check/gather.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "crmd/admin/cli/check/ask_nodes.h"
#include "crmd/admin/cli/check/boot_units.h"
#include "crmd/admin/cli/check/fence_paths.h"
#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/failed_fencings.h"
#include "crmd/facts/node_names.h"
#include "lib/base/strings.h"
#include "lib/ocf/metadata_source.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "policy/status/queries.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using facts::Source;
using Gaps = std::vector<std::string>;

constexpr std::size_t kMostEvents = 50000;
constexpr std::chrono::days kHistoryAge{90};

void gather_access(const Source& source, xml::Element cib, Facts& facts, Gaps& gaps) {
  if (!source.hides_configuration(cib)) return;
  const std::string user = source.reading_user();
  facts.whole_cib = false;
  std::vector<std::string> skipped;
  for (const health::Row& row : health::table()) {
    if (row.has(health::kNeedsWholeCib)) skipped.emplace_back(row.id);
  }
  gaps.push_back(cat("The failover time and the rules ", base::join(skipped, ", "), ": user ", user,
                     " may not read the whole configuration."));
}

std::optional<facts::SbdHeader> read_sbd_header(const std::string& device) {
  const auto outcome = process::run({.argv = {"/usr/sbin/sbd", "-d", device, "dump"}},
                                    {.timeout = Milliseconds(10000)});
  if (!outcome || outcome->end != process::End::kExited || outcome->code != 0) return std::nullopt;
  return facts::parse_sbd_header(device, outcome->out.text());
}

/// Debian installs the settings file with the package, so its presence does not show this.
bool uses_sbd(const Facts& facts) {
  return facts.status.options.have_watchdog || wants_watchdog(facts) ||
         std::any_of(facts.fencing.fencers().begin(), facts.fencing.fencers().end(),
                     [](const auto& fencer) {
                       const auto& devices = fencer.second.devices;
                       return std::any_of(devices.begin(), devices.end(), is_sbd_device);
                     });
}

void add_sbd_headers(const Source& source, facts::SbdSettings& sbd, Gaps& gaps) {
  for (const std::string& device : sbd.devices) {
    if (auto header = source.is_local() ? read_sbd_header(device) : std::nullopt) {
      sbd.headers.push_back(*std::move(header));
    } else {
      gaps.push_back(cat("The timeouts on the sbd disk ", device, ": ",
                         source.is_local() ? "'sbd dump' failed." : "run the command on a node."));
    }
  }
}

bool kernel_reboots_after_panic() {
  int seconds = 0;
  std::ifstream("/proc/sys/kernel/panic") >> seconds;
  return seconds != 0;
}

TicketWaits booth_ticket_waits() {
  TicketWaits waits;
  std::error_code error;
  for (std::filesystem::directory_iterator file("/etc/booth", error), end; !error && file != end;
       file.increment(error)) {
    if (file->path().extension() == ".conf")
      waits.merge(read_ticket_waits(process::read_file(file->path()).value_or("")));
  }
  return waits;
}

base::Result<void> gather_fencing(const Source& source, xml::Element cib, Facts& facts,
                                  Gaps& gaps) {
  const auto corosync = source.corosync();
  if (!corosync) return corosync.error();
  const auto sbd = source.sbd();
  if (!sbd) return sbd.error();
  facts.corosync = corosync->value;
  if (facts.corosync) facts.corosync = facts::with_cib_names(*facts.corosync, facts.snapshot());
  facts.sbd = sbd->value;
  add_fencing(cib, facts);
  facts.reboots_after_panic = source.is_local() && kernel_reboots_after_panic();
  if (source.is_local()) facts.ticket_waits = booth_ticket_waits();
  if (!facts.corosync) gaps.push_back(cat("Corosync's settings: ", corosync->why_missing, "."));
  if (facts.fencing.fencers().empty() && facts.whole_cib) {
    gaps.emplace_back("The fencing of each node: the CIB has no nodes; give --corosync-conf FILE.");
  }
  if (!source.sbd_config && !uses_sbd(facts)) {
    facts.sbd.reset();
  } else if (facts.sbd) {
    add_sbd_headers(source, *facts.sbd, gaps);
  } else {
    gaps.push_back(cat("The settings of sbd: ", sbd->why_missing, "."));
  }
  return {};
}

void gather_agents(const Source& source, bool asks_nodes, Facts& facts, Gaps& gaps) {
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
    if (source.is_local() && !policy::bundle_of(facts.status, id)) {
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
  if (has_units && !asks_nodes) {
    gaps.push_back(cat("Units that are enabled at boot", source.is_local() ? " on other nodes" : "",
                       ": run the command on each node."));
  }
}

base::Result<void> gather_history(const Source& source, Facts& facts, Gaps& gaps) {
  if (!source.has_history()) return {};
  const auto opened = source.open_history();
  history::Selection selection{.limit = kMostEvents, .newest = true};
  if (!source.database) selection.begin.time = history::current_time() - kHistoryAge;
  const auto events = opened ? (*opened)->events(selection) : opened.error();
  if (events) {
    add_history(*events, facts);
    const auto silence = facts::read_longest_silence(**opened, history::current_time());
    if (silence) facts.silences = {.are_recorded = true, .longest = *silence};
    return {};
  }
  if (source.database) return events.error();
  gaps.push_back(cat("The durations in the history: ", events.error().message, "."));
  return {};
}

}  // namespace

base::Result<Gaps> gather(const cli::Call& call, const Source& source, xml::Element cib,
                          Facts& facts) {
  Gaps gaps;
  gather_access(source, cib, facts, gaps);
  if (const auto done = gather_fencing(source, cib, facts, gaps); !done) return done.error();
  add_problems(
      cib, [&] { return facts::read_failed_fencings(source); }, facts);
  if (const auto done = gather_history(source, facts, gaps); !done) return done.error();
  const bool may_ask = source.is_local() && !call.has(kNoSsh);
  const bool asks_nodes = may_ask && ::geteuid() == 0 && facts.whole_cib;
  gather_agents(source, asks_nodes, facts, gaps);
  if (asks_nodes) {
    const Gaps more = ask_nodes(call, cib.first_child("configuration"), facts);
    gaps.insert(gaps.end(), more.begin(), more.end());
  } else if (may_ask) {
    gaps.emplace_back("The agents and files on each node: run the command as root, or with sudo.");
  }
  return gaps;
}

}  // namespace systole::crmd::check_command
