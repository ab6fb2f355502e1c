#pragma once

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {

/// Three nodes with nothing to do, of which the first coordinates. Tests give it its plans.
class PlannedGroup : public testing::Test {
 protected:
  void form() {
    group_.form({1, 2, 3});
    ASSERT_EQ(group_[1].coordinator(), NodeNumber(1));
    settle();
  }

  void set_property(const std::string& name, const std::string& value) {
    group_.ask(1, Group::option(name, value));
    settle();
  }

  /// Lets time pass and answers with empty plans, until no more are asked for.
  void settle() {
    while (true) {
      group_.pass(std::chrono::minutes(1));
      group_.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
      const auto requests = group_.effects<effect::Plan>(1);
      group_.clear();
      if (requests.empty()) return;
      group_.handle(1, event::PlanReady{requests.back().id, model::TransitionGraph{}});
    }
  }

  /// Adds an operation of a resource of its own to `graph_`. It waits for nothing.
  void add(model::Text task, model::Text node, std::vector<model::NameValue> attributes = {}) {
    model::GraphAction action;
    action.id = static_cast<std::uint32_t>(graph_.synapses.size());
    action.kind = model::GraphActionKind::kResource;
    action.operation = task;
    action.node = node;
    action.node_uuid = node.substr(node.size() - 1);
    action.resource = std::make_shared<model::GraphResource>(
        model::GraphResource{keep(base::cat("r", action.id)), "", "ocf", "pacemaker", "Dummy"});
    action.attributes = model::make_attributes(std::move(attributes));
    graph_.synapses.push_back({0, std::move(action), {}});
  }

  void carry_out_graph() {
    group_.handle(1, event::TimerFired{{TimerId::Kind::kReplan, 0}});
    const auto requests = group_.effects<effect::Plan>(1);
    ASSERT_FALSE(requests.empty());
    group_.handle(1, event::PlanReady{requests.back().id, graph_});
  }

  std::size_t orders(std::uint32_t node) const {
    return group_.effects<effect::Execute>(node).size();
  }

  /// The executor of a node has done one of its orders, counted from 0.
  void finish(std::uint32_t node, std::size_t order, int rc = 0) {
    event::OperationFinished finished;
    finished.result.rc = rc;
    finished.receipt = ++receipt_;
    finished.result.operation = group_.effects<effect::Execute>(node).at(order).operation;
    group_.handle(node, finished);
  }

  /// The time for which a node has armed such a timer last.
  std::optional<Milliseconds> armed(std::uint32_t node, TimerId::Kind kind) const {
    std::optional<Milliseconds> delay;
    for (const effect::ArmTimer& arm : group_.effects<effect::ArmTimer>(node)) {
      if (arm.timer.kind == kind) delay = arm.delay;
    }
    return delay;
  }

  Group group_{3};
  model::TransitionGraph graph_;
  std::uint64_t receipt_ = 0;
};

}  // namespace systole::crmd
