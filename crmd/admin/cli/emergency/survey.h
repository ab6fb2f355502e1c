#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "crmd/admin/cli/emergency/evidence.h"
#include "crmd/admin/cli/emergency/members.h"
#include "crmd/admin/machines/connector.h"
#include "lib/xml/document.h"

/// Reads the state of the nodes without the cluster's daemons.
namespace systole::crmd::emergency_command {

/// This node and the others. They come from corosync.conf, or from the CIB if that file is broken.
struct Nodes {
  std::unique_ptr<machines::Machine> own;
  std::vector<corosync_conf::Node> others{};
  corosync_conf::Settings settings{};
};

/// A session on this machine whose name may not be that of the node.
base::Result<std::unique_ptr<machines::Machine>> open_this_machine(machines::Connector& connector);

base::Result<Nodes> open_nodes(machines::Connector& connector, xml::Element cib);

base::Result<xml::Document> read_stored_cib(machines::Machine& node);

/// The file that says that a service runs without the cluster; see lib/model/emergency.h.
std::string marker_path(const std::string& service);

/// The services that have such a file, each with the CIB from which it was started.
using Started = std::map<std::string, xml::Document>;
base::Result<Started> read_started(machines::Machine& node);

base::Result<bool> runs_cluster_here(machines::Machine& node);

base::Result<Evidence> gather_evidence(machines::Connector& connector, const Nodes& nodes,
                                       const Members& members);

/// Runs `read`, `take` or `force` of the guard's program for this node and these mirrors.
machines::Job claim_job(const char* verb, const machines::Machine& node, const Members& members);

}  // namespace systole::crmd::emergency_command
