// Simulates a cluster that is too large for one machine's lab, with the real controllers' cores and
// the real planner, and counts what the controllers multicast for each failure.
//
// usage: cluster_traffic NODES RESOURCES

#include <cstdio>
#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

#include "lib/base/check.h"
#include "lib/cib_model/snapshot_reader.h"
#include "policy/plan.h"
#include "tests/unit/crmd/core/group.h"

namespace systole::crmd {
namespace {

using base::cat;

/// Probes are off: their records, one for each resource on each node, would not fit into memory
/// once for each of the simulated nodes.
std::string configuration(std::uint32_t nodes, int resources) {
  std::string text =
      "<configuration><crm_config><cluster_property_set id='o'><nvpair id='o-probes' "
      "name='enable-startup-probes' value='false'/></cluster_property_set></crm_config><nodes>";
  for (std::uint32_t i = 1; i <= nodes; ++i)
    text += cat("<node id='", i, "' uname='node", i, "'/>");
  text += "</nodes><resources><primitive id='fencing' class='stonith' type='fence_test'/>";
  for (int i = 0; i < resources; ++i) {
    text += cat("<primitive id='r", i, "' class='ocf' provider='test' type='Service'><operations>",
                "<op id='r", i, "-m' name='monitor' interval='60s'/></operations></primitive>");
  }
  return text +
         "</resources><constraints/><rsc_defaults><meta_attributes id='d'><nvpair id='d-s' "
         "name='resource-stickiness' value='1'/></meta_attributes></rsc_defaults></configuration>";
}

/// Agents and fence devices succeed at once.
class SimulatedCluster {
 public:
  explicit SimulatedCluster(std::uint32_t nodes) : group_(nodes), members_(nodes) {
    std::iota(members_.begin(), members_.end(), 1U);
    for (const std::uint32_t node : members_) group_.capacities[node] = {.processors = 8};
    group_.form(members_);
  }

  void configure(std::string text) {
    CibRequest request;
    request.operation = "cib_replace";
    request.section = "configuration";
    request.input = std::move(text);
    group_.ask(1, std::move(request));
  }

  void change_property() { group_.ask(1, Group::option("unused", "1")); }

  void fail_service() {
    event::OperationFinished failure;
    failure.receipt = ++calls_;
    failure.result.operation = monitor_.second;
    failure.result.call_id = static_cast<int>(calls_);
    failure.result.rc = 1;
    group_.handle(monitor_.first, failure);
  }

  void lose_last_node() {
    const std::uint32_t node = members_.back();
    members_.pop_back();
    group_.stop(node);
    group_.view(members_, {}, {{NodeNumber(node), event::LeaveReason::kNodeDown}}, true);
  }

  /// Runs until nothing is left to do, and prints what was sent since the last call.
  void settle(const char* what) {
    Traffic traffic;
    do {
      group_.pass(std::chrono::milliseconds(200));
      group_.handle(1, event::TimerFired{{TimerId::Kind::kPlan, 0}});
    } while (answer_effects(traffic));
    std::printf("%-22s %7zu operations %7zu messages %10zu bytes\n", what, traffic.operations,
                traffic.messages, traffic.bytes);
    CHECK(group_.same_everywhere());
  }

  std::size_t cib_bytes() { return group_.cib(1).size(); }

 private:
  struct Traffic {
    std::size_t operations = 0;
    std::size_t messages = 0;
    std::size_t bytes = 0;
  };

  Event perform(std::uint32_t node, const Operation& operation) {
    if (operation.task == "monitor") monitor_ = {node, operation};
    event::OperationFinished done;
    done.receipt = ++calls_;
    done.result.operation = operation;
    done.result.call_id = static_cast<int>(calls_);
    return done;
  }

  bool answer_effects(Traffic& traffic) {
    std::vector<std::pair<std::uint32_t, Event>> answers;
    for (const std::uint32_t node : members_) {
      for (const effect::Multicast& message : group_.effects<effect::Multicast>(node)) {
        ++traffic.messages;
        traffic.bytes += message.bytes.size();
      }
      for (const effect::Plan& request : group_.effects<effect::Plan>(node)) {
        const auto snapshot =
            cib_model::read_snapshot(group_[node].document().root(), {.now = request.now});
        const event::PlanReady ready{request.id, policy::plan(*snapshot).graph};
        answers.emplace_back(node, ready);
      }
      for (const effect::Fence& request : group_.effects<effect::Fence>(node)) {
        event::FenceFinished fenced;
        fenced.token = request.token;
        fenced.succeeded = true;
        answers.emplace_back(node, fenced);
      }
      for (const effect::Execute& request : group_.effects<effect::Execute>(node)) {
        ++traffic.operations;
        answers.emplace_back(node, perform(node, request.operation));
      }
    }
    group_.clear();
    for (const auto& [node, answer] : answers) group_.handle(node, answer);
    return !answers.empty();
  }

  Group group_;
  std::vector<std::uint32_t> members_;
  std::pair<std::uint32_t, Operation> monitor_;  ///< the last one that was started, with its node
  std::uint64_t calls_ = 0;
};

}  // namespace
}  // namespace systole::crmd

int main(int argc, char** argv) {
  using systole::base::parse_integer;
  const auto nodes = argc == 3 ? parse_integer<std::uint32_t>(argv[1]) : std::nullopt;
  const auto resources = argc == 3 ? parse_integer<int>(argv[2]) : std::nullopt;
  if (!nodes || !resources || *nodes < 3 || *resources < 1) {
    std::fputs("usage: cluster_traffic NODES RESOURCES, with at least 3 nodes\n", stderr);
    return 2;
  }
  systole::crmd::SimulatedCluster cluster(*nodes);
  cluster.settle("form the cluster");
  cluster.configure(systole::crmd::configuration(*nodes, *resources));
  cluster.settle("load and start all");
  cluster.change_property();
  cluster.settle("change a property");
  cluster.fail_service();
  cluster.settle("recover one resource");
  cluster.lose_last_node();
  cluster.settle("lose a node");
  std::printf("The CIB has %zu bytes.\n", cluster.cib_bytes());
  return 0;
}
