// What the status makes of the node attributes of mirrors and directors.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

#include "lib/base/strings.h"
#include "policy/render/view_json.h"
#include "policy/render/view_names.h"
#include "policy/render/view_text.h"
#include "policy/view/build_view.h"
#include "policy/view/witness.h"
#include "tests/unit/crmd/health/judged.h"
#include "tests/unit/policy/cluster.h"

namespace systole::policy::view {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// The group `service_` runs on a, with a clone of an agent that runs on a and b.
class AgentReports : public testing::Test {
 protected:
  void build(const std::string& type, const std::string& of_a, const std::string& of_b) {
    const std::string agent = "id='agent' class='ocf' provider='systole' type='" + type + "'>";
    const std::string runs =
        "<lrm_resource " + agent + done("agent", "start", 1) + "</lrm_resource>";
    const policy::Cluster cluster{
        .resources = base::cat("<group id='", service_, "'>", primitive("ip"), "</group>",
                               primitive("other"), "<clone id='agents'><primitive ", agent,
                               "<instance_attributes id='p'>", nvpair("resource", "db"),
                               "</instance_attributes></primitive></clone>"),
        .constraints = is_colocated_
                           ? "<rsc_colocation id='c' score='INFINITY' with-rsc='agents' rsc='" +
                                 service_ + "'/>"
                           : "",
        .attributes_a = of_a,
        .history_a = runs + history("ip", done("ip", "start", 2)) +
                     history("other", done("other", "start", 3)),
        .history_b = runs};
    std::string xml = cluster.xml();
    xml.insert(xml.rfind("</instance_attributes>"), of_b);
    view_ = judged(build_view(plan_for(xml).plan));
  }

  void mirror(const std::string& of_a, const std::string& of_b = "",
              const std::string& state_of_b = "current") {
    build("mirror",
          nvpair("systole-mirror-db", "current") + nvpair("systole-copy-db", "1 peer=b " + of_a),
          nvpair("systole-mirror-db", state_of_b) + nvpair("systole-copy-db", "1 peer=a " + of_b));
  }

  Health health(const std::string& id) const {
    return std::ranges::find(view_.resources, id, &Resource::id)->health;
  }
  std::string kinds() const {
    std::vector<std::string> names(view_.problems.size());
    std::ranges::transform(view_.problems, names.begin(),
                           [](const Problem& each) { return render::kind_of(each); });
    return base::join(names, " ");
  }
  std::string text() const { return render::view_text(judged(view_)); }

  const std::string unserved_ = nvpair("systole-unserved-agent", "tcp/192.0.2.1:80");
  std::string service_ = "db";
  bool is_colocated_ = true;
  View view_;
};

TEST_F(AgentReports, AUnitThatRestartsIsDown_OnlyIfItsOwnNodeSaysSo) {
  build("lvs", nvpair("#systole-restarting-1", "gone ip"),
        nvpair("#systole-restarting-1", "other"));
  EXPECT_EQ(health("db"), Health::kDown);
  EXPECT_EQ(health("other"), Health::kHealthy);
  EXPECT_THAT(text(), HasSubstr("ip is still starting on a"));
}

TEST_F(AgentReports, AConflictDegradesTheService_OnlyOnTheNodeThatRunsTheAddress) {
  const std::string conflict =
      nvpair("#systole-address-conflicts-1", "nonsense ip,192.0.2.1,02:00:00:00:00:09");
  build("lvs", conflict, "");
  EXPECT_EQ(kinds(), "address_conflict");
  EXPECT_EQ(health("db"), Health::kDegraded);
  EXPECT_EQ(health("other"), Health::kHealthy);
  EXPECT_THAT(text(), HasSubstr("02:00:00:00:00:09"));
  build("lvs", "", conflict);
  EXPECT_EQ(kinds(), "");
}

TEST_F(AgentReports, AVerifyIsNoProblem) {
  mirror("primary free=40 verifying=3 differing-kib=0 verified=86400");
  EXPECT_EQ(kinds(), "");
  EXPECT_THAT(text(), HasSubstr("primary, 40 % free, 3 % verified"));
  EXPECT_THAT(render::view_json(view_), HasSubstr(R"("verified_at": "1970-01-02T00:00:00Z")"));
  mirror("verified=9000000000000000000");
  EXPECT_THAT(render::view_json(view_), HasSubstr(R"("verified_at": null)"));
}

TEST_F(AgentReports, OnlyTheStateCounts_WithoutAReadableReport) {
  build("mirror-state",
        nvpair("systole-mirror-db", "current") + nvpair("systole-copy-db", "2 stalled"),
        nvpair("systole-mirror-db", "standalone"));
  EXPECT_EQ(kinds(), "mirror_not_current");
  EXPECT_THAT(text(), HasSubstr("drbdadm connect db"));
  EXPECT_THAT(text(), HasSubstr("COPY\n"));
  EXPECT_THAT(render::view_json(view_), HasSubstr(R"("report": null)"));
}

TEST_F(AgentReports, WaitingWritesTakeTheServiceDown_WhateverItsName) {
  for (const char* name : {"db", "shop"}) {
    service_ = name;
    mirror("primary writes-wait");
    EXPECT_EQ(kinds(), "mirror_writes_wait resource_down");
    EXPECT_EQ(view_.health, Health::kDown);
    EXPECT_EQ(health(name), Health::kDown);
    EXPECT_EQ(health("other"), Health::kHealthy);
  }
}

TEST_F(AgentReports, NamesTheCommandThatEndsTheWait) {
  mirror("primary writes-wait wait-limit=95");
  EXPECT_THAT(text(), HasSubstr("up to 95 s"));
  EXPECT_THAT(text(), HasSubstr("systole fence node b"));
  view_.nodes.at(1).state = NodeState::kUnclean;
  EXPECT_THAT(text(), HasSubstr("only then run systole cluster unblock --confirm b"));
  view_.cluster.quorate = false;
  EXPECT_THAT(crmd::health::waiting_messages(view_, "db").at(0),
              HasSubstr("cluster unblock --confirm"));
}

TEST_F(AgentReports, ShowsAFailedFencingWithAWitness_OnlyWhileTheNodeIsLost) {
  mirror("primary");
  const model::WitnessReport report{.id = "1", .hears_peer = true};
  add_witness({.urls = {"https://w"}, .reports = {{"a", report}, {"b", report}}}, view_);
  const FailedFencing failure{"b", "reboot", "the witness does not answer", {}};
  add_failed_fencings({failure}, view_);
  view_ = judged(view_);
  EXPECT_EQ(kinds(), "");
  view_.nodes.at(1).state = NodeState::kUnclean;
  add_failed_fencings({failure}, view_);
  view_ = judged(view_);
  EXPECT_THAT(text(), HasSubstr("does not answer (remove the cause, or power b off and only then "
                                "run systole cluster unblock --confirm on a)"));
}

TEST_F(AgentReports, AdvisesFencingAStalledPrimary_OnlyIfTheOtherCopyWorks) {
  mirror("primary stalled");
  EXPECT_EQ(health("db"), Health::kDown);
  EXPECT_THAT(text(), HasSubstr("systole fence node a"));
  mirror("primary stalled", "stalled");
  EXPECT_THAT(text(), Not(HasSubstr("systole fence")));
  mirror("primary stalled", "", "syncing 5");
  EXPECT_THAT(text(), Not(HasSubstr("systole fence")));
  mirror("primary", "stalled");
  EXPECT_EQ(view_.health, Health::kDegraded);
}

TEST_F(AgentReports, ProblemsOfTheFileSystemDegradeTheCluster) {
  mirror("primary free=3 low-space fs-errors");
  EXPECT_EQ(kinds(), "mirror_low_space mirror_file_system_errors");
  EXPECT_EQ(view_.health, Health::kDegraded);
  EXPECT_THAT(text(), HasSubstr("systole mirror grow db"));
  EXPECT_THAT(text(), HasSubstr("systole restart db"));
}

TEST_F(AgentReports, ListsAProblemOfBothCopiesOnce_AndNeverDiscardsThePrimary) {
  mirror("differing-kib=4", "primary differing-kib=4");
  EXPECT_EQ(kinds(), "mirror_copies_differ");
  EXPECT_THAT(text(), HasSubstr("systole mirror discard db a)"));
  mirror("split-brain", "split-brain", "standalone");
  EXPECT_EQ(kinds(), "mirror_split_brain mirror_not_current");
  EXPECT_THAT(text(), HasSubstr("systole mirror discard db NODE"));
  EXPECT_THAT(text(), Not(HasSubstr("drbdadm")));
}

TEST_F(AgentReports, SaysWhatIsWrongWithADisk) {
  mirror("primary", "disk=/dev/x disk-fault=missing", "diskless");
  EXPECT_THAT(text(), HasSubstr("has lost its disk /dev/x"));
  mirror("primary", "disk=/dev/x disk-fault=uncertain found=/dev/y", "diskless");
  EXPECT_THAT(text(), HasSubstr("systole mirror replace db b /dev/y"));
  for (const char* fault : {"disk-fault=sectors", "disk-fault=foreign"}) {
    mirror("primary", fault);
    EXPECT_EQ(kinds(), "mirror_disk_unfit");
    EXPECT_EQ(view_.health, Health::kDegraded);
  }
}

TEST_F(AgentReports, OffersToStartOnlyAnIntactCopy) {
  mirror("", "needs-consent", "disconnected");
  EXPECT_THAT(text(), HasSubstr("systole cluster unblock on b"));
  mirror("", "needs-consent", "outdated");
  EXPECT_THAT(text(), HasSubstr("systole cluster unblock --force on b"));
  mirror("", "half-copied", "outdated");
  EXPECT_THAT(text(), HasSubstr("only the copy on a can complete it"));
  EXPECT_THAT(text(), Not(HasSubstr("unblock")));
}

TEST_F(AgentReports, ABalancerIsDown_OnlyIfItsActiveDirectorHasNoServer) {
  build("lvs", unserved_, "");
  EXPECT_EQ(kinds(), "no_real_server resource_down");
  EXPECT_EQ(health("db"), Health::kDown);
  EXPECT_THAT(text(), HasSubstr("no working real server for tcp/192.0.2.1:80"));
  build("lvs", "", unserved_);
  EXPECT_EQ(kinds(), "no_real_server");
  EXPECT_EQ(view_.health, Health::kDegraded);
}

TEST_F(AgentReports, DirectorsWithoutAnAddressAreDown_OnlyIfNoneHasAServer) {
  is_colocated_ = false;
  build("lvs", unserved_, "");
  EXPECT_EQ(view_.health, Health::kDegraded);
  build("lvs", unserved_, unserved_);
  EXPECT_EQ(health("agents"), Health::kDown);
  EXPECT_EQ(health("db"), Health::kHealthy);
}

View view_of_drbd(const std::string& clone, const std::string& agent) {
  const std::string attributes = "id='db-drbd' class='ocf' " + agent + ">";
  const std::string runs =
      "<lrm_resource " + attributes + done("db-drbd", "start", 1) + "</lrm_resource>";
  const policy::Cluster cluster{.resources = base::cat("<clone id='", clone, "'><primitive ",
                                                       attributes, "</primitive></clone>"),
                                .history_a = runs,
                                .history_b = runs};
  return judged(build_view(plan_for(cluster.xml()).plan));
}

TEST(UnconvertedMirror, IsOneProblem_AndKeepsRunning) {
  const View view = view_of_drbd("db-mirror", "provider='linbit' type='drbd'");
  EXPECT_EQ(view.health, Health::kDegraded);
  EXPECT_TRUE(view.planned_actions.empty());
  ASSERT_EQ(view.problems.size(), 1U);
  EXPECT_EQ(view.problems[0].id, "mirror-can-lose-writes");
  EXPECT_THAT(view.problems[0].message, HasSubstr("run systole mirror convert db)"));
}

TEST(UnconvertedMirror, IsNeitherAConvertedOneNorTheUsersOwnDrbd) {
  EXPECT_TRUE(view_of_drbd("db-mirror", "provider='systole' type='mirror'").problems.empty());
  EXPECT_TRUE(view_of_drbd("ms-db", "provider='linbit' type='drbd'").problems.empty());
}

}  // namespace
}  // namespace systole::policy::view
