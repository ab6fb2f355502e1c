#pragma once

#include <functional>
#include <map>
#include <memory>
#include <random>
#include <string>

#include "fencing/core/requests.h"
#include "fencing/core/step.h"
#include "fencing/shell/agent_runner.h"
#include "fencing/shell/fence_test_service.h"
#include "fencing/shell/guard_watch.h"
#include "fencing/shell/hang_detector.h"
#include "fencing/shell/key_watch.h"
#include "fencing/shell/publisher.h"
#include "fencing/shell/stonith_service.h"
#include "lib/client/cib_watcher.h"
#include "lib/cluster/cluster.h"
#include "lib/daemon/event_loop.h"

namespace systole::fencing {

/// The fencer: the core between Corosync, the CIB, agents and clients.
class FencerDaemon {
 public:
  struct Options {
    std::string agents_folder = "/usr/sbin";
    std::string secrets_folder = std::string(ocf::kSecretsFolder);
    std::string run = "/run/crm";  ///< where the supervisor waits for the demand of a reset
    bool watch_cib = true;
    base::ProtocolRange protocol = base::kSupportedProtocol;  ///< the levels to offer
    milliseconds hang_limit = kLateResult;  ///< after such a hang, results count as late
  };

  /// `loop` and `cluster`, which must be started already, outlive this. `failed` is called when the
  /// daemon cannot go on; with kNeedResync when it can as soon as it has been started again.
  FencerDaemon(daemon::EventLoop& loop, cluster::Cluster& cluster, Options options,
               std::function<void(const base::Error&)> failed);
  ~FencerDaemon();
  FencerDaemon(const FencerDaemon&) = delete;
  FencerDaemon& operator=(const FencerDaemon&) = delete;

  /// Joins the fencers' group. Clients are served once this fencer agrees with the others.
  base::Result<void> start();

  /// Corosync's nodelist has changed.
  void nodes_changed();

  void quorum_changed(const cluster::Quorum& quorum);

  bool serving() const { return serving_; }
  const State& state() const { return state_; }

 private:
  StonithService::Access access();
  FenceTestService::Handlers test_handlers();
  void feed(Event event);
  void on_client(Event event);
  void apply(Effect& effect);
  void on_view(const cluster::View& view);
  void on_message(const cluster::Member& sender, const std::string& bytes);
  void on_cib(const xml::Document& cib, xml::Element patch);
  void configure(Configuration configuration);
  void watch_sbd(bool follows);
  void watch_for_hangs();
  void plan_survey();
  void describe_agents();
  void read_service_network();
  void serve_when_ready();

  void act(const Multicast& effect);
  void act(const RunAgent& effect) { runner_.run(effect); }
  void act(const KillAgent& effect) { runner_.kill(effect.run); }
  void act(const ArmTimer& effect);
  void act(const CancelTimer& effect) { timers_.erase(effect.timer); }
  void act(const ExecReply& effect);
  void act(const FenceNotice& effect);
  void act(const LeftOut& effect);
  void act(const StayOut& effect);
  void act(const LogLine& effect);
  void act(const ResetNode& effect);
  void act(const AskGuard& effect) { feed(guard_.ask(effect)); }
  template <typename ForClients>
  void act(const ForClients& effect) {
    service_.apply(effect);
  }

  daemon::EventLoop& loop_;
  cluster::Cluster& cluster_;
  Options options_;
  std::function<void(const base::Error&)> failed_;
  State state_;
  Configuration from_cib_;
  std::mt19937_64 random_{std::random_device{}()};
  std::map<TimerKey, daemon::Timer> timers_;
  AgentRunner runner_;
  StonithService service_;
  FenceTestService tests_;
  HangDetector hangs_;
  HangDetector short_hangs_;  ///< for confirmations, which the controllers accept at once
  GuardWatch guard_;
  KeyWatch keys_;
  std::unique_ptr<client::CibWatcher> watcher_;
  std::unique_ptr<Publisher> publisher_;
  std::unique_ptr<cluster::Group> group_;
  daemon::Timer restart_;      ///< runs while this fencer stays out
  daemon::Timer sbd_overdue_;  ///< runs while sbd does not follow the CIB
  daemon::Timer hang_tick_;
  daemon::Timer survey_;
  bool serving_ = false;
};

}  // namespace systole::fencing
