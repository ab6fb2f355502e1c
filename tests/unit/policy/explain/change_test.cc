#include "policy/explain/change.h"

#include <gtest/gtest.h>

#include "policy/explain/trial.h"
#include "tests/unit/policy/explain/explained.h"

namespace systole::policy::explain {
namespace {

std::optional<Advice> advise(const Explained& explained, const NodeVerdict& verdict) {
  const auto wording = [](const Plan& /*plan*/, const Remedy& remedy) {
    return remedy.kind == Remedy::Kind::kRaiseScore
               ? "+" + base::to_string(remedy.amount)
               : "remove " + std::string(remedy.contribution.entry.why.detail);
  };
  return Adviser(explained.plan, wording).advise(explained.explanation, verdict);
}

std::string steps_of(const std::optional<Advice>& advice) {
  std::string text;
  if (!advice || advice->check != Advice::Check::kConfirmed) return "not confirmed";
  for (const Advice::Step& step : advice->steps) text += step.resource + ": " + step.text + ";";
  return text;
}

TEST(Change, AsksForOnePointMoreThanTheMargin) {
  Cluster cluster;
  cluster.resources = primitive("web");
  cluster.constraints =
      "<rsc_location id='l' rsc='web' node='b' score='100'/>"
      "<rsc_location id='m' rsc='web' node='a' score='40'/>";
  const Explained web(cluster, "web");
  EXPECT_EQ(web.on("a").change.missing, base::Score(61));
  const auto trial = advise(web, web.on("a"));
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
}

TEST(Change, OfABannedNode_NamesTheOneFact) {
  Cluster cluster;
  cluster.resources = primitive("web");
  cluster.constraints =
      "<rsc_location id='like' rsc='web' node='b' score='50'/>"
      "<rsc_location id='ban' rsc='web' node='b' score='-INFINITY'/>";
  const Explained web(cluster, "web");
  const NodeVerdict& b = web.on("b");
  ASSERT_EQ(b.change.bans.size(), 1u);
  EXPECT_EQ(b.contributions[b.change.bans.front()].entry.why.detail, "ban");
  EXPECT_EQ(b.change.missing, base::Score(0));
  const auto trial = advise(web, b);
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
}

TEST(Change, AgainstInfinity_TakesTheInfinityAway) {
  Cluster cluster;
  cluster.resources = primitive("web");
  cluster.constraints = "<rsc_location id='cli-prefer-web' rsc='web' node='b' score='INFINITY'/>";
  const Explained web(cluster, "web");
  ASSERT_EQ(web.on("a").change.rivals.size(), 1u);
  const auto trial = advise(web, web.on("a"));
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
}

TEST(Change, OfAStoppedResource_CountsTheNodesThatItFrees) {
  // Without its target-role both nodes are possible, and b is not the first of them.
  Cluster cluster;
  cluster.resources = primitive("web", meta("target-role", "Stopped"));
  const Explained web(cluster, "web");
  EXPECT_EQ(web.on("b").change.missing, base::Score(1));
  const auto trial = advise(web, web.on("b"));
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
}

TEST(Change, OfAFailedNode_IsACleanup) {
  Cluster cluster;
  cluster.resources = primitive("web", meta("migration-threshold", "1"));
  cluster.attributes_a = nvpair("fail-count-web#monitor_10000", "1");
  cluster.constraints = "<rsc_location id='l' rsc='web' node='a' score='10'/>";
  const Explained web(cluster, "web");
  EXPECT_EQ(web.on("a").change.bans.size(), 1u);
  const auto trial = advise(web, web.on("a"));
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
}

TEST(Change, OfANodeInStandby_NeedsTheNode) {
  Cluster cluster;
  cluster.resources = primitive("web");
  cluster.attributes_a = nvpair("standby", "on");
  cluster.constraints = "<rsc_location id='l' rsc='web' node='a' score='10'/>";
  const Explained web(cluster, "web");
  EXPECT_TRUE(web.on("a").change.node_must_be_ready);
  const auto trial = advise(web, web.on("a"));
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
}

TEST(Trial, TellsWhatElseWouldMove) {
  Cluster cluster;
  cluster.resources = primitive("db") + primitive("web");
  cluster.constraints =
      "<rsc_colocation id='c' rsc='web' with-rsc='db' score='INFINITY'/>"
      "<rsc_location id='l' rsc='db' node='a' score='20'/>";
  const Explained db(cluster, "db");
  const auto trial = advise(db, db.on("b"));
  ASSERT_TRUE(trial);
  EXPECT_EQ(trial->check, Advice::Check::kConfirmed);
  ASSERT_EQ(trial->others.size(), 1u);
  EXPECT_EQ(trial->others.front().resource, "web");
  EXPECT_EQ(trial->others.front().from, "a");
  EXPECT_EQ(trial->others.front().to, "b");
}

TEST(Trial, IsNotMadeOfWhatOnlyTheClusterCanShow) {
  Cluster cluster;
  cluster.resources = primitive("web");
  cluster.attributes_a = nvpair("shutdown", "1700000000");
  const Explained web(cluster, "web");
  const auto advice = advise(web, web.on("a"));
  ASSERT_TRUE(advice);
  EXPECT_EQ(advice->check, Advice::Check::kUnchecked);
  EXPECT_EQ(advice->steps.size(), 1u);
}

TEST(Advice, ForAGroupMember_ChangesTheFirstMember) {
  Cluster cluster;
  cluster.resources =
      "<group id='g'>" + primitive("ip") + primitive("fs") + primitive("web") + "</group>";
  cluster.constraints = "<rsc_location id='l' rsc='g' node='a' score='20'/>";
  const Explained web(cluster, "web");
  const auto advice = advise(web, web.on("b"));
  EXPECT_EQ(steps_of(advice), "ip: +21;");
  EXPECT_EQ(advice->leader, "ip");
}

TEST(Advice, ForADependent_FollowsTheChainAndKeepsItsOwnBan) {
  Cluster cluster;
  cluster.resources = primitive("db") + primitive("web");
  cluster.constraints =
      "<rsc_colocation id='c' rsc='web' with-rsc='db' score='INFINITY'/>"
      "<rsc_location id='l' rsc='db' node='a' score='20'/>"
      "<rsc_location id='ban' rsc='web' node='b' score='-INFINITY'/>";
  const Explained web(cluster, "web");
  EXPECT_EQ(steps_of(advise(web, web.on("b"))), "web: remove ban;db: +21;");
}

TEST(Advice, ForAnInstance_IsAboutItsClone) {
  Cluster cluster;
  cluster.resources = "<clone id='c'>" + primitive("web") + "</clone>";
  cluster.constraints = "<rsc_location id='ban' rsc='c' node='b' score='-INFINITY'/>";
  const Explained second(cluster, "web:1");
  EXPECT_EQ(steps_of(advise(second, second.on("b"))), "c: remove ban;");
  EXPECT_FALSE(advise(second, second.on("a"))) << "another instance is there";
}

}  // namespace
}  // namespace systole::policy::explain
