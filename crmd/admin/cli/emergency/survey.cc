#include "crmd/admin/cli/emergency/survey.h"

#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>

#include "crmd/admin/cli/emergency/local_tools.h"
#include "crmd/admin/fences/witness_node.h"
#include "crmd/admin/machines/emergency.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/site.h"
#include "crmd/admin/mirrors/drbd.h"
#include "crmd/facts/node_names.h"
#include "lib/base/strings.h"
#include "lib/client/cib_file.h"
#include "lib/corosync_conf/parse.h"
#include "lib/model/emergency.h"
#include "lib/witness/board.h"

namespace systole::crmd::emergency_command {
namespace {

using machines::Machine;

constexpr std::string_view kMarkerEnding = ".xml";

/// Empty unless the file can be read and has this machine.
corosync_conf::Settings usable_settings() {
  const auto text = machines::Site::current().read_conf();
  auto settings = text ? corosync_conf::parse(*text) : text.error();
  if (!settings || std::ranges::none_of(settings->nodes, machines::is_this_machine)) return {};
  return *std::move(settings);
}

std::vector<corosync_conf::Node> nodes_in(xml::Element cib) {
  std::vector<corosync_conf::Node> nodes;
  const xml::Element section = cib.first_child("configuration").first_child("nodes");
  for (const xml::Element each : section.children("node")) {
    if (each.attribute("type") != "remote")
      nodes.push_back({.name = std::string(each.attribute_or("uname", "")), .links = {}});
  }
  return nodes;
}

std::map<std::string, CopyFacts> read_copies(Machine& node, const Members& members) {
  std::map<std::string, CopyFacts> copies;
  for (const std::string& mirror : mirrors_of(members)) {
    copies[mirror] = {
        .data = mirrors::read_copy(node, mirror),
        .is_primary = mirrors::read_drbd_state(node, mirror).value_or({}).role == "Primary"};
  }
  return copies;
}

bool shows_life(const corosync_conf::Node& node, const base::Error& login) {
  const auto answers = [](const auto& link) { return LocalTools::current().answers(link.second); };
  return login.code != base::Errc::kNotConnected || login.message.contains("Permission denied") ||
         login.message.contains("Host key verification") ||
         std::ranges::any_of(node.links, answers) ||
         (node.links.empty() && LocalTools::current().answers(node.name));
}

NodeFacts survey_other(machines::Connector& connector, const corosync_conf::Node& node,
                       const Members& members) {
  using State = NodeFacts::State;
  const auto session = connector.connect(node);
  if (!session) return {node.name, shows_life(node, session.error()) ? State::kOn : State::kSilent};
  Machine& other = **session;
  if (machines::is_active(other, "pacemaker").value_or(false))
    return {node.name, State::kRunsCluster};
  if (machines::is_in_emergency(other).value_or(false)) return {node.name, State::kInEmergency};
  return {node.name, State::kOn, read_copies(other, members)};
}

base::Result<void> survey_witness(Machine& own, const Members& members, Evidence& evidence) {
  const auto settings = own.list(std::string(witness::kSettingsPath), machines::Depth::kItself);
  if (!settings) return settings.error();
  if (settings->empty()) return {};
  const auto board = own.read(std::string(witness::kBoardPath));
  if (!board) return board.error();
  evidence.has_leased_services = witness::parse_board(board->value_or("")).value_or({}).is_active;
  const std::string report = own.run(claim_job("read", own, members)).value_or("");
  evidence.witness =
      model::parse_witness_report(base::trim(report))
          .value_or(model::WitnessReport{.trouble = std::string(model::witness_trouble::kSilent)});
  return {};
}

}  // namespace

base::Result<std::unique_ptr<Machine>> open_this_machine(machines::Connector& connector) {
  for (const corosync_conf::Node& node : usable_settings().nodes) {
    if (machines::is_this_machine(node)) return connector.connect(node);
  }
  utsname host{};
  ::uname(&host);
  return connector.connect({.name = host.nodename, .links = {}});
}

base::Result<Nodes> open_nodes(machines::Connector& connector, xml::Element cib) {
  const xml::Element configuration = cib.first_child("configuration");
  for (const char* section : {"crm_config", "nodes", "resources"}) {
    if (!configuration || !configuration.first_child(section))
      return {base::Errc::kSchema, base::cat("the CIB has no section ", section)};
  }
  const auto snapshot = facts::Source().read_snapshot(cib, false);
  if (!snapshot) return snapshot.error();
  Nodes nodes{.own = nullptr, .settings = facts::with_cib_names(usable_settings(), *snapshot)};
  nodes.others = nodes.settings.nodes.empty() ? nodes_in(cib) : nodes.settings.nodes;
  const auto own = std::ranges::find_if(nodes.others, machines::is_this_machine);
  if (own == nodes.others.end())
    return {base::Errc::kNotFound,
            "neither corosync.conf nor the stored configuration names this machine"};
  auto session = connector.connect(*own);
  if (!session) return session.error();
  nodes.own = *std::move(session);
  nodes.others.erase(own);
  return nodes;
}

base::Result<xml::Document> read_stored_cib(Machine& node) {
  const std::string path = base::cat(client::kCibDirectory, "/cib.xml");
  const auto text = node.read(path);
  if (!text) return text.error();
  auto cib = xml::Document::parse(text->value_or(""));
  if (cib) return cib;
  return {base::Errc::kNoSuchFile,
          base::cat(path,
                    " is missing or damaged; name an older copy from that folder, or the cib.xml "
                    "of a backup, with --xml-file")};
}

std::string marker_path(const std::string& service) {
  return base::cat(model::kEmergencyFolder, "/", service, kMarkerEnding);
}

base::Result<Started> read_started(Machine& node) {
  const auto files = node.list(std::string(model::kEmergencyFolder), machines::Depth::kTree);
  if (!files) return files.error();
  Started started;
  for (const machines::FileInfo& file : *files) {
    if (!file.path.ends_with(kMarkerEnding)) continue;
    const auto text = node.read(file.path);
    auto cib = text ? xml::Document::parse(text->value_or("")) : text.error();
    if (!cib) return {cib.error().code, base::cat(file.path, ": ", cib.error().message)};
    started.emplace(std::filesystem::path(file.path).stem().string(), *std::move(cib));
  }
  return started;
}

base::Result<bool> runs_cluster_here(Machine& node) {
  // The daemons outlive their supervisor, and with it the unit.
  if (facts::Source().read_cib()) return true;
  return machines::is_active(node, "pacemaker");
}

base::Result<Evidence> gather_evidence(machines::Connector& connector, const Nodes& nodes,
                                       const Members& members) {
  Machine& own = *nodes.own;
  const auto runs = runs_cluster_here(own);
  if (!runs) return runs.error();
  if (*runs) return Evidence{.own = {own.name(), NodeFacts::State::kRunsCluster}};
  Evidence evidence{.own = {own.name(), NodeFacts::State::kOn, read_copies(own, members)}};
  for (const corosync_conf::Node& node : nodes.others)
    evidence.others.push_back(survey_other(connector, node, members));
  for (const Member& member : members) {
    const std::string address = member.identity();
    if (member.is(model::AgentRole::kAddress) && !machines::Site::current().is_own_host(address) &&
        LocalTools::current().answers(address))
      evidence.answering_addresses.push_back(address);
  }
  if (auto done = survey_witness(own, members, evidence); !done) return done.error();
  return evidence;
}

machines::Job claim_job(const char* verb, const Machine& node, const Members& members) {
  machines::Job job{{fences::guard_program(), verb, node.name()}};
  job.argv.append_range(mirrors_of(members));
  return job;
}

}  // namespace systole::crmd::emergency_command
