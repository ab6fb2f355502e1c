#include "fencing/core/fence_test/tester.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"

namespace systole::fencing::fence_test {
namespace {

using base::cat;
using namespace std::chrono_literals;

/// The node n1 of three. The test plays its agents and the other two nodes.
class FenceTester : public testing::Test {
 protected:
  FenceTester() {
    state_.self = {.number = NodeNumber(1), .name = "n1"};
    state_.configuration.node_ids = {{"n1", 1}, {"n2", 2}, {"n3", 3}};
    state_.sync.members = {NodeNumber(1), NodeNumber(2), NodeNumber(3)};
    state_.watchdogs.quorum.members = state_.sync.members;
    view({NodeNumber(1)});
  }

  World world() const { return {state_, now_, {}}; }
  void view(const std::set<NodeNumber>& members, const std::set<NodeNumber>& left = {}) {
    apply(tester_.on_view(world(), members, left));
  }
  Device& add(const std::string& id, std::map<std::string, std::string> parameters) {
    Device& device = state_.devices[id].device;
    device.id = id;
    device.agent = "fence_x";
    device.parameters = std::move(parameters);
    return device;
  }
  void ask(std::vector<std::string> targets) {
    apply(tester_.request(world(), {"t", std::move(targets), 20s}).value());
  }

  /// Messages come back in order, as they do from the group.
  void apply(const Effects& first) {
    std::deque<Effect> queue(first.begin(), first.end());
    for (; !queue.empty(); queue.pop_front()) {
      const Effect effect = queue.front();
      if (const auto* send = std::get_if<Send>(&effect)) {
        const Effects more = tester_.on_message(world(), NodeNumber(1), send->message);
        queue.insert(queue.end(), more.begin(), more.end());
      }
      if (const auto* execute = std::get_if<Execute>(&effect)) runs_.push_back(execute->request);
      if (const auto* wait = std::get_if<Wait>(&effect)) wait_ = wait->time;
      if (const auto* finished = std::get_if<Finished>(&effect)) result_ = finished->test;
    }
  }

  /// Ends the only run, which must be of this action, after a second.
  void answer(Action action, int code, const std::string& output = "") {
    ASSERT_EQ(runs_.size(), 1U);
    const ExecRequested run = std::exchange(runs_, {}).front();
    EXPECT_EQ(run.action, action);
    ActionResult result = code == 0 ? success(output) : failure(ExecutionStatus::kError, "broken");
    result.rc = code;
    now_ += 1s;
    apply(tester_.on_reply(world(), {run.token, run.device, result}));
  }

  std::string summary() const {
    std::string out;
    for (const model::FenceTestTarget& target : result_.targets) {
      out += cat(target.name, " ", target.verdict_name());
      for (const model::FencePath& path : target.paths) {
        out += cat(" ", path.result_name(), "/", path.duration.count());
      }
      out += "; ";
    }
    for (const auto& absent : result_.absent)
      out += cat(absent.node, " ", absent.reason_name(), "; ");
    return out;
  }

  /// As summary() ends while the other nodes are of an earlier release.
  static constexpr std::string_view kOthers = "n2 unsupported; n3 unsupported; ";

  State state_;
  SteadyTime now_;
  Tester tester_;
  std::vector<ExecRequested> runs_;
  milliseconds wait_{};
  model::FenceTest result_;
};

TEST_F(FenceTester, AsksOneTargetAtATime_NeverAboutItself) {
  add("d", {{"pcmk_host_list", "n1 n2 n3"}});
  ask({"N2", "n1", "n3", "n2"});
  answer(Action::kStatus, 0);
  answer(Action::kStatus, 2);
  EXPECT_EQ(summary(), cat("n1 unknown; n2 working on/1000; n3 unsafe wrong/1000; ", kOthers));
}

TEST_F(FenceTester, TellsAnUnknownTargetFromABrokenDevice) {
  add("d", {});
  ask({"n2", "n3"});
  answer(Action::kList, 0, "n3,\n");
  answer(Action::kList, 1);
  answer(Action::kStatus, 1);
  answer(Action::kMonitor, 1);
  EXPECT_EQ(summary(), cat("n2 unknown; n3 unknown failed/1000; ", kOthers));
  add("d", {{"pcmk_host_check", "status"}});
  ask({"n2"});
  answer(Action::kStatus, 1);
  answer(Action::kMonitor, 0);
  EXPECT_EQ(summary(), cat("n2 unknown; ", kOthers));
}

TEST_F(FenceTester, OnlyMonitors_AgentWithoutPowerStatus) {
  add("d", {{"pcmk_host_list", "n2"}}).agent = "external/ipmi";
  ask({"n2"});
  answer(Action::kMonitor, 0);
  EXPECT_EQ(summary(), cat("n2 working reachable/1000; ", kOthers));
}

TEST_F(FenceTester, RunsNoDeviceThatCouldFence_AlsoAfterAChange) {
  for (const char* name :
       {"pcmk_status_action", "pcmk_list_action", "pcmk_monitor_action", "option"}) {
    add("d", {{name, "reboot"}});
    ask({"n2"});
    EXPECT_EQ(summary(), cat("n2 unknown skipped/0; ", kOthers));
  }
  EXPECT_TRUE(runs_.empty());
  add("d", {{"pcmk_host_list", "n2 n3"}});
  ask({"n2", "n3"});
  add("d", {{"pcmk_host_list", "n2 n3"}, {"pcmk_status_action", "off"}});
  answer(Action::kStatus, 0);
  EXPECT_EQ(runs_.at(0).device, "");
}

TEST_F(FenceTester, JudgesTheWatchdogWithoutARun) {
  add("watchdog", {}).agent = kWatchdogAgent;
  state_.self.incarnation.watchdog = 5s;
  state_.configuration.watchdog_timeout.fixed = 10s;
  ask({"n2"});
  EXPECT_EQ(summary(), cat("n2 working ready/0; ", kOthers));
  state_.watchdogs.quorum.two_node = true;
  ask({"n2"});
  EXPECT_EQ(summary(), cat("n2 unknown failed/0; ", kOthers));
  EXPECT_TRUE(runs_.empty());
}

TEST_F(FenceTester, Ends_PeersLeaveOrStaySilent) {
  view(state_.sync.members);
  ask({"n1"});
  apply(tester_.on_message(world(), NodeNumber(2), Report{"t", {}, false, 100s}));
  EXPECT_GT(wait_, 100s);
  state_.watchdogs.quorum.members.erase(NodeNumber(2));
  view({NodeNumber(1), NodeNumber(3)}, {NodeNumber(2)});
  EXPECT_LT(wait_, 100s);
  EXPECT_EQ(summary(), "");
  apply(tester_.on_timeout(world(), "t"));
  EXPECT_EQ(summary(), "n1 unknown; n2 offline; n3 no-answer; ");
}

TEST_F(FenceTester, RefusesBadAndTooManyRequests) {
  EXPECT_FALSE(tester_.request(world(), {"a", {}, 1s}).ok());
  EXPECT_FALSE(tester_.request(world(), {"a", {""}, 1s}).ok());
  EXPECT_FALSE(tester_.request(world(), {"a", {"n2"}, 0s}).ok());
  for (const char* id : {"a", "b", "c", "d"})
    EXPECT_TRUE(tester_.request(world(), {id, {"n2"}, 1s}).ok());
  EXPECT_EQ(tester_.request(world(), {"e", {"n2"}, 1s}).error().code, Errc::kBusy);
}

}  // namespace
}  // namespace systole::fencing::fence_test
