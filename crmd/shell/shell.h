#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <string>

#include "crmd/core/controller.h"
#include "crmd/shell/adapters/cluster_adapter.h"
#include "crmd/shell/adapters/executor_adapter.h"
#include "crmd/shell/adapters/fencer_adapter.h"
#include "crmd/shell/adapters/planner.h"
#include "crmd/shell/adapters/timers.h"
#include "crmd/shell/carrier/carrier_watch.h"
#include "crmd/shell/endpoints/attribute_endpoint.h"
#include "crmd/shell/endpoints/cib_endpoint.h"
#include "crmd/shell/endpoints/controller_endpoint.h"
#include "crmd/shell/endpoints/endpoint_context.h"
#include "crmd/shell/endpoints/scheduler_endpoint.h"
#include "crmd/shell/history/history_feed.h"
#include "crmd/shell/host/host_watch.h"
#include "crmd/shell/host/leftover_watch.h"
#include "crmd/shell/host/reach_watch.h"
#include "crmd/shell/problems/problem_watch.h"
#include "crmd/shell/remote/remote_connections.h"
#include "crmd/shell/storage/checkpoint_file.h"
#include "crmd/shell/storage/persistence.h"
#include "crmd/shell/warnings/node_warnings.h"
#include "lib/base/end_code.h"
#include "lib/base/install_paths.h"
#include "lib/base/result.h"
#include "lib/cib/schemas.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {

/// Where the controller keeps things, and how it begins.
struct Settings {
  std::string cib = "/var/lib/pacemaker/cib";
  std::string plan_inputs = "/var/lib/pacemaker/pengine";
  std::string run = "/run/crm";
  std::string start_state{};  ///< standby or online: what the node becomes at its start
  bool respawned = false;     ///< the supervisor has started this process in place of a dead one
  bool records_history = true;
  base::ProtocolRange protocol = base::kSupportedProtocol;
  std::string remote_login = std::string(base::kDaemonDirectory) + "/systole-remote-login";
};

/// The controller in its process: the state machine between the event loop's adapters. One event is
/// handled at a time, and its effects are carried out before the next one.
class Shell {
 public:
  /// `cluster` is connected and not started; `loop` outlives the shell.
  Shell(daemon::EventLoop& loop, std::unique_ptr<cluster::Cluster> cluster, Settings settings);
  ~Shell();
  Shell(const Shell&) = delete;
  Shell& operator=(const Shell&) = delete;

  /// Loads the CIB, serves the endpoints and joins the group. Errors say what this node lacks.
  base::Result<void> start();

  /// Begins the node's orderly leave; a second request ends the process at once.
  void request_stop();

  /// How the process is to end, once the loop has stopped.
  base::EndCode end_code() const { return end_code_; }

 private:
  void deliver(Event event);
  Now now() const;
  void stop(base::EndCode code);
  void leave_when_heard(base::EndCode code, Milliseconds deadline);
  void open_when_ready();
  void take_start_state();
  void resume_alone();
  void send_alert(const AlertEvent& event);
  void alert_of_link(const LinkAlert& alert);
  base::Result<event::Started> make_started();
  /// Runs on the planner's thread.
  model::TransitionGraph calculate(const model::Snapshot& snapshot);
  /// This node's executor, or that of a remote node; null where there is no connection to it.
  ExecutorAdapter* executor_of(const std::string& remote);

  void carry_out(effect::Multicast effect);
  void carry_out(const effect::ReplyCib& effect);
  void carry_out(const effect::ReplyAttributes& effect);
  void carry_out(const effect::ReplyResource& effect);
  void carry_out(const effect::ReplyPing& effect);
  void carry_out(const effect::NotifyCib& effect);
  void carry_out(const effect::ArmTimer& effect);
  void carry_out(const effect::CancelTimer& effect);
  void carry_out(const effect::Execute& effect);
  void carry_out(const effect::CancelOperation& effect);
  void carry_out(const effect::ForgetResource& effect);
  void carry_out(const effect::ReleaseResult& effect);
  void carry_out(const effect::Fence& effect);
  void carry_out(effect::Persist effect);
  void carry_out(effect::KeepConflict effect);
  void carry_out(const effect::Checkpoint& effect);
  void carry_out(const effect::Handover& effect);
  void carry_out(effect::SaveClaims effect);
  void carry_out(const effect::Plan& effect);
  void carry_out(const effect::Alert& effect);
  void carry_out(const effect::Exit& effect);
  void carry_out(const effect::Log& effect);
  void carry_out(effect::Record effect);

  daemon::EventLoop& loop_;
  Settings settings_;
  cib::Schemas schemas_;
  Controller controller_;
  std::deque<Event> events_;
  bool stepping_ = false;
  bool stopping_ = false;
  std::uint64_t last_token_ = 0;
  /// Controller::replaced_configurations() when the start state was last set.
  std::optional<std::uint64_t> start_state_set_at_;
  base::EndCode end_code_ = base::EndCode::kOk;

  ClusterAdapter cluster_;
  EndpointContext context_;
  HistoryFeed history_;
  Timers timers_;
  daemon::Timer goodbye_;
  Persistence persistence_;
  CheckpointFile checkpoint_;
  CheckpointFile handover_;  ///< has one record
  CheckpointFile claims_;
  Planner planner_;
  AgentCatalogue agents_;
  ExecutorAdapter executor_;
  RemoteConnections remotes_;
  FencerAdapter fencer_;
  LeftoverWatch leftovers_;
  CarrierWatch carriers_;
  HostWatch host_;
  ReachWatch reach_;
  NodeWarnings warnings_;
  ProblemWatch problems_;
  std::unique_ptr<CibEndpoint> cib_endpoint_;
  std::unique_ptr<AttributeEndpoint> attribute_endpoint_;
  std::unique_ptr<SchedulerEndpoint> scheduler_endpoint_;
  std::unique_ptr<ControllerEndpoint> controller_endpoint_;
};

}  // namespace systole::crmd
