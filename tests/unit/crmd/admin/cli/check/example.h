#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/check/failover.h"
#include "crmd/admin/cli/check/rules.h"
#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/xml/document.h"

namespace systole::crmd::check_command {

using base::cat;
using namespace std::chrono_literals;

/// A set of pairs from "a=1 b=2". A '+' in a value stands for a blank.
inline std::string pairs(std::string_view kind, std::string_view id, std::string_view text) {
  std::string xml = cat("<", kind, " id='", id, "'>");
  for (const std::string_view word : base::split(text, " ")) {
    const std::string_view name = word.substr(0, word.find('='));
    std::string value(word.substr(name.size() + 1));
    for (char& c : value) c = c == '+' ? ' ' : c;
    xml += cat("<nvpair id='", id, "-", name, "' name='", name, "' value='", value, "'/>");
  }
  return cat(xml, "</", kind, ">");
}

inline constexpr std::string_view kMonitor = "<op id='%-m' name='monitor' interval='10s'/>";
inline constexpr std::string_view kRoleMonitors =
    "<op id='%-m' name='monitor' interval='10s'/>"
    "<op id='%-p' name='monitor' interval='9s' role='Promoted'/>";

/// `agent` is "ocf:provider:type" or "class:type". A '%' in `operations` stands for the id.
inline std::string primitive(std::string_view id, std::string_view agent,
                             std::string_view parameters = "",
                             std::string_view operations = kMonitor, std::string_view meta = "") {
  const auto parts = base::split(agent, ":");
  std::string xml = cat("<primitive id='", id, "' class='", parts.front(), "' type='", parts.back(),
                        parts.size() == 3 ? cat("' provider='", parts[1]) : "", "'>",
                        pairs("instance_attributes", cat(id, "-params"), parameters),
                        pairs("meta_attributes", cat(id, "-meta"), meta), "<operations>");
  for (const char c : operations) xml += c == '%' ? std::string(id) : std::string(1, c);
  return xml + "</operations></primitive>";
}

inline std::string device(std::string_view id, std::string_view parameters,
                          std::string_view agent = "fence_test") {
  return primitive(id, cat("stonith:", agent), parameters);
}

inline std::string promotable(std::string_view id, std::string_view inner) {
  return cat("<clone id='", id, "'>", pairs("meta_attributes", cat(id, "-meta"), "promotable=true"),
             inner, "</clone>");
}

/// A two-node cluster without findings. A test changes one thing.
struct Example {
  std::string properties;
  std::string nodes = "<node id='1' uname='a'/><node id='2' uname='b'/>";
  std::string devices =
      device("fa", "pcmk_host_list=a pcmk_delay_base=15s") + device("fb", "pcmk_host_list=b");
  std::string resources = primitive("web", "ocf:test:web", "port=80");
  std::string constraints;
  std::string sections;  ///< further children of <configuration>
  bool sticky = true;    ///< there is a default stickiness, unless `sections` has the defaults
  std::string status;
  corosync_conf::Settings corosync = two_nodes();
  std::optional<facts::SbdSettings> sbd;
  ocf::Metadata agent = {
      .parameters = {{.name = "port", .required = true}, {.name = "config_file"}},
      .actions = {{.name = "start", .timeout = 20s}}};
  std::map<std::string, std::string> enabled_units;
  TicketWaits ticket_waits;
  std::vector<history::Event> events;
  std::optional<facts::SurvivedSilence> silence;
  bool whole_cib = true;
  /// The problems of the status. If absent, they come from the CIB.
  std::optional<std::vector<policy::view::Problem>> problems{std::in_place};

  static corosync_conf::Settings two_nodes() {
    corosync_conf::Settings settings;
    settings.nodes = {{1, "a", 1, {{0, "a0"}, {1, "a1"}}}, {2, "b", 1, {{0, "b0"}, {1, "b1"}}}};
    settings.votequorum = settings.two_node = true;
    settings.expected_votes = 2;
    return settings;
  }

  /// Replaces two_node and the fence devices with a quorum device and diskless sbd.
  void use_watchdog(std::string_view property, Milliseconds watchdog) {
    corosync.two_node = false;
    corosync.device = {.model = {}, .host = {}, .votes = 1, .tie_breaker = {}, .heuristics = true};
    devices.clear();
    properties = cat("have-watchdog=true stonith-watchdog-timeout=", property);
    sbd.emplace().watchdog_timeout = watchdog;
  }

  template <typename Use>
  auto with_facts(Use use) const {
    const std::string defaults =
        sticky && sections.find("rsc_defaults") == std::string::npos
            ? cat("<rsc_defaults>", pairs("meta_attributes", "sticky", "resource-stickiness=1"),
                  "</rsc_defaults>")
            : "";
    const xml::Document cib =
        xml::Document::parse(
            cat("<cib validate-with='pacemaker-3.9' have-quorum='1'><configuration>",
                "<crm_config>", pairs("cluster_property_set", "options", properties),
                "</crm_config><nodes>", nodes, "</nodes><resources>", devices, resources,
                "</resources><constraints>", constraints, "</constraints>", sections, defaults,
                "</configuration><status>", status, "</status></cib>"))
            .value();
    const model::Snapshot snapshot = cib_model::read_snapshot(cib.root(), {}).value();
    Facts facts = read_facts(snapshot, cib.root());
    facts.corosync = corosync;
    facts.sbd = sbd;
    facts.agents = {{"ocf:test:web", agent}, {"stonith:fence_described", agent}};
    facts.enabled_units = enabled_units;
    facts.ticket_waits = ticket_waits;
    facts.whole_cib = whole_cib;
    facts.silences.longest = silence;
    add_fencing(cib.root(), facts);
    add_problems(cib.root(), {}, facts);
    if (problems) facts.problems = *problems;
    add_history(events, facts);
    return use(facts);
  }

  /// The findings that are not suppressed, as "id:subject id ...".
  std::string found(std::string_view ignored = "") const {
    return with_facts([ignored](const Facts& facts) {
      std::vector<std::string> ids;
      for (const Finding& each : run_rules(facts, parse_suppressions(ignored).value())) {
        if (each.suppressed) continue;
        ids.push_back(cat(each.id, each.subject.empty() ? "" : ":", each.subject));
      }
      return base::join(ids, " ");
    });
  }

  void record(Milliseconds time, history::Details details) {
    events.push_back({{}, history::Time(time), {}, std::move(details)});
  }
};

}  // namespace systole::crmd::check_command
