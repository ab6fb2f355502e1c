#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "lib/cib_model/snapshot_reader.h"
#include "policy/plan.h"
#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {

/// Whole controllers, with the real planner, and with
/// machines that know what they really run. A test fails as soon as the service "db" runs twice
/// or, if it is promotable, is promoted twice.
///
/// The type of a resource's agent names its service, so a renamed resource is the same service.
/// One partition acts at a time. An operation is named "TASK RESOURCE NODE".
class ScriptedCluster : public testing::Test {
 protected:
  using Ids = std::vector<std::uint32_t>;
  using Names = std::set<std::string>;

  static constexpr int kStarted = 0;
  static constexpr int kNotRunning = 7;
  static constexpr int kPromoted = 8;

  static std::string name_of(std::uint32_t node) { return base::cat("node", node); }

  void form(std::uint32_t size) {
    std::map<std::uint32_t, std::string> nodelist;
    for (std::uint32_t node = 1; node <= size; ++node) {
      nodelist[node] = name_of(node);
      members_.push_back(node);
    }
    size_ = size;
    group_.list(nodelist);
    group_.form(members_);
    change("cib_create", "resources", "<primitive id='fencing' class='stonith' type='fence'/>");
  }

  void change(const std::string& operation, const std::string& section, const std::string& input) {
    CibRequest request;
    request.operation = operation;
    request.section = section;
    request.options = (cib::CallOption::kCanCreate | cib::CallOption::kQuorumOverride).bits();
    request.input = input;
    group_.ask(members_.front(), request);
  }

  /// From now on these nodes act, and see this change of their members.
  void regroup(const Ids& members, const Ids& joined, const Ids& left,
               event::LeaveReason reason = event::LeaveReason::kNodeDown) {
    std::vector<event::Departure> departures;
    for (const std::uint32_t node : left) departures.push_back({NodeNumber(node), reason});
    members_ = members;
    group_.view(members, joined, departures, 2 * members.size() > size_);
  }

  void power_off(const std::string& machine) {
    for (auto& [service, roles] : roles_) roles.erase(machine);
  }

  /// Answers the controllers until they wait for something that is held, or have nothing to do.
  void run() {
    for (int round = 0; round < 100; ++round) {
      group_.pass(std::chrono::seconds(1));
      for (const std::uint32_t node : members_) {
        using enum TimerId::Kind;
        for (const auto timer : {kStartup, kCollected, kPlan}) {
          group_.handle(node, event::TimerFired{{timer, 0}});
        }
      }
      if (!answer_effects()) return;
    }
    ADD_FAILURE() << "the cluster does not settle";
  }

  /// Where "db" really runs or, if it is promotable, is promoted.
  Names owners() {
    Names machines;
    for (const auto& [machine, role] : roles_["db"]) {
      if (!promotable_ || role == kPromoted) machines.insert(machine);
    }
    return machines;
  }

  Group group_{0};
  Ids members_;
  std::map<std::string, std::map<std::string, int>> roles_;  ///< by service and machine
  bool promotable_ = false;
  std::string guest_host_;  ///< the node whose service "vm" is the machine "guest"
  Names held_;              ///< operations that do not end; also "plan" and "fence"
  Names failing_;           ///< once; a migrate_to moves its service all the same
  std::string trace_;

 private:
  template <typename Kind>
  void collect(std::uint32_t node) {
    for (const Kind& request : group_.effects<Kind>(node)) waiting_.emplace_back(node, request);
  }

  bool answer_effects() {
    for (std::uint32_t node = 1; node <= size_; ++node) {
      collect<effect::Plan>(node);
      collect<effect::Fence>(node);
      collect<effect::Execute>(node);
      for (const effect::Log& line : group_.effects<effect::Log>(node)) {
        if (node == members_.front()) trace_ += base::cat("  ", line.message, "\n");
      }
      if (!group_.effects<effect::Exit>(node).empty()) exited_.push_back(node);
    }
    group_.clear();
    bool answered = !exited_.empty();
    for (const std::uint32_t node : exited_) std::erase(members_, node);
    if (answered) regroup(members_, {}, std::exchange(exited_, {}), event::LeaveReason::kLeft);
    for (const auto& [node, request] : std::exchange(waiting_, {})) {
      if (std::ranges::count(members_, node) == 0) continue;
      if (answer(node, request)) {
        answered = true;
      } else {
        waiting_.emplace_back(node, request);
      }
    }
    return answered;
  }

  /// Returns false if the request is held.
  bool answer(std::uint32_t node, const Effect& request) {
    if (const auto* plan = std::get_if<effect::Plan>(&request)) {
      if (held_.contains("plan")) return false;
      auto snapshot = cib_model::read_snapshot(group_[node].document().root(), {.now = plan->now});
      snapshot->limited_status = plan->limited_status;
      group_.handle(node, event::PlanReady{plan->id, policy::plan(*snapshot).graph});
      return true;
    }
    if (const auto* fence = std::get_if<effect::Fence>(&request)) {
      if (held_.contains("fence")) return false;
      power_off(fence->target);
      event::FenceFinished fenced;
      fenced.token = fence->token;
      fenced.succeeded = true;
      group_.handle(node, fenced);
      return true;
    }
    return execute(node, std::get<effect::Execute>(request).operation);
  }

  bool execute(std::uint32_t node, const Operation& operation) {
    const std::string name =
        base::cat(operation.task, " ", operation.resource, " ", operation.node);
    if (held_.contains(name)) return false;
    const bool fails = failing_.erase(name) != 0;
    event::OperationFinished done;
    done.receipt = ++calls_;
    done.result.operation = operation;
    done.result.call_id = static_cast<int>(calls_);
    if (!fails || operation.task == "migrate_to") done.result.rc = perform(operation);
    if (fails) done.result.rc = 1;
    trace_ += base::cat(name, ": ", done.result.rc, "\n");
    if (owners().size() > 1) ADD_FAILURE() << "TWICE after " << name;
    if (operation.type == "remote" && operation.task == "start") {
      group_.handle(node, event::ExecutorConnected{{}, {}, operation.resource});
    } else if (operation.type == "remote" && operation.task == "stop") {
      group_.handle(node, event::ExecutorLost{operation.resource});
    }
    group_.handle(node, done);
    return true;
  }

  /// Returns the agent's exit code.
  int perform(const Operation& operation) {
    std::map<std::string, int>& roles = roles_[operation.type];
    const std::string& task = operation.task;
    if (task == "monitor") {
      return roles.contains(operation.node) ? roles.at(operation.node) : kNotRunning;
    }
    if (task == "stop") {
      roles.erase(operation.node);
      if (operation.type == "vm" && operation.node == guest_host_) power_off("guest");
    } else if (task == "migrate_to") {
      roles.erase(operation.node);
      for (const auto& [name, value] : operation.parameters) {
        if (name == "CRM_meta_migrate_target") roles[value] = kStarted;
      }
    } else {
      roles[operation.node] = task == "promote" ? kPromoted : kStarted;
    }
    return 0;
  }

  std::uint32_t size_ = 0;
  Ids exited_;
  std::vector<std::pair<std::uint32_t, Effect>> waiting_;
  std::uint64_t calls_ = 0;
};

}  // namespace systole::crmd
