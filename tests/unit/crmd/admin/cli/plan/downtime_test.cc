#include "crmd/admin/change/downtime.h"

#include <gtest/gtest.h>

namespace systole::crmd::change {
namespace {

using history::Milliseconds;

history::Event timed(const char* resource, const char* operation, int length, bool failed = false) {
  return {{},
          {},
          {},
          history::Action{.node = "n1",
                          .resource = resource,
                          .operation = operation,
                          .duration = Milliseconds(length),
                          .failed = failed}};
}

/// The downtimes of "app" and "disk" when the group of the two restarts.
std::vector<std::optional<Downtime>> group_restart(const std::vector<history::Event>& events) {
  model::TransitionGraph graph;
  const auto add = [&](model::Text resource, model::Text operation, model::Text key) {
    model::Synapse synapse;
    synapse.action.id = static_cast<std::uint32_t>(graph.synapses.size() + 1);
    synapse.action.kind = model::GraphActionKind::kResource;
    synapse.action.operation = operation;
    synapse.action.key = key;
    model::GraphResource named;
    named.id = resource;
    synapse.action.resource = std::make_shared<model::GraphResource>(named);
    if (synapse.action.id > 1) synapse.inputs = {synapse.action.id - 1};
    graph.synapses.insert(graph.synapses.begin(), synapse);
  };
  add("app", "stop", "app_stop_0");
  add("disk", "stop", "disk_stop_0");
  add("disk", "start", "disk_start_0");
  add("app", "start", "app_start_0");
  std::vector<prediction::Step> steps(2);
  steps[0].action.resource = "app";
  steps[1].action.resource = "disk";
  steps[0].interrupts = steps[1].interrupts = true;
  return estimate_downtimes(steps, graph, Durations(events));
}

TEST(Durations, AreTheMedianOfSuccessfulRuns) {
  const Durations durations({timed("a", "start", 10), timed("a:1", "start", 900),
                             timed("a", "start", 20), timed("a", "start", 5000, true),
                             timed("a", "start", 5000, true)});
  EXPECT_EQ(durations.of("a:0", "start"), Milliseconds(20));
  EXPECT_EQ(durations.of("a", "stop"), std::nullopt);
}

TEST(Downtime, IncludesTheOperationsThatAResourceWaitsFor) {
  const auto downtimes = group_restart({timed("app", "stop", 1), timed("disk", "stop", 20),
                                        timed("disk", "start", 300), timed("app", "start", 4000)});
  ASSERT_TRUE(downtimes[0] && downtimes[1]);
  EXPECT_EQ(downtimes[0]->length, Milliseconds(4321));
  EXPECT_EQ(downtimes[1]->length, Milliseconds(320));
  EXPECT_FALSE(downtimes[0]->is_lower_bound);
}

TEST(Downtime, IsALowerBoundOrAbsent_WhenDurationsAreMissing) {
  const auto downtimes = group_restart({timed("app", "stop", 1), timed("app", "start", 4000)});
  ASSERT_TRUE(downtimes[0]);
  EXPECT_EQ(downtimes[0]->length, Milliseconds(4001));
  EXPECT_TRUE(downtimes[0]->is_lower_bound);
  EXPECT_FALSE(downtimes[1]);
}

}  // namespace
}  // namespace systole::crmd::change
