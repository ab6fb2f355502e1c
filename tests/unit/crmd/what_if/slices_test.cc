#include "crmd/what_if/slices.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "crmd/what_if/analysis.h"
#include "crmd/what_if/report_json.h"
#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/xml/document.h"
#include "tests/bench/generated_cluster.h"
#include "tests/policy/properties/cluster_generator.h"
#include "tests/unit/seeds.h"

namespace systole::crmd::what_if {
namespace {

model::Snapshot snapshot_of_cib(const xml::Document& cib) {
  return cib_model::read_snapshot(cib.root(), {.now = properties::kNow, .from_file = true}).value();
}

/// Returns whether the settled cluster can be sliced.
bool expect_same_report_on_slices(const std::string& text) {
  const xml::Document cib = xml::Document::parse(text).value();
  const model::Snapshot snapshot = snapshot_of_cib(cib);
  const facts::FenceRoutes fencing(cib.root(), facts::cluster_nodes(snapshot), {});
  Options options{.kinds = {FailureKind::kResource}};
  prediction::ClusterModel settled(snapshot);
  settled.complete_pending_operations();
  (void)settle(settled, {.explain_steps = false});
  if (!Slicer::create(settled.snapshot())) return false;
  const auto sliced = analyze(snapshot, fencing, std::nullopt, options);
  if (!sliced) return false;
  options.lean = false;
  const auto whole = analyze(snapshot, fencing, std::nullopt, options);
  EXPECT_EQ(report_json(*sliced), report_json(*whole));
  return true;
}

TEST(Slices, GiveTheReportOfTheWholeCluster_OnRandomClusters) {
  const std::uint64_t seeds = tests::seed_count(200, 20000);
  std::uint64_t sliced = 0;
  for (std::uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    properties::Dice dice(seed);
    const auto situation =
        seed % 2 == 0 ? properties::Situation::kCold : properties::Situation::kRandom;
    sliced += expect_same_report_on_slices(generate_cluster(dice, situation).cib) ? 1 : 0;
  }
  EXPECT_GT(sliced, seeds / 20);
}

TEST(Slices, SendAFailedResourceToTheNodeThatTheOthersLoadLeast) {
  using policy::bench::Situation;
  EXPECT_TRUE(
      expect_same_report_on_slices(policy::bench::generate_cluster(5, 25, Situation::kRunning)));
}

TEST(Slices, DoNotLoseTheContainersOfABundleWithoutAPrimitive) {
  const auto cib = xml::Document::parse(R"(
    <cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
      <configuration>
        <crm_config><cluster_property_set id="options">
          <nvpair id="fencing" name="stonith-enabled" value="false"/>
        </cluster_property_set></crm_config>
        <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
        <resources>
          <primitive id="db" class="ocf" provider="test" type="Agent">
            <operations><op id="db-monitor" name="monitor" interval="10s"/></operations>
          </primitive>
          <bundle id="web"><podman image="web" replicas="2"/></bundle>
        </resources>
        <constraints><rsc_order id="db-then-web" first="db" then="web"/></constraints>
      </configuration>
      <status/>
    </cib>)");
  const model::Snapshot snapshot = snapshot_of_cib(*cib);
  const facts::FenceRoutes fencing(cib->root(), facts::cluster_nodes(snapshot), {});
  Options options{.kinds = {FailureKind::kResource}};
  const auto quick = analyze(snapshot, fencing, std::nullopt, options);
  options.lean = false;
  const auto whole = analyze(snapshot, fencing, std::nullopt, options);
  ASSERT_TRUE(quick && whole);
  EXPECT_THAT(report_json(*whole), testing::HasSubstr(R"("effect": "restarts")"));
  EXPECT_EQ(report_json(*quick), report_json(*whole));
}

TEST(Slices, LeaveOutWhatStaysWhereItIs) {
  using policy::bench::Situation;
  const auto cib =
      xml::Document::parse(policy::bench::generate_cluster(4, 30, Situation::kRunning));
  prediction::ClusterModel settled(snapshot_of_cib(*cib));
  (void)settle(settled, {.explain_steps = false});
  const std::optional<Slicer> slicer = Slicer::create(settled.snapshot());
  ASSERT_TRUE(slicer);
  const Slice slice(*slicer, "alone0-0");
  EXPECT_TRUE(slice.has("stack0-2"));
  EXPECT_TRUE(slice.has("fencing"));
  EXPECT_FALSE(slice.has("alone0-1"));
}

}  // namespace
}  // namespace systole::crmd::what_if
