#include "lib/history/incidents.h"

#include <gmock/gmock.h>

#include "tests/unit/lib/history/timeline.h"

namespace systole::history::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

constexpr Presence kAlone{.active = true};

std::vector<std::string> summaries(const Timeline& timeline) {
  OutageTracker tracker;
  for (const Event& event : timeline.events) tracker.add(event);
  std::vector<std::string> out;
  for (const Incident& incident : group_incidents(timeline.events, tracker.outages())) {
    out.push_back(incident.summary);
  }
  return out;
}

NodeChange lost(const std::string& node, std::vector<HostedResource> resources,
                bool quorate = true) {
  return {NodeChange::Kind::kLost, node,      quorate, Milliseconds(2100),
          std::move(resources),    EventId(7)};
}

Decision recovery() {
  return {.dc = "node1", .recovery = true};
}

TEST(Incidents, TellTheStoryAndThePhases_OfALostNode) {
  Timeline timeline;
  const EventId loss = timeline.add(0, lost("node2", {{"web", kAlone}, {"cache", kAlone}}));
  const EventId plan = timeline.add(10, recovery(), loss);
  timeline.add(170, Fencing{"node2", "reboot", "node1", "node1", "pacemaker-controld.7", true},
               plan);
  timeline.add(300, action("start", "cache", "node3"), plan);
  timeline.add(450, action("start", "web", "node3"), plan);
  EXPECT_THAT(
      summaries(timeline),
      ElementsAre("node2 lost -> fenced by node1 -> cache, web moved to node3; web was down "
                  "2.6 s (detect 2.1, decide 0.01, fence 0.16, start 0.28)"));
}

TEST(Incidents, AreOne_ForACrashLoop) {
  Timeline timeline;
  Action crash = action("monitor", "web", "node1", kAlone);
  crash.failed = true;
  for (const int time : {0, 5'000, 10'000, 15'000, 600'000}) {
    const EventId plan = timeline.add(time + 10, recovery(), timeline.add(time, crash));
    timeline.add(time + 300, action("start", "web", "node1"), plan);
  }
  EXPECT_THAT(summaries(timeline), ElementsAre(::testing::HasSubstr("web failed 4 times in 15"),
                                               ::testing::Not(::testing::HasSubstr("times"))));
}

TEST(Incidents, AreOne_ForNodesLostTogether) {
  Timeline timeline;
  timeline.add(0, lost("node2", {{"web", kAlone}}));
  timeline.add(0, lost("node3", {}));
  EXPECT_THAT(summaries(timeline), ElementsAre("node2 lost, node3 lost; web is still down"));
}

TEST(Incidents, CountNoOutage_WithoutQuorumOrWithOtherInstances) {
  Timeline timeline;
  timeline.add(0, lost("node2", {{"web", kAlone}}, false));
  timeline.add(0, lost("node3", {{"ping", {.active = true, .active_elsewhere = true}}}));
  EXPECT_THAT(summaries(timeline), ElementsAre("node2 unreachable, node3 lost"));
}

TEST(Incidents, CountThePromotedRole) {
  Timeline timeline;
  const EventId loss = timeline.add(0, lost("node2", {{"db", {true, true, true, false}}}));
  timeline.add(400, action("promote", "db", "node1"), timeline.add(10, recovery(), loss));
  EXPECT_THAT(
      summaries(timeline),
      ElementsAre("node2 lost -> db promoted on node1; db had no promoted instance for 2.5 s "
                  "(detect 2.1, decide 0.01, start 0.39)"));
}

TEST(Incidents, IgnoreALateStop_OfAPartitionThatWasNotFenced) {
  Timeline timeline;
  const EventId loss = timeline.add(0, lost("node2", {{"web", kAlone}}));
  timeline.add(200, action("start", "web", "node1"), timeline.add(10, recovery(), loss));
  timeline.add(900, action("stop", "web", "node2", kAlone));
  OutageTracker tracker;
  for (const Event& event : timeline.events) tracker.add(event);
  ASSERT_EQ(tracker.outages().size(), 1U);
  EXPECT_TRUE(tracker.outages().front().end);
}

TEST(Incidents, NameTheChangeThatMovedAResource) {
  Timeline timeline;
  const DiffHunk hunk{
      "/cib/configuration/nodes/node[@id='1']/instance_attributes[@id='i']/nvpair[@id='p']",
      {R"(+ <nvpair id="p" name="standby" value="on"/>)"}};
  const EventId change =
      timeline.add(0, ConfigurationChange{"node1", "ann", "crm", "0.5.0", {hunk}});
  const EventId plan = timeline.add(10, Decision{.dc = "node1"}, change);
  timeline.add(200, action("stop", "web", "node1", kAlone), plan);
  timeline.add(400, action("start", "web", "node2"), plan);
  EXPECT_THAT(summaries(timeline), ElementsAre("ann set standby=on for node 1 -> "
                                               "web moved to node2; web was down 0.30 s"));
}

/// A change of the temporary constraint or of a `part` of it, with the `operation` that follows.
void steer(Timeline& timeline, std::int64_t time, const std::string& client,
           const std::string& sign, const std::string& operation, const std::string& part = "") {
  const DiffHunk hunk{
      "/cib/configuration/constraints/rsc_location[@id='systole-temporary-web']" + part,
      {sign + " <element/>"}};
  const EventId change =
      timeline.add(time, ConfigurationChange{"node1", "ann", client, "0.5.0", {hunk}});
  if (operation.empty()) return;
  timeline.add(time + 200, action(operation, "web", "node1", {.active = operation == "stop"}),
               timeline.add(time + 10, Decision{.dc = "node1"}, change));
}

TEST(Incidents, AreOne_ForEachRestart) {
  Timeline timeline;
  for (const int time : {0, 5'000}) {
    steer(timeline, time, "systole restart", "+", "stop");
    steer(timeline, time + 500, "systole restart", "+", "start", "/rule[@id='r']");
    steer(timeline, time + 900, "systole restart", "-", "");
  }
  const std::string line = "ann ran systole restart -> web restarted on node1; web was down 0.60 s";
  EXPECT_THAT(summaries(timeline), ElementsAre(line, line));
}

TEST(Incidents, AreTwo_IfAnotherCommandRemovesTheBanOfARestart) {
  Timeline timeline;
  steer(timeline, 0, "systole restart", "+", "stop");
  steer(timeline, 500, "systole start", "-", "start");
  EXPECT_THAT(summaries(timeline),
              ElementsAre("ann ran systole restart -> web stopped on node1; web was down 0.60 s",
                          "ann ran systole start -> web started on node1"));
}

TEST(Incidents, LeaveOutWhatChangesNoResource) {
  Timeline timeline;
  const EventId join = timeline.add(0, NodeChange{NodeChange::Kind::kJoined, "node2"});
  timeline.add(90, action("monitor", "web", "node2"),
               timeline.add(10, Decision{.dc = "node1"}, join));
  timeline.add(99, ConfigurationChange{"node1", "ann", "crm", "0.5.0"});
  EXPECT_THAT(summaries(timeline), IsEmpty());
}

}  // namespace
}  // namespace systole::history::testing
