#pragma once

#include <functional>
#include <string>

#include "crmd/core/wire/effect.h"
#include "fencing/core/effect.h"

namespace systole::simulation {

class Machine;
class RemoteMachine;

/// What the daemons of a machine need of the rest of the simulation, and what they report to it.
class Surroundings {
 public:
  virtual ~Surroundings() = default;

  /// The machine behind a connection resource.
  virtual RemoteMachine& remote(const std::string& name) = 0;
  /// Like run_fence_agent(), for a device of Blueprint::rack. False if there is no rack.
  virtual bool run_rack_agent(const fencing::RunAgent& order, const std::function<bool()>& runs,
                              const std::function<void(const fencing::ActionResult&)>& done) = 0;
  /// A fence agent runs. It acts only while `runs` returns true, and ends by calling `done`.
  virtual void run_fence_agent(const Machine& from, const fencing::RunAgent& order,
                               std::function<bool()> runs,
                               std::function<void(bool succeeded)> done) = 0;

  virtual bool has_power(const std::string& host) = 0;

  virtual void plan_requested(Machine& from, crmd::PlanId plan) = 0;
  /// The graph may be changed before the DC gets it.
  virtual void plan_made(const Machine& by, model::TransitionGraph& graph) = 0;
  virtual void interlock_refused() = 0;
  virtual void fencing_requested(Machine& from, const crmd::effect::Fence& order) = 0;
  /// The cluster manager of the machine stops in good order.
  virtual void manager_stopped(Machine& machine) = 0;
  /// The node list is about to get another node.
  virtual void node_added() = 0;
  virtual void replied(Machine& from, const crmd::effect::ReplyCib& reply) = 0;
  /// The controller has replaced its configuration and asks for the old one to be saved.
  virtual void conflict_found(Machine& from, const std::string& overridden) = 0;
};

}  // namespace systole::simulation
