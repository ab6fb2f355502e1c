#pragma once

#include <memory>
#include <string>

#include "crmd/admin/machines/connector.h"

/// The certificates with which the nodes and corosync-qnetd know each other.
namespace systole::crmd::cluster_command {

/// Connects to the host of the quorum device, which needs corosync-qnetd but not Systole.
base::Result<std::unique_ptr<machines::Machine>> connect_to_qnetd(machines::Connector& connector,
                                                                  const std::string& host);

/// Gives `node` a new certificate of the cluster, and starts corosync-qnetd.
base::Result<void> issue_certificate(machines::Machine& qnetd, machines::Machine& node,
                                     const std::string& cluster_name);

base::Result<void> copy_certificate(machines::Machine& from, machines::Machine& to);

/// Waits until the quorum device of `node` is connected.
base::Result<void> await_quorum_device(machines::Machine& node);

/// Whether corosync-qdevice runs on `node`, but not with the timeouts of `wanted`.
bool has_other_device_timeouts(machines::Machine& node, const corosync_conf::QuorumDevice& wanted);

}  // namespace systole::crmd::cluster_command
