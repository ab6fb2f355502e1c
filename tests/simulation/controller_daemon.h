#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/core/controller.h"
#include "crmd/shell/adapters/group_views.h"
#include "fencing/core/history.h"
#include "tests/simulation/controller_history.h"
#include "tests/simulation/disk.h"
#include "tests/simulation/group_link.h"
#include "tests/simulation/process.h"
#include "tests/simulation/remote_link.h"

namespace systole::simulation {

class Machine;

/// The real core of the controller and the real planner, driven as crmd::Shell drives them.
class ControllerDaemon {
 public:
  explicit ControllerDaemon(Machine& machine);

  Process& process() { return process_; }
  const Process& process() const { return process_; }
  /// Valid while the process is alive.
  const crmd::Controller& controller() const { return *controller_; }
  Disk& disk() { return disk_; }
  const Disk& disk() const { return disk_; }
  /// The generation of what the controller knew when the members of its group changed last.
  std::uint64_t generation_brought() const { return generation_brought_; }

  void start();
  void end(cluster::LeaveReason reason);
  /// Only a controller that replaces one that has just died gets the checkpoint.
  void discard_checkpoint() {
    checkpoint_.clear();
    respawned_ = false;
  }

  /// A boot empties /run.
  void forget_claims() { claims_.clear(); }
  /// Delivers an event after those that are on their way.
  void post(crmd::Event event, Microseconds delay = {});

  void nodes_changed();

  // The other daemons of the machine have started or died.
  void connect_executor();
  void executor_lost();
  void connect_fencer();
  void observe_fencing(const fencing::HistoryEntry& entry);
  void list_fencings_in_flight();

  /// What an agent's call of crm_attribute does.
  void set_score(const std::string& primitive, std::optional<int> score);
  /// An empty value deletes the transient attribute.
  void set_attribute(const std::string& name, const std::string& value);

 private:
  std::vector<crmd::ConfiguredNode> node_list() const;
  void step(const crmd::Event& event);
  void carry_out(crmd::Effect& effect);
  void multicast(std::string bytes);
  void plan(const crmd::effect::Plan& order);
  void arm(const crmd::effect::ArmTimer& order);
  void change_checkpoint(const crmd::effect::Checkpoint& order);
  void save_claims(crmd::effect::SaveClaims order);
  void check_skipped_plan(const crmd::Now& now);
  void follow_configuration();

  // controller_clients.cc
  void execute(const crmd::effect::Execute& order);
  void cancel(const crmd::effect::CancelOperation& order);
  void forget(const crmd::effect::ForgetResource& order);
  /// Sends a request to the executor of this node, or of a remote one, if it is connected.
  void ask_executor(const std::string& remote, std::function<void(ExecutorDaemon&)> request);
  void take_result(const crmd::event::OperationFinished& finished);
  void ask_fencer(const crmd::effect::Fence& order);
  RemoteLink& link_to(const std::string& remote);

  Machine& machine_;
  World& world_;
  Process process_;
  GroupLink link_;
  Disk disk_;
  std::vector<std::string> checkpoint_;
  std::string handover_;
  std::vector<std::string> claims_;
  bool respawned_ = false;  ///< the next start replaces a controller that has just died
  std::unique_ptr<crmd::Controller> controller_;
  std::unique_ptr<ControllerHistory> history_;
  crmd::GroupViews views_;
  std::uint64_t generation_brought_ = 0;
  std::map<crmd::TimerId, std::uint64_t> timers_;
  std::uint64_t timer_count_ = 0;
  /// What the fencer was last told of: admin_epoch, epoch and the number of replacements.
  std::tuple<int, int, std::uint64_t> configuration_;
  std::uint64_t executor_ = 0;  ///< the process that is connected
  std::uint64_t fencer_ = 0;    ///< likewise
  /// Unanswered requests, which are repeated after a new connection.
  std::map<std::string, crmd::effect::CancelOperation> cancels_;
  std::map<crmd::FenceToken, crmd::effect::Fence> fencings_;
  std::map<std::string, std::unique_ptr<RemoteLink>> links_;  ///< by connection resource
};

}  // namespace systole::simulation
