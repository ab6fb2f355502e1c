#pragma once

#include <memory>
#include <string>

#include "crmd/cli/nodes/connector.h"

/// The certificates with which the nodes and corosync-qnetd know each other.
namespace systole::crmd::cluster_command {

/// Connects to the host of the quorum device, which needs corosync-qnetd but not Systole.
base::Result<std::unique_ptr<nodes::Session>> connect_to_qnetd(nodes::Connector& connector,
                                                               const std::string& host);

/// Gives `node` a new certificate of the cluster, and starts corosync-qnetd.
base::Result<void> issue_certificate(nodes::Session& qnetd, nodes::Session& node,
                                     const std::string& cluster_name);

base::Result<void> copy_certificate(nodes::Session& from, nodes::Session& to);

/// Waits until the quorum device of `node` is connected.
base::Result<void> await_quorum_device(nodes::Session& node);

}  // namespace systole::crmd::cluster_command
