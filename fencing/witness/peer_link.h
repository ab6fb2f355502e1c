#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "fencing/witness/core/messages.h"
#include "fencing/witness/side_thread.h"
#include "lib/cluster/cluster.h"
#include "lib/cluster/cmap.h"

namespace systole::witness {

/// The guards' process group. It joins again whenever Corosync has restarted.
class PeerLink {
 public:
  /// They are called on `main`.
  struct Handlers {
    /// `is_peer_member` is nothing while Corosync does not run.
    std::function<void(const std::string& own_name, std::optional<bool> is_peer_member)> on_members;
    /// The time in which the running Corosync detects the loss of a node.
    std::function<void(std::chrono::milliseconds)> on_tolerance;
    std::function<void()> on_probe_answered;
    std::function<void(const PeerMessage&)> on_message;
  };

  PeerLink(daemon::EventLoop& main, Handlers handlers);

  /// Otherwise it tries to connect only now and then. A client that connects while Corosync forms
  /// its first membership can stall a machine with one processor for many seconds.
  void set_needed(bool is_needed) { is_needed_ = is_needed; }

  /// Sends Corosync a request, unless the last one is still waiting.
  void probe();

  /// The message may be lost.
  void send(const PeerMessage& message);

 private:
  void connect();
  void connect_later();
  bool follow_tolerance();
  void tell_tolerance();
  void tell_members(std::optional<bool> is_peer_member);
  void receive(const cluster::Member& sender, const std::string& text);
  void send_last();

  daemon::EventLoop& main_;
  Handlers handlers_;
  std::atomic<bool> is_needed_ = false;
  std::atomic<bool> is_probing_ = false;
  SideThread thread_;
  // Only that thread uses these.
  std::unique_ptr<cluster::Cluster> cluster_;
  std::unique_ptr<cluster::Group> group_;
  std::unique_ptr<cluster::Cmap> cmap_;
  daemon::Watch cmap_watch_;
  daemon::Timer tolerance_read_;
  daemon::Timer retry_;
  std::string last_;
  unsigned turns_ = 0;
};

}  // namespace systole::witness
