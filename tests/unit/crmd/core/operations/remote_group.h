#pragma once

#include <gtest/gtest.h>

#include "tests/unit/crmd/core/group.h"

namespace systole::crmd::remote_test {

using event::LeaveReason;
using model::GraphAction;

inline constexpr const char* kFar = "far";

inline GraphAction action(const std::string& task, const model::GraphResource& resource) {
  GraphAction out;
  out.kind = model::GraphActionKind::kResource;
  out.operation = keep(task);
  out.key = keep(base::cat(resource.id, "_", task, "_0"));
  out.resource = std::make_shared<model::GraphResource>(resource);
  out.attributes = model::make_attributes({});
  return out;
}

/// An operation of the connection, on the cluster node that holds it.
inline GraphAction on_connection(const std::string& task, std::uint32_t node) {
  GraphAction out = action(task, {kFar, "", "ocf", "pacemaker", "remote"});
  out.node = keep(base::cat("node", node));
  out.node_uuid = keep(std::to_string(node));
  return out;
}

/// An operation of a service on the remote node.
inline GraphAction on_far(const std::string& task, std::uint32_t router) {
  GraphAction out = action(task, {"d1", "", "ocf", "pacemaker", "Dummy"});
  out.node = kFar;
  out.node_uuid = kFar;
  out.router_node = keep(base::cat("node", router));
  return out;
}

inline GraphAction fence_far() {
  GraphAction out;
  out.kind = model::GraphActionKind::kFence;
  out.operation = "stonith";
  out.node = kFar;
  out.node_uuid = kFar;
  out.attributes = model::make_attributes({{"CRM_meta_stonith_action", "reboot"}});
  return out;
}

/// A group in which one node holds the connection to the remote node "far".
class RemoteNodes : public testing::Test {
 protected:
  RemoteNodes() {
    group_.form({1, 2, 3});
    coordinator_ =
        group_[1].coordinator().transform([](auto id) { return id.value(); }).value_or(0);
    holder_ = coordinator_ == 2 ? 3 : 2;
    other_ = 6 - coordinator_ - holder_;
    plan({});
    connect(holder_, "start");
  }

  /// The plan alone knows of guests; other remote nodes have a connection that is configured.
  void configure_connection() {
    plan({});
    CibRequest request;
    request.operation = "cib_create";
    request.section = "resources";
    request.input = R"(<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>)";
    group_.ask(coordinator_, request);
    plan({});
  }

  void plan(const std::vector<GraphAction>& actions) {
    std::vector<model::Synapse> synapses;
    synapses.reserve(actions.size());
    for (const GraphAction& each : actions) synapses.push_back({0, each, {}});
    plan_in_order(std::move(synapses));
  }

  /// Actions wait for others, which are known by their places in the list.
  void plan_in_order(std::vector<model::Synapse> synapses) {
    for (std::uint32_t place = 0; place < synapses.size(); ++place) {
      synapses[place].action.id = place;
    }
    if (group_.effects<effect::Plan>(coordinator_).empty()) {
      group_.ask(coordinator_, Group::option("reason-to-plan", std::to_string(++reasons_)));
    }
    const auto requests = group_.effects<effect::Plan>(coordinator_);
    ASSERT_FALSE(requests.empty());
    model::TransitionGraph graph;
    graph.synapses = std::move(synapses);
    if (due_in_) graph.recheck_by = requests.back().now + due_in_->count();
    group_.clear();
    group_.handle(coordinator_, event::PlanReady{requests.back().id, std::move(graph)});
  }

  void finish(std::uint32_t node, int rc) {
    const auto orders = group_.effects<effect::Execute>(node);
    ASSERT_FALSE(orders.empty());
    event::OperationFinished finished;
    finished.result.operation = orders.back().operation;
    finished.result.call_id = ++calls_;
    finished.result.rc = rc;
    group_.handle(node, finished);
  }

  /// The shell tells of the executor before the operation that connected to it has ended.
  void connect(std::uint32_t node, const std::string& task,
               std::vector<std::string> known_there = {}) {
    plan({on_connection(task, node)});
    event::ExecutorConnected connected;
    connected.remote = kFar;
    connected.resources = std::move(known_there);
    group_.handle(node, connected);
    const auto early = group_.effects<effect::Plan>(coordinator_);
    finish(node, 0);
    // A plan that was requested during the operation would hold whatever uses the connection.
    if (early.empty()) return;
    group_.handle(coordinator_, event::PlanReady{early.back().id, model::TransitionGraph{}});
  }

  /// Configures the remote node "new" and plans its fencing. Returns the answer of the fencer.
  event::FenceFinished begin_to_fence_a_new_node() {
    CibRequest request;
    request.operation = "cib_create";
    request.section = "resources";
    request.input = R"(<primitive id="new" class="ocf" provider="pacemaker" type="remote"/>)";
    group_.ask(coordinator_, request);
    plan({});
    GraphAction fencing = fence_far();
    fencing.node = fencing.node_uuid = "new";
    plan({fencing});
    const auto fences = group_.effects<effect::Fence>(coordinator_);
    EXPECT_EQ(fences.size(), 1U);
    return {fences.at(0).token, true, ""};
  }

  /// Cuts the holder off, changes the `node_state` of "far" in the majority, and merges the two.
  void merge_after_far_was_shown_as(const std::string& attributes) {
    group_.view({holder_}, {},
                {{NodeNumber(coordinator_), LeaveReason::kNodeDown},
                 {NodeNumber(other_), LeaveReason::kNodeDown}},
                false);
    group_.view({coordinator_, other_}, {}, {{NodeNumber(holder_), LeaveReason::kNodeDown}}, true);
    CibRequest request;
    request.operation = "cib_modify";
    request.section = "status";
    request.input = base::cat(R"(<node_state id="far" )", attributes, "/>");
    group_.ask(coordinator_, request);
    group_.view({1, 2, 3}, {holder_}, {}, true);
    EXPECT_TRUE(group_.same_everywhere());
  }

  xml::Element far() {
    return group_[coordinator_].document().root().first_child("status").first_child("node_state",
                                                                                    kFar);
  }

  /// The newest that is on record of the service there.
  std::string service() {
    const xml::Element entry = find(far(), "lrm_rsc_op", "d1_last_0");
    if (!entry) return "nothing";
    return base::cat(entry.attribute_or("operation", "-"), " ", entry.attribute_or("rc-code", "-"));
  }

  std::string connection_on(std::uint32_t node) {
    const xml::Element entry =
        find(group_.node_state(coordinator_, node), "lrm_rsc_op", base::cat(kFar, "_last_0"));
    return std::string(entry ? entry.attribute_or("operation", "-") : "nothing");
  }

  Group group_{3};
  std::uint32_t coordinator_ = 0;
  std::uint32_t holder_ = 0;
  std::uint32_t other_ = 0;
  int calls_ = 0;
  std::optional<std::chrono::seconds> due_in_;  ///< when time alone changes the next plans
  int reasons_ = 0;
};

}  // namespace systole::crmd::remote_test
