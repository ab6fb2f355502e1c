#include "crmd/shell/problems/announcer.h"

#include <gtest/gtest.h>

#include "crmd/facts/source.h"
#include "lib/base/strings.h"
#include "tests/unit/policy/cluster.h"

namespace systole::crmd::problems {
namespace {

using policy::nvpair;
using Tasks = std::vector<std::string>;

/// The service "web" runs on node a, and b is its standby.
class Announcing : public ::testing::Test {
 protected:
  /// The alerts while the nodes have these attributes for `seconds`.
  Tasks pass(const std::string& of_a, const std::string& of_b, int seconds = 60) {
    cluster_.attributes_a = of_a;
    std::string text = cluster_.xml();
    const std::string set = "<instance_attributes id='t-b'>";
    text.insert(text.find(set) + set.size(), of_b);
    const auto cib = xml::Document::parse(text);
    const auto view = facts::status_view(policy::plan_for(text).plan, cib->root());
    Tasks tasks;
    for (const int step : {0, seconds}) {
      now_ += std::chrono::seconds(step);
      for (const News& news : announcer_.review(view, now_, announced_)) {
        if (!news.task.empty()) tasks.push_back(news.task);
        news_.push_back(news);
      }
    }
    return tasks;
  }

  static std::string copy(const std::string& words, const std::string& state = "current") {
    return nvpair("systole-mirror-web", state) + nvpair("systole-copy-web", "1 " + words);
  }
  static std::string guard(const std::string& words = "") {
    return nvpair("#systole-witness", "1 id=x hears-peer " + words);
  }
  static std::string compared(const std::string& findings = "") {
    return nvpair("#systole-readiness", "readiness,1 service,web,a,complete " + findings);
  }

  policy::Cluster cluster_{.resources = policy::primitive("web"),
                           .history_a = policy::history("web", policy::done("web", "start", 1))};
  const std::string drift_ = compared("finding,file-differs,/etc/x,/etc/x%20differs");
  Announcer announcer_;
  Announcements announced_;
  base::Milliseconds now_{};
  std::vector<News> news_;
};

TEST_F(Announcing, ReportsADeadDiskOnce_UntilTheNewOneHasCaughtUp) {
  EXPECT_EQ(pass(copy(""), copy("", "diskless")), Tasks{"mirror-not-current"});
  announcer_ = {};
  announced_ = parse_announcements(announcements_value(announced_));
  EXPECT_EQ(pass(copy(""), copy("", "diskless")), Tasks());
  EXPECT_EQ(pass(copy(""), ""), Tasks());
  EXPECT_EQ(pass(copy(""), copy("", "syncing 5")), Tasks());
  EXPECT_EQ(pass(copy(""), copy("")), Tasks{"mirror-not-current-ended"});
  EXPECT_FALSE(announcer_.next_review());
}

TEST_F(Announcing, ReportsAnUnconvertedMirror_AlthoughNoCopyReports) {
  const auto use = [&](const std::string& agent) {
    const std::string head = "id='db-drbd' class='ocf' " + agent + ">";
    cluster_.resources = "<clone id='db-mirror'><primitive " + head + "</primitive></clone>";
    cluster_.history_a = cluster_.history_b =
        base::cat("<lrm_resource ", head, policy::done("db-drbd", "start", 1), "</lrm_resource>");
  };
  use("provider='linbit' type='drbd'");
  EXPECT_EQ(pass("", ""), Tasks{"mirror-can-lose-writes"});
  use("provider='systole' type='mirror'");
  EXPECT_EQ(pass("", ""), Tasks{"mirror-can-lose-writes-ended"});
}

TEST_F(Announcing, IgnoresAShortProblemAndAShortRecovery) {
  const std::string stray = nvpair("#systole-stray-units-1", "x.service");
  EXPECT_EQ(pass("", stray, 20), Tasks());
  EXPECT_EQ(pass("", "", 1), Tasks());
  EXPECT_EQ(pass("", stray, 20), Tasks());
  EXPECT_EQ(pass("", stray, 20), Tasks{"stray-unit"});
  EXPECT_EQ(pass("", "", 20), Tasks());
  EXPECT_EQ(pass("", stray), Tasks());
}

TEST_F(Announcing, KeepsTheReleasedNamesOfMirrorAlerts) {
  const std::map<std::string, std::string> names = {
      {"writes-wait", "writes-wait"},       {"stalled", "stalled"},
      {"low-space", "low-space"},           {"fs-errors", "file-system-errors"},
      {"differing-kib=4", "copies-differ"}, {"split-brain", "split-brain"},
      {"needs-consent", "needs-consent"}};
  for (const auto& [flag, name] : names) {
    EXPECT_EQ(pass(copy("free=9 " + flag), copy(""), 0), Tasks{"mirror-" + name});
    EXPECT_EQ(pass(copy("free=8 " + flag), copy("")), Tasks());
    EXPECT_EQ(pass(copy("free=50"), copy(""), 0), Tasks{base::cat("mirror-", name, "-ended")});
  }
}

TEST_F(Announcing, FollowsAProblemOfAMirrorToTheOtherNode) {
  EXPECT_EQ(pass(copy("free=1 low-space split-brain"), copy("")).size(), 2U);
  EXPECT_EQ(pass(copy("split-brain"), copy("split-brain")), Tasks());
  EXPECT_EQ(pass(copy(""), copy("free=1 low-space split-brain")), Tasks());
  EXPECT_EQ(pass(copy(""), copy("free=50")).size(), 2U);
}

TEST_F(Announcing, ReportsTheWitnessOnce_AlthoughBothNodesSeeItsTrouble) {
  cluster_.properties = nvpair("fence-witness", "https://192.0.2.1");
  EXPECT_EQ(pass(guard("trouble=unarmed"), guard()), Tasks());
  EXPECT_EQ(pass(guard("trouble=silent"), guard(), 0), Tasks{"witness-trouble"});
  EXPECT_EQ(pass(guard(), guard("trouble=silent")), Tasks());
  EXPECT_EQ(pass(guard(), "", 5), Tasks());
  EXPECT_EQ(pass(guard(), guard()), Tasks{"witness-trouble-ended"});
  EXPECT_EQ(pass(guard("held"), guard(), 0), Tasks{"node-held"});
  EXPECT_EQ(pass(guard(), guard()), Tasks{"node-held-ended"});
  EXPECT_EQ(pass(guard("expires=1700090000"), guard()), Tasks{"witness-expiring"});
}

TEST_F(Announcing, TellsTheHistoryWhichResourcesCannotServe) {
  pass(copy("writes-wait"), copy(""));
  EXPECT_EQ(news_.at(0).unavailable, Tasks{"web"});
  pass(copy(""), copy(""));
  EXPECT_EQ(news_.at(2).unavailable, Tasks{"web"});
  EXPECT_TRUE(news_.at(2).has_ended);
}

TEST_F(Announcing, GivesNoAllClear_WhileTheStandbyIsUnknown) {
  EXPECT_EQ(pass(compared(), drift_, 5), Tasks{"standby-not-ready"});
  EXPECT_EQ(pass(compared(), ""), Tasks());
  EXPECT_EQ(pass(compared(), drift_), Tasks());
  EXPECT_EQ(pass(compared(), compared()), Tasks{"standby-not-ready-ended"});
  EXPECT_EQ(news_.back().text, "Ended: web is not ready for a failover: /etc/x differs");
}

TEST_F(Announcing, GivesNoAllClear_WhileACommandBansTheStandby) {
  EXPECT_EQ(pass(compared(), drift_), Tasks{"standby-not-ready"});
  cluster_.constraints =
      "<rsc_location id='systole-temporary-web' rsc='web' node='b' score='-INFINITY'/>";
  EXPECT_EQ(pass(compared(), drift_), Tasks());
}

TEST_F(Announcing, SaysThatAFindingWasAccepted) {
  pass(compared(), drift_);
  cluster_.properties = nvpair("check-ignore", "file-differs:/etc");
  EXPECT_EQ(pass(compared(), ""), Tasks{"standby-not-ready-ended"});
  EXPECT_TRUE(news_.back().text.starts_with("Accepted: "));
}

TEST_F(Announcing, IsSilentDuringPlannedWork_AndReportsWhatRemains) {
  EXPECT_EQ(pass(copy("peer=b", "disconnected"), nvpair("standby", "on") + drift_), Tasks());
  cluster_.properties = nvpair("maintenance-mode", "true");
  EXPECT_EQ(pass("", drift_), Tasks());
  cluster_.properties.clear();
  EXPECT_EQ(pass(copy(""), copy("", "syncing 5") + drift_), Tasks{"standby-not-ready"});
}

TEST_F(Announcing, ReportsAnOutageUnderTheRetryPolicy_UntilTheFailuresAreGone) {
  const std::string counted = nvpair("fail-count-web#start_0", "INFINITY") +
                              nvpair("last-failure-web#start_0", "1699999999");
  cluster_ = {.resources = policy::primitive("web", policy::meta("failure-policy", "retry")),
              .history_a = policy::history("web", policy::done("web", "start", 1, 1))};
  EXPECT_EQ(pass(counted, counted), Tasks{"resource-down"});
  cluster_.history_a = policy::history("web", policy::done("web", "start", 2));
  EXPECT_EQ(pass(counted, counted), Tasks());
  EXPECT_EQ(pass("", ""), Tasks{"resource-down-ended"});
}

TEST_F(Announcing, ReportsAGroupThatIsDownOnce_UnlessItIsStartingOrDrained) {
  cluster_ = {.resources =
                  "<group id='g'>" + policy::primitive("x") + policy::primitive("y") + "</group>"};
  EXPECT_EQ(pass("", ""), Tasks());
  EXPECT_EQ(pass(nvpair("standby", "on"), nvpair("standby", "on")), Tasks());
  cluster_.properties = nvpair("symmetric-cluster", "false");
  EXPECT_EQ(pass("", ""), Tasks{"resource-down"});
}

TEST(AnnouncedProblems, KeepTheLaterEntry_InEitherOrder) {
  const Announcements open = parse_announcements("announced,1 open,5,disk-low,,a,,,a,full");
  const Announcements ended = parse_announcements("announced,1 ended,6,disk-low,,a open,x,y ,\n");
  ASSERT_EQ(ended.size(), 1U);
  for (Announcements into : {open, ended}) {
    merge(ended, into);
    merge(open, into);
    EXPECT_EQ(into, ended);
  }
  EXPECT_TRUE(is_of_other_version("announced,10 open,5,x"));
  EXPECT_FALSE(is_of_other_version(announcements_value(open)));
}

TEST(AnnouncedProblems, DropOnlyOldEndedEntries) {
  Announcements all = {{{"open"}, {1}}, {{"old"}, {1, true}}};
  for (int i = 0; i < 200; ++i) all[{base::cat(i)}] = {100'000 + i, true};
  drop_old(all);
  EXPECT_EQ(all.size(), 201U);
  EXPECT_FALSE(all.contains({"old"}));
}

}  // namespace
}  // namespace systole::crmd::problems
