#include "agents/native/mirror/watcher/cluster_reader.h"

#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::mirror {
namespace {

struct CibParts {
  std::string_view peer{};
  std::string_view resources{};
  std::string_view property = R"(name="two-node-fencing-delay" value="15s")";
};

ClusterFacts facts_of(const CibParts& parts) {
  const auto ipmi = [](std::string_view node) {
    return base::cat(R"(<primitive class="stonith" type="fence_ipmilan" id="f)", node,
                     R"("><instance_attributes><nvpair name="pcmk_host_list" value=")", node,
                     R"("/></instance_attributes></primitive>)");
  };
  const auto cib = xml::Document::parse(base::cat(
      R"(<cib have-quorum="1"><configuration><crm_config><cluster_property_set><nvpair )",
      parts.property,
      R"(/></cluster_property_set></crm_config>
      <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
      <resources><clone id="db-mirror"><primitive id="db-drbd"/></clone>)",
      ipmi("a"), ipmi("b"), parts.resources, "</resources><constraints/></configuration><status>",
      parts.peer, "</status></cib>"));
  return read_cluster(cib->root(), "db", {"db-drbd", "a", "b"},
                      read_fencing(cib->root(), "a", "b"));
}

TEST(MirrorFacts, CountOnlyAFencedPeerAsOff) {
  const auto state = [](std::string_view rest) {
    return facts_of({base::cat(R"(<node_state uname="b" in_ccm="false" crmd="offline" )", rest)})
        .peer_node;
  };
  EXPECT_EQ(facts_of({}).peer_node, PeerNode::kAbsent);
  EXPECT_EQ(state(R"(join="member" expected="member"/>)"), PeerNode::kAbsent);
  EXPECT_EQ(state(R"(join="down" expected="down"><lrm/></node_state>)"), PeerNode::kAbsent);
  EXPECT_EQ(state(R"(join="down" expected="down"/>)"), PeerNode::kOff);
}

TEST(MirrorFacts, GiveEachDeviceItsTimeout) {
  EXPECT_EQ(facts_of({}).fencing_time, Seconds(98));
  EXPECT_EQ(facts_of({}).fencing, Fencing::kStopsNode);
  const ClusterFacts more =
      facts_of({.resources = R"(<primitive id="s" class="stonith" type="fence_scsi"/>)"});
  // With a second device, the first turn begins after 16 s instead of 7.5 s.
  EXPECT_EQ(more.fencing_time, Seconds(166));
  EXPECT_EQ(more.fencing, Fencing::kLeavesNodeRunning);
  EXPECT_EQ(facts_of({.property = R"(name="stonith-enabled" value="no")"}).fencing,
            Fencing::kDisabled);
}

TEST(MirrorFacts, KnowTheMaintenanceOfTheClusterAndOfTheService) {
  EXPECT_FALSE(facts_of({}).is_in_maintenance);
  EXPECT_TRUE(facts_of({.property = R"(name="maintenance-mode" value="true")"}).is_in_maintenance);
  EXPECT_TRUE(facts_of({.resources = R"(<group id="db"><meta_attributes>
      <nvpair name="maintenance" value="true"/></meta_attributes></group>)"})
                  .is_in_maintenance);
}

}  // namespace
}  // namespace systole::mirror
