#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "lib/cib_model/snapshot_reader.h"
#include "policy/plan.h"
#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {

/// One partition whose nodes come and go, with the real policy engine and one service, "web".
/// Agents succeed at once. Fencings are only noted, and never end.
class ChangingCluster : public testing::Test {
 protected:
  using Ids = std::set<std::uint32_t>;
  using Names = std::set<std::string>;
  using Nodelist = std::map<std::uint32_t, std::string>;

  /// Boots node1 to node`size`, and starts the service on `home`.
  void create(std::uint32_t size, const std::string& home = "node1") {
    Ids nodes;
    for (std::uint32_t node = 1; node <= size; ++node) nodes.insert(node);
    list(nodes);
    boot(nodes);
    create_in("resources", "<primitive id='fencing' class='stonith' type='fence_test'/>");
    create_in("constraints",
              base::cat("<rsc_location id='home' rsc='web' node='", home, "' score='100'/>"));
    create_in("resources", "<primitive id='web' class='ocf' provider='test' type='Agent'/>");
  }

  /// Edits corosync.conf, and has the running nodes reload it.
  void relist(const Nodelist& nodes) {
    group_.list(nodes);
    for (const std::uint32_t node : running_) {
      group_.handle(node, event::NodesConfigured{group_.nodes_known_to(node)});
    }
    run();
  }
  void list(const Ids& nodes) {
    Nodelist named;
    for (const std::uint32_t node : nodes) named[node] = base::cat("node", node);
    relist(named);
  }

  void boot(const Ids& nodes) {
    start_corosync(nodes);
    start_managers(nodes);
  }
  void start_corosync(const Ids& nodes) {
    for (const std::uint32_t node : nodes) incarnations_[node] = base::cat("boot", ++serial_);
    corosync_.insert(nodes.begin(), nodes.end());
    ++ring_;
    tell_quorum();
    run();
  }
  void start_managers(const Ids& nodes) {
    for (const std::uint32_t node : nodes) group_.start(node, incarnations_.at(node));
    join(nodes);
    run();
  }
  /// The controllers are back, but have not waited for the others yet.
  void respawn(const Ids& nodes) {
    for (const std::uint32_t node : nodes) group_.respawn(node, incarnations_.at(node));
    join(nodes);
  }

  void stop_manager(std::uint32_t node) {
    group_.handle(node, event::ShutdownRequested{});
    run();
    ASSERT_FALSE(running_.contains(node));
  }
  void kill_controllers(const Ids& nodes) { leave(nodes, event::LeaveReason::kProcessDown); }
  void power_off(const Ids& nodes) {
    for (const std::uint32_t node : nodes) {
      corosync_.erase(node);
      web_.erase(node);
    }
    ++ring_;
    leave(nodes, event::LeaveReason::kNodeDown);
    run();
  }

  void change(const std::string& operation, const std::string& section, const std::string& input) {
    CibRequest request;
    request.operation = operation;
    request.section = section;
    request.options = cib::CallOptions(cib::CallOption::kCanCreate).bits();
    request.input = input;
    group_.ask(*running_.begin(), request);
  }
  void create_in(const std::string& section, const std::string& input) {
    change("cib_create", section, input);
    run();
  }
  void set_attribute(std::uint32_t node, const std::string& name, const std::string& value) {
    event::AttributeCall call;
    call.request.name = name;
    call.request.value = value;
    group_.handle(node, call);
    group_.handle(node, event::TimerFired{{TimerId::Kind::kCollected, 0}});
    run();
  }

  xml::Element cib() { return group_[*running_.begin()].document().root(); }
  xml::Element entry(const std::string& id) {
    return cib().first_child("configuration").first_child("nodes").first_child("node", id);
  }
  /// "ID=NAME" for each node entry.
  std::multiset<std::string> entries() {
    std::multiset<std::string> found;
    for (const xml::Element node :
         cib().first_child("configuration").first_child("nodes").children()) {
      found.insert(base::cat(node.id(), "=", node.attribute_or("uname", "")));
    }
    return found;
  }

  /// Answers the controllers until they have nothing left to do. Their dc-deadtime passes.
  void run() {
    for (int round = 0; round < 100; ++round) {
      group_.pass(std::chrono::seconds(1));
      for (const std::uint32_t node : running_) {
        group_.handle(node, event::TimerFired{{TimerId::Kind::kStartup, 0}});
        group_.handle(node, event::TimerFired{{TimerId::Kind::kPlan, 0}});
      }
      if (answer_effects()) continue;
      EXPECT_TRUE(running_.empty() || group_.same_everywhere());
      return;
    }
    ADD_FAILURE() << "the cluster does not settle";
  }

  /// The fence device fails all requests that it has had so far.
  void fail_fencings() {
    for (const auto& [node, token] : std::exchange(fencings_, {})) {
      event::FenceFinished failed;
      failed.token = token;
      failed.succeeded = false;
      group_.handle(node, failed);
    }
    run();
  }

  Group group_{0};
  std::vector<std::pair<std::uint32_t, FenceToken>> fencings_;  ///< unanswered, with their DCs
  Ids web_;                                                     ///< where the service really runs
  Names fenced_;         ///< the targets of all fencings so far
  Ids reset_;            ///< the nodes that have asked for their own reset
  bool quorate_ = true;  ///< what Corosync reports at its next change

  /// Lets a test replace the exit code of an operation. The service then does not change.
  virtual std::optional<int> intercept(std::uint32_t /*node*/, const Operation& /*operation*/) {
    return std::nullopt;
  }

  /// A recurring monitor reports a new exit code.
  void report_monitor(std::uint32_t node, const Operation& monitor, int code) {
    event::OperationFinished done;
    done.receipt = ++serial_;
    done.result.operation = monitor;
    done.result.call_id = static_cast<int>(serial_);
    done.result.rc = code;
    group_.handle(node, done);
    run();
  }

  /// The fence device switches the node off.
  void complete_fencing(std::uint32_t target) {
    const auto requests = std::exchange(fencings_, {});
    power_off({target});
    for (const auto& [node, token] : requests) {
      if (node == target) continue;
      event::FenceFinished fenced;
      fenced.token = token;
      fenced.succeeded = true;
      group_.handle(node, fenced);
    }
    run();
  }

 private:
  void tell_quorum() {
    event::QuorumChanged quorum{.quorate = quorate_, .members = {}, .ring = ring_};
    for (const std::uint32_t node : corosync_) quorum.members.emplace_back(node);
    for (const std::uint32_t node : running_) group_.handle(node, quorum);
  }

  void join(const Ids& nodes) {
    running_.insert(nodes.begin(), nodes.end());
    tell_quorum();
    group_.view_alone({running_.begin(), running_.end()}, {nodes.begin(), nodes.end()}, {});
  }

  void leave(const Ids& nodes, event::LeaveReason reason) {
    std::vector<event::Departure> left;
    for (const std::uint32_t node : nodes) {
      if (running_.erase(node) != 0) left.push_back({NodeNumber(node), reason});
      group_.stop(node);
    }
    if (!left.empty()) group_.view_alone({running_.begin(), running_.end()}, {}, left);
    tell_quorum();
  }

  event::OperationFinished perform(std::uint32_t node, const Operation& operation) {
    constexpr int kNotRunning = 7;
    event::OperationFinished done;
    done.receipt = ++serial_;
    done.result.operation = operation;
    done.result.call_id = static_cast<int>(serial_);
    done.result.last_rc_change = wall_seconds(group_.now());
    const bool is_web = operation.resource == "web";
    if (const std::optional<int> code = intercept(node, operation)) {
      done.result.rc = *code;
    } else if (operation.task == "monitor") {
      done.result.rc = is_web && web_.contains(node) ? 0 : kNotRunning;
    } else if (is_web && operation.task == "start") {
      web_.insert(node);
    } else if (is_web) {
      web_.erase(node);
    }
    return done;
  }

  static event::OperationFinished cancelled(std::uint32_t node,
                                            const effect::CancelOperation& order) {
    event::OperationFinished done;
    Operation& operation = done.result.operation;
    operation.transition_key = order.transition_key;
    operation.key = order.key;
    operation.resource = order.resource;
    operation.task = order.task;
    operation.interval = order.interval;
    operation.node = base::cat("node", node);
    operation.node_id = base::cat(node);
    done.result.status = OpStatus::kCancelled;
    return done;
  }

  bool answer_effects() {
    std::vector<std::pair<std::uint32_t, Event>> answers;
    Ids exited;
    for (const std::uint32_t node : running_) {
      for (const effect::Plan& request : group_.effects<effect::Plan>(node)) {
        const auto snapshot =
            cib_model::read_snapshot(group_[node].document().root(), {.now = request.now});
        answers.emplace_back(node, event::PlanReady{request.id, policy::plan(*snapshot).graph});
      }
      for (const effect::Fence& request : group_.effects<effect::Fence>(node)) {
        fenced_.insert(request.target);
        fencings_.emplace_back(node, request.token);
      }
      for (const effect::Execute& request : group_.effects<effect::Execute>(node)) {
        answers.emplace_back(node, perform(node, request.operation));
      }
      for (const effect::CancelOperation& order : group_.effects<effect::CancelOperation>(node)) {
        answers.emplace_back(node, cancelled(node, order));
      }
      for (const effect::Exit& exit : group_.effects<effect::Exit>(node)) {
        exited.insert(node);
        if (exit.after == effect::After::kReset) reset_.insert(node);
      }
    }
    group_.clear();
    for (const auto& [node, answer] : answers) group_.handle(node, answer);
    if (!exited.empty()) leave(exited, event::LeaveReason::kLeft);
    return !answers.empty() || !exited.empty();
  }

  Ids corosync_;
  Ids running_;  ///< the nodes that have a controller
  std::map<std::uint32_t, std::string> incarnations_;
  std::uint64_t ring_ = 0;
  std::uint64_t serial_ = 0;
};

}  // namespace systole::crmd
