#pragma once

#include <cstdint>
#include <string>

#include "agents/native/mirror/control/tunnel_file.h"
#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/step.h"

/// DRBD on one node.
namespace systole::crmd::mirrors {

/// In DRBD's own words. All are empty if the resource is not up.
struct DrbdState {
  std::string connection{};
  std::string role{};
  std::string disk{};
  std::string peer_disk{};
  std::string replication{};
  std::uint64_t size_kib = 0;
  std::uint64_t out_of_sync_kib = 0;

  /// DRBD reports the connection before it has compared the disks.
  bool is_established() const { return connection == "Connected" && replication != "Off"; }
  bool is_connecting() const {
    return !connection.empty() && connection != "StandAlone" && !is_established();
  }
  bool is_in_sync() const { return disk == "UpToDate" && peer_disk == "UpToDate"; }
  bool is_verifying() const { return replication.starts_with("Verify"); }
};

base::Result<DrbdState> read_drbd_state(machines::Machine& node, const std::string& name);

/// kNoSuchFile, with the package to install, unless the node has the tools and the kernel module.
base::Result<void> require_drbd(machines::Machine& node);

/// The version of the node's module, or empty if it is the tested one or is unknown.
std::string untested_driver(machines::Machine& node);

/// Sends a request of agents/native/mirror/control/channel.h. An error unless the answer is yes.
base::Result<void> ask_agent(machines::Machine& node, const std::string& name, std::string request);

/// Runs a request of agents/native/mirror/agent/disk_command.h, and returns its output.
base::Result<std::string> ask_about_disk(machines::Machine& node, std::vector<std::string> words);
/// The same without the output.
base::Result<void> tell_about_disk(machines::Machine& node, std::vector<std::string> words);

/// Writes new metadata to the disk, and makes it the node's copy. The resource file must name it.
base::Result<void> create_copy(machines::Machine& node, const std::string& name,
                               const std::string& disk);

/// Keeps the agent from repairing DRBD while a command works on it. It does nothing for a mirror
/// that is stopped or has LINBIT's agent.
class RepairPause {
 public:
  RepairPause(machines::Machine& node, std::string name)
      : node_(node), name_(std::move(name)), is_paused_(ask_agent(node_, name_, "hold").ok()) {}
  ~RepairPause() {
    // The pause also ends by itself.
    if (is_paused_) static_cast<void>(ask_agent(node_, name_, "release"));
  }
  RepairPause(const RepairPause&) = delete;
  RepairPause& operator=(const RepairPause&) = delete;

 private:
  machines::Machine& node_;
  std::string name_;
  bool is_paused_;
};

/// Runs `drbdadm WORDS... NAME` through the agent; see agents/native/mirror/control/drbdadm.h.
base::Result<void> drbdadm(machines::Machine& node, const std::string& name,
                           std::vector<std::string> words);

/// The output of `drbdadm get-gi`: the copy's generation ids and flags. The module must be loaded.
base::Result<std::string> read_generations(machines::Machine& node, const std::string& name);

/// A request of agents/native/mirror/agent/tunnel.h.
machines::Job tunnel_job(const machines::Machine& node, std::string verb, std::string name);
/// Writes the tunnel file, and puts it into effect.
machines::Step write_tunnel_step(machines::Machine& node, const std::string& name,
                                 const mirror::Tunnel& tunnel);
/// Does nothing if the node has no such tunnel.
base::Result<void> remove_tunnel(machines::Machine& node, const std::string& name);

/// Loads the module, sets up the tunnel, finds the disk, and makes the resource run as its file
/// says.
base::Result<void> bring_up(machines::Machine& node, const std::string& name);

/// Waits until this node has finished its handshake with the peer. The peer may finish later.
base::Result<void> await_connection(machines::Machine& node, const std::string& name);

/// Writes the resource file, which only root may read because of its secret.
base::Result<void> write_resource_file(machines::Machine& node, const std::string& name,
                                       const std::string& text);

}  // namespace systole::crmd::mirrors
