#pragma once

#include <set>
#include <string>
#include <string_view>

#include "crmd/tickler/conflict_watch.h"
#include "crmd/tickler/core/lists.h"
#include "crmd/tickler/core/sample_budget.h"
#include "crmd/tickler/held_addresses.h"
#include "crmd/tickler/sender.h"
#include "crmd/tickler/syn_watch.h"
#include "crmd/tickler/udp_answers.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"

namespace systole::tickler {

/// The daemon. It reads the connections of the service addresses on this node, shares them with the
/// other nodes, and resets those that an earlier holder of an address has lost. It also runs the
/// other parts that follow these addresses. Nothing waits for it.
class Tickler {
 public:
  /// `loop` outlives this.
  Tickler(daemon::EventLoop& loop, base::NodeNumber own_node);

  /// `group` outlives this, and calls the next two functions.
  base::Result<void> start(cluster::Group& group);
  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, std::string_view bytes);
  /// Call it before a clean exit.
  void leave() { udp_answers_.leave(); }

 private:
  void follow_addresses();
  void follow_connections();
  void request_sample();
  void take_planned_sample();
  /// Returns false if the kernel has not answered.
  bool sample();
  void send_due_tickles();
  void schedule_review();
  /// Carries out what the lists ask for after an event.
  void act();
  /// Logs each message only once, because its cause comes back with every sample.
  void warn(const std::string& message);

  daemon::EventLoop& loop_;
  base::NodeNumber own_node_;
  cluster::Group* group_ = nullptr;
  HeldAddresses addresses_;
  SynWatch syn_watch_;
  Sender sender_;
  UdpAnswers udp_answers_;
  ConflictWatch conflicts_;
  Lists lists_;
  SampleBudget budget_;
  std::set<Address> held_;      ///< as the lists know them
  std::set<Address> reported_;  ///< the held addresses whose resets are in the log
  bool must_poll_ = false;      ///< the watch for new connections does not work
  std::set<std::string> warnings_;
  daemon::Timer sample_;
  daemon::Timer tickles_;
  daemon::Timer review_;
};

}  // namespace systole::tickler
