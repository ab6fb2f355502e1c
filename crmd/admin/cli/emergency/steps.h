#pragma once

#include <string>
#include <vector>

#include "crmd/admin/cli/emergency/members.h"
#include "crmd/admin/machines/step.h"

/// The work of `systole emergency` on this node, which must outlive the steps.
namespace systole::crmd::emergency_command {

/// Keeps Corosync, the cluster and the guard from starting, and stops what still runs of them.
/// Without Corosync, this node gives no vote to another one that boots.
machines::Step block_cluster(machines::Machine& node, const std::vector<std::string>& new_services,
                             const std::string& cib, bool has_witness);

/// Deletes the markers of these services. After the last one, the cluster can start.
base::Result<void> release_cluster(machines::Machine& node,
                                   const std::vector<std::string>& services);

/// Stores in DRBD's metadata that the other copy is outdated, as the cluster does before a copy
/// writes alone. The mark outlasts a reboot, and ends with the next resync.
machines::Step mark_newest(machines::Machine& node, const Member& mirror,
                           const std::string& cib_file);

/// `cib_file` is one of the markers. Both steps can be repeated, and the start can be taken back.
machines::Step start_member(machines::Machine& node, const Member& member,
                            const std::string& cib_file);
machines::Step stop_member(machines::Machine& node, const Member& member,
                           const std::string& cib_file);

/// Such as "the mirror db" or "the address 192.0.2.100".
std::string title_of(const Member& member);

}  // namespace systole::crmd::emergency_command
