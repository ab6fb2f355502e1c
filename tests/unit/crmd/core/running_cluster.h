#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "lib/cib_model/snapshot_reader.h"
#include "policy/plan.h"
#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {

/// Three controllers with the real policy engine, and with agents and fencing that succeed at once
/// unless a test holds or fails them. node1 is the first coordinator. An operation is named
/// "TASK RESOURCE NODE", a notification "pre-TASK RESOURCE NODE" or "post-TASK RESOURCE NODE".
class RunningCluster : public testing::Test {
 protected:
  using Names = std::vector<std::string>;

  RunningCluster() { group_.form(members_); }

  static std::string primitive(const std::string& id, const std::string& inner = "") {
    return base::cat("<primitive id='", id, "' class='ocf' provider='test' type='Agent'>", inner,
                     "</primitive>");
  }
  static std::string meta(const std::string& name, const std::string& value = "true") {
    return base::cat("<meta_attributes id='meta-", name, "'><nvpair id='", name, "' name='", name,
                     "' value='", value, "'/></meta_attributes>");
  }
  static std::string order(const std::string& first, const std::string& then,
                           const std::string& attributes = "") {
    return base::cat("<rsc_order id='", first, "-", then, "' first='", first, "' then='", then,
                     "' ", attributes, "/>");
  }
  static std::string prefer(const std::string& resource, int node, int score = 100) {
    return base::cat("<rsc_location id='", resource, "-", node, "' rsc='", resource, "' node='node",
                     node, "' score='", score, "'/>");
  }

  /// Replaces the resources and constraints, and runs.
  void configure(const std::string& resources, const std::string& constraints) {
    CibRequest request;
    request.operation = "cib_replace";
    request.section = "configuration";
    request.input = base::cat(
        "<configuration><crm_config/><nodes><node id='1' uname='node1'/><node id='2' "
        "uname='node2'/><node id='3' uname='node3'/></nodes><resources>"
        "<primitive id='fencing' class='stonith' type='fence_test'/>",
        resources, "</resources><constraints>", constraints, "</constraints></configuration>");
    group_.ask(members_.front(), request);
    run();
  }

  void set_attribute(const std::string& node, const std::string& name, const std::string& value) {
    event::AttributeCall call;
    call.request.node = node;
    call.request.name = name;
    call.request.value = value;
    group_.handle(members_.front(), call);
    group_.handle(members_.front(), event::TimerFired{{TimerId::Kind::kCollected, 0}});
    run();
  }

  void lose_node(std::uint32_t node, bool quorate = true) {
    std::erase(members_, node);
    std::erase_if(waiting_, [&](const auto& entry) { return entry.first == node; });
    std::erase_if(active_, [&](const auto& entry) { return entry.first.second == node; });
    group_.stop(node);
    group_.view(members_, {}, {{NodeNumber(node), event::LeaveReason::kNodeDown}}, quorate);
    run();
  }

  void restart_controller(std::uint32_t node) {
    std::erase(members_, node);
    group_.stop(node);
    group_.view(members_, {}, {{NodeNumber(node), event::LeaveReason::kProcessDown}}, true);
    group_.start(node);
    members_.insert(std::ranges::lower_bound(members_, node), node);
    group_.view(members_, {node}, {}, true);
    run();
  }

  void refresh(const std::string& resource, std::uint32_t node) {
    event::ResourceCall call;
    call.request.task = ResourceRequest::Task::kForget;
    call.request.resource = resource;
    call.request.node = base::cat("node", node);
    group_.handle(node, call);
    run();
  }

  /// Where the resource really runs.
  std::vector<std::uint32_t> nodes_of(const std::string& resource) const {
    std::vector<std::uint32_t> nodes;
    for (const auto& [key, role] : active_) {
      if (key.first == resource) nodes.push_back(key.second);
    }
    return nodes;
  }

  /// The resource begins to run on the node without an operation there, as a migrated guest does.
  void appear(const std::string& resource, std::uint32_t node) { active_[{resource, node}] = 0; }

  void hold(const std::string& name) { held_.insert(name); }
  void fail_once(const std::string& name) { failing_.insert(name); }
  /// The next monitor of this name finds nothing.
  void miss_once(const std::string& name) { missing_.insert(name); }
  void release(const std::string& name) {
    held_.erase(name);
    run();
  }

  /// Answers the controllers until they wait for a held operation or have nothing left to do.
  void run() {
    for (int round = 0; round < 200; ++round) {
      group_.pass(std::chrono::seconds(1));
      for (const std::uint32_t node : members_) {
        group_.handle(node, event::TimerFired{{TimerId::Kind::kPlan, 0}});
      }
      if (!answer_effects()) return;
    }
    ADD_FAILURE() << "the cluster does not settle";
  }

  /// The finished operations whose names contain `text`, in their order.
  Names finished(std::string_view text) const {
    Names names = finished_;
    std::erase_if(names, [&](const std::string& name) { return name.find(text) == name.npos; });
    return names;
  }

  bool owes_work() { return group_.cib(members_.front()).find("owed_action") != std::string::npos; }

  /// A further plan finds nothing to do, and nothing is recorded as owed.
  void expect_settled() {
    const Names before = finished_;
    group_.ask(members_.front(), Group::option("unrelated", base::cat(++calls_)));
    run();
    EXPECT_EQ(finished_, before);
    EXPECT_FALSE(owes_work());
    EXPECT_TRUE(group_.same_everywhere());
  }

  static std::string parameter(const Operation& operation, std::string_view name) {
    for (const auto& [key, value] : operation.parameters) {
      if (key == base::cat("CRM_meta_", name)) return value;
    }
    return {};
  }

  Group group_{3};
  std::vector<std::uint32_t> members_{1, 2, 3};
  Names finished_;                                ///< without probes and fence devices
  std::map<std::string, Operation> latest_;       ///< by name
  std::map<std::uint32_t, std::int64_t> clocks_;  ///< the time of each node's results, if any
  std::size_t plans_ = 0;
  bool reloads_ = false;            ///< the agent can reload every parameter
  bool holds_fencing_ = false;      ///< no fencing ends
  bool interrupts_always_ = false;  ///< during every operation except notifications

 private:
  static std::string name_of(const Operation& operation) {
    const std::string task = is_notification(operation)
                                 ? base::cat(parameter(operation, "notify_type"), "-",
                                             parameter(operation, "notify_operation"))
                                 : operation.task;
    return base::cat(task, " ", operation.resource, " ", operation.node);
  }

  bool answer_effects() {
    std::vector<std::pair<std::uint32_t, Event>> answers;
    for (const std::uint32_t node : members_) {
      for (const effect::Plan& request : group_.effects<effect::Plan>(node)) {
        auto snapshot =
            cib_model::read_snapshot(group_[node].document().root(), {.now = request.now});
        snapshot->limited_status = request.limited_status;
        answers.emplace_back(node, event::PlanReady{request.id, policy::plan(*snapshot).graph});
        ++plans_;
      }
      for (const effect::Fence& request : group_.effects<effect::Fence>(node)) {
        if (holds_fencing_) continue;
        event::FenceFinished fenced;
        fenced.token = request.token;
        fenced.succeeded = true;
        answers.emplace_back(node, fenced);
      }
      for (const effect::Execute& request : group_.effects<effect::Execute>(node)) {
        waiting_.emplace_back(node, request.operation);
      }
    }
    group_.clear();
    const auto is_operation = [](const auto& entry) { return !is_notification(entry.second); };
    if (interrupts_always_ && std::ranges::any_of(waiting_, is_operation)) {
      group_.ask(members_.front(), Group::option("interruption", base::cat(++calls_)));
    }
    for (const auto& [node, operation] : std::exchange(waiting_, {})) {
      if (held_.contains(name_of(operation))) {
        waiting_.emplace_back(node, operation);
      } else {
        answers.emplace_back(node, perform(node, operation));
      }
    }
    for (const auto& [node, answer] : answers) group_.handle(node, answer);
    return !answers.empty();
  }

  event::OperationFinished perform(std::uint32_t node, const Operation& operation) {
    constexpr int kNotRunning = 7;
    constexpr int kPromoted = 8;
    event::OperationFinished done;
    done.receipt = ++calls_;
    done.result.operation = operation;
    done.result.last_run = clocks_[node];
    done.result.last_rc_change = clocks_[node];
    if (reloads_) done.result.traits = AgentTraits{.reloads = true, .restart = {}, .secrets = {}};
    // Call ids of different nodes say nothing about the order of operations.
    done.result.call_id = static_cast<int>(calls_ + 10000 / node);
    const std::pair<std::string, std::uint32_t> key(operation.resource, node);
    const std::string& task = operation.task;
    if (task == "monitor") {
      const bool misses = missing_.erase(name_of(operation)) != 0;
      done.result.rc = active_.contains(key) && !misses ? active_[key] : kNotRunning;
      return done;
    }
    const std::string name = name_of(operation);
    if (operation.resource != "fencing") finished_.push_back(name);
    latest_[name] = operation;
    if (failing_.erase(name) != 0) {
      done.result.rc = 1;
    } else if (task == "stop") {
      active_.erase(key);
    } else if (task == "migrate_to") {
      active_.erase(key);
      appear(operation.resource, std::stoul(parameter(operation, "migrate_target").substr(4)));
    } else if (task != "notify" && !task.starts_with("reload")) {
      active_[key] = task == "promote" ? kPromoted : 0;
    }
    return done;
  }

  std::set<std::string> held_;
  std::set<std::string> failing_;
  std::set<std::string> missing_;
  std::vector<std::pair<std::uint32_t, Operation>> waiting_;
  std::map<std::pair<std::string, std::uint32_t>, int> active_;  ///< the result of a probe
  std::uint64_t calls_ = 0;
};

}  // namespace systole::crmd
