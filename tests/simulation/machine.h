#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "crmd/core/controller.h"
#include "lib/cib/document.h"
#include "tests/simulation/agents.h"
#include "tests/simulation/faults.h"
#include "tests/simulation/random.h"
#include "tests/simulation/remote_link.h"
#include "tests/simulation/remote_machine.h"
#include "tests/simulation/schedule.h"

namespace systole::simulation {

class Machine;

/// What machines need of the world around them.
class Surroundings {
 public:
  virtual ~Surroundings() = default;
  virtual void multicast(Machine& from, std::string bytes) = 0;
  virtual void fence(Machine& from, const crmd::effect::Fence& order) = 0;
  virtual void plan(Machine& from, const crmd::effect::Plan& order) = 0;
  virtual void controller_exited(Machine& from, const crmd::effect::Exit& exit) = 0;
  virtual void replied(Machine& from, const crmd::effect::ReplyCib& reply) = 0;
  /// The controller has replaced its configuration and asks for the old one to be saved.
  virtual void conflict_found(Machine& from, const std::string& overridden) = 0;
  /// The protocol levels of a controller that starts now.
  virtual base::ProtocolRange protocol() = 0;
  /// After what time a watchdog resets a machine without quorum; zero: there are none.
  virtual std::chrono::seconds watchdog() const = 0;
  /// The machine behind a connection resource.
  virtual RemoteMachine& remote(const std::string& name) = 0;
  virtual void trace(const std::string& line) = 0;
};

/// One node: power, disk, executor, and a controller process that may come and go.
class Machine {
 public:
  struct Disk {
    std::optional<crmd::event::StoredCib> stored;
    std::map<std::string, std::string> conflicts;  ///< by file name
  };

  Machine(Schedule& schedule, Random& random, const Faults& faults, Surroundings& surroundings,
          std::vector<crmd::ConfiguredNode> nodes, crmd::NodeNumber number);

  crmd::NodeNumber number() const { return number_; }
  const std::string& name() const { return name_; }

  void power_on();
  void power_off();
  bool powered() const { return powered_; }
  int boots() const { return boots_; }

  /// As the administrator or the init system does.
  void start_controller();
  /// As the supervisor does after the controller's death: it gets the checkpoint.
  void respawn_controller();
  /// When the first controller of this boot was started; absent if none was.
  std::optional<Microseconds> first_start() const { return first_start_; }
  /// No controller of this boot has ended.
  bool runs_first_controller() const { return controller_ && starts_ == 1; }
  void kill_controller();
  /// The controller does nothing for so long, and then all that it has missed.
  void hang(Microseconds time);
  bool hangs() const { return hangs_; }
  bool has_controller() const { return controller_ != nullptr; }
  const crmd::Controller& controller() const { return *controller_; }
  /// Differs for each process; 0: none runs.
  std::uint64_t process() const { return controller_ ? process_ : 0; }

  /// The generation of what the controller knew when the members of its group changed last.
  std::uint64_t generation_brought() const { return generation_brought_; }

  /// Delivers an event to the controller, if one runs, and carries its effects out.
  void step(const crmd::Event& event);

  Agents& agents() { return agents_; }
  const Agents& agents() const { return agents_; }
  const Disk& disk() const { return disk_; }

  static constexpr std::int64_t kWallBase = 1795200000;  ///< when simulations begin

 private:
  void carry_out(crmd::Effect& effect);
  void persist(const crmd::effect::Persist& order);
  /// Runs `done` when the disk has handled one more write, with whether that succeeded.
  void write(std::function<void(bool)> done);
  void keep_conflict(const crmd::effect::KeepConflict& order);
  void save_conflicts();
  void list_conflicts(bool at_start);
  void change_checkpoint(const crmd::effect::Checkpoint& order);
  void arm(const crmd::effect::ArmTimer& order);
  void execute(const crmd::effect::Execute& order);
  void cancel(const crmd::effect::CancelOperation& order);
  void forget(const crmd::effect::ForgetResource& order);
  void connect_executor();
  /// Null where there is no connection.
  Agents* agents_of(const std::string& remote);
  RemoteLink& link_to(const std::string& remote);
  crmd::Now now() const;
  /// Runs `what` later unless this process has ended then.
  void later(Microseconds delay, std::function<void()> what);

  Schedule& schedule_;
  Random& random_;
  const Faults& faults_;
  Surroundings& surroundings_;
  std::vector<crmd::ConfiguredNode> nodes_;
  crmd::NodeNumber number_;
  std::string name_;
  bool powered_ = false;
  int boots_ = 0;
  Disk disk_;
  std::vector<std::string> unsaved_conflicts_;  ///< in the controller's memory
  std::vector<std::string> checkpoint_;
  std::optional<Microseconds> first_start_;
  int starts_ = 0;  ///< of controllers, in this boot
  Agents agents_;
  std::unique_ptr<crmd::Controller> controller_;
  std::map<std::string, std::unique_ptr<RemoteLink>> links_;  ///< by connection resource
  std::uint64_t process_ = 0;
  bool hangs_ = false;
  std::vector<crmd::Event> missed_;  ///< while it hangs
  std::uint64_t generation_brought_ = 0;
  std::map<crmd::TimerId, std::uint64_t> timers_;
  std::uint64_t timer_count_ = 0;
  Microseconds disk_free_at_{};
  Microseconds result_at_{};
};

}  // namespace systole::simulation
