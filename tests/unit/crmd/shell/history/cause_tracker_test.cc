#include "crmd/shell/history/cause_tracker.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using history::Decision;
using history::DecisionStep;
using history::Event;
using history::EventId;

/// The tracker of a DC. Ten milliseconds pass between any two calls.
class Causes : public ::testing::Test {
 protected:
  Event observe(history::Details details, EventId cause = {}) {
    Event event = next(std::move(details), cause);
    tracker_.observe(event, true, now_);
    return event;
  }
  Event result(const std::string& operation, const std::string& resource, EventId cause) {
    return observe(history::Action{.node = "node1",
                                   .resource = resource,
                                   .operation = operation,
                                   .failed = cause == EventId()},
                   cause);
  }
  std::vector<Event> decide(std::vector<DecisionStep> steps,
                            const std::vector<std::string>& waiting = {}) {
    Event event = next(Decision{.dc = "node1", .actions = 1, .steps = std::move(steps)}, {});
    return tracker_.decide(std::move(event), waiting, now_);
  }
  void set_attribute(const std::string& name) {
    tracker_.note_patch(
        base::cat(R"(<diff><change operation="create" path="/cib/status/node_state[@id='1']">)",
                  R"(<nvpair id="a" name=")", name, R"(" value="0"/></change></diff>)"));
  }
  /// An operator's change stops `other`. Returns the decision.
  EventId stop_other() {
    observe(history::ConfigurationChange{"node1", "ann", "crm", "0.2.0"});
    const EventId plan = decide({{"Stop", "other", "node1", "", ""}}).back().id;
    result("stop", "other", plan);
    return plan;
  }

 private:
  Event next(history::Details details, EventId cause) {
    now_ += history::Milliseconds(10);
    return {EventId(static_cast<std::uint64_t>(now_.count())), history::Time(now_), cause,
            std::move(details)};
  }

  CauseTracker tracker_;
  history::Milliseconds now_{1000};
};

TEST_F(Causes, OfAFencing_AreTheFailedStop_IfTheDecisionWasAnotherNodes) {
  const Event stop = result("stop", "web", {});
  EXPECT_EQ(observe(history::Fencing{"node1", "reboot", "node2", "node1", "", true}).cause,
            stop.id);
}

TEST_F(Causes, AreTheAttribute_ThatChangesJustAfterAnUnrelatedResult) {
  stop_other();
  set_attribute("pingd");
  set_attribute("master-db");
  const std::vector<Event> events = decide({{"Move", "web", "node1", "node2", ""}});
  ASSERT_EQ(events.size(), 2U);
  EXPECT_EQ(events[0].as<history::Notice>()->text, "attribute pingd set to 0 on ");
  EXPECT_EQ(events[1].cause, events[0].id);
  EXPECT_TRUE(events[1].as<Decision>()->other_causes.empty());
  EXPECT_TRUE(events[1].as<Decision>()->recovery);
}

TEST_F(Causes, AreTheEarlierDecision_AfterAPromotionScoreOrAWarning) {
  const EventId plan = stop_other();
  set_attribute("master-db");
  set_attribute("#systole-links");
  const std::vector<Event> events = decide({{"Promote", "db:0", "node1", "node1", ""}});
  ASSERT_EQ(events.size(), 1U);
  EXPECT_EQ(events[0].cause, plan);
}

TEST_F(Causes, AreNoFailure_ForAStandbyUntilTheNextBoot) {
  set_attribute("standby");
  EXPECT_FALSE(decide({{"Move", "web", "node1", "node2", ""}}).back().as<Decision>()->recovery);
}

TEST_F(Causes, KeepTwoRecoveriesApart_ThatOnePlanFinishes) {
  result("monitor", "web", {});
  const EventId first = decide({{"Recover", "web", "node1", "", ""}}).back().id;
  result("monitor", "mail", {});
  result("stop", "web", first);
  const EventId second =
      decide({{"Start", "web", "", "node1", ""}, {"Recover", "mail", "node1", "", ""}}).back().id;
  EXPECT_EQ(result("start", "web", second).cause, first);
  EXPECT_EQ(result("start", "mail", second).cause, second);
}

TEST_F(Causes, OfAStepThatHadToWait_AreTheLossOfQuorumDuringTheWait) {
  const EventId plan = stop_other();
  const Event loss = observe(history::QuorumChange{false, {"node1"}});
  decide({{"Stop", "mail", "node1", "", ""}}, {"web"});
  result("notify", "db", plan);
  const Event stop = decide({{"Stop", "web", "node1", "", ""}}).back();
  EXPECT_EQ(stop.cause, loss.id);
  EXPECT_TRUE(stop.as<Decision>()->recovery);
  observe(history::ConfigurationChange{"node1", "ann", "crm", "0.2.0"});
  EXPECT_FALSE(decide({{"Start", "web", "", "node1", ""}}).back().as<Decision>()->recovery);
}

TEST_F(Causes, OfASecondStart_AreNotThoseOfTheFirst) {
  observe(history::ConfigurationChange{"node1", "ann", "crm", "0.2.0"});
  result("start", "web", decide({{"Start", "web", "", "node1", ""}}).back().id);
  observe(history::NodeChange{.node = "node1", .membership = EventId(1)});
  const EventId second = decide({{"Start", "web", "", "node1", ""}}).back().id;
  EXPECT_EQ(result("start", "web", second).cause, second);
}

TEST_F(Causes, OfARepeatedFencing_AreThoseOfTheFirstAttempt) {
  const DecisionStep fence{"Fence (reboot)", "node2", "", "", ""};
  observe(history::NodeChange{history::NodeChange::Kind::kLost, "node2", true});
  const EventId first = decide({fence}).back().id;
  EXPECT_EQ(decide({fence}).back().cause, first);
  observe(history::ConfigurationChange{"node1", "ann", "crm", "0.2.0"});
  decide({fence});
  EXPECT_EQ(observe(history::Fencing{"node2", "reboot", "node1", "node1", "", true}).cause, first);
}

TEST_F(Causes, OfAStopForLackOfQuorum_AreThatLoss_EvenIfTheStopWasBlockedAtFirst) {
  const EventId earlier = stop_other();
  observe(history::QuorumChange{false, {"node1"}});
  const EventId recovery = decide({{"Stop", "web", "node1", "", "no quorum", true}}).back().id;
  result("notify", "db", earlier);
  const EventId later = decide({{"Stop", "web", "node1", "", "no quorum"}}).back().id;
  EXPECT_EQ(result("stop", "web", later).cause, recovery);
}

}  // namespace
}  // namespace systole::crmd
