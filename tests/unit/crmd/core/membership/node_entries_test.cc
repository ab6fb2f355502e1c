#include "crmd/core/membership/node_entries.h"

#include <gtest/gtest.h>

#include <set>
#include <string>
#include <utility>

#include "tests/unit/crmd/core/changing_cluster.h"

namespace systole::crmd {
namespace {

std::string entry_in_standby(const std::string& id, const std::string& name) {
  return base::cat("<node id='", id, "' uname='", name, "'><instance_attributes id='nodes-", id,
                   "'><nvpair id='nodes-", id,
                   "-standby' name='standby' value='on'/></instance_attributes></node>");
}

class ForeignEntries : public ChangingCluster {
 protected:
  ForeignEntries() { create(3); }

  void load(const std::string& nodes) {
    change("cib_replace", "nodes", base::cat("<nodes>", nodes, "</nodes>"));
    run();
    EXPECT_EQ(fenced_, Names{});
    EXPECT_EQ(web_.size(), 1U);
  }

  const std::multiset<std::string> correct_{"1=node1", "2=node2", "3=node3"};
};

TEST_F(ForeignEntries, AreReplaced_TheyHaveOtherIds) {
  load("<node id='11' uname='node1'/><node id='12' uname='NODE2'/><node id='13' uname='node3'/>");
  EXPECT_EQ(entries(), correct_);
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ForeignEntries, AreReplaced_TheyHaveSwappedIds) {
  load("<node id='2' uname='node1'/><node id='1' uname='node2'/><node id='3' uname='node3'/>");
  EXPECT_EQ(entries(), correct_);
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ForeignEntries, KeepTheirAttributes) {
  load(entry_in_standby("11", "node1"));
  EXPECT_FALSE(web_.contains(1));
  EXPECT_EQ(entries(), correct_);
}

TEST_F(ForeignEntries, DoNotMakeARemoteNodeOfAMember) {
  load("<node id='node1' uname='node1' type='remote'/>");
  EXPECT_EQ(web_, Ids{1});
}

TEST_F(ForeignEntries, DoNotHideALostNode) {
  load("<node id='11' uname='node1'/>" + entry_in_standby("13", "node3"));
  power_off({3});
  EXPECT_EQ(fenced_, Names{"node3"});
}

/// A backup may name a node that has been removed since.
TEST_F(ForeignEntries, BlockNothingOnceTheirNodeIsFenced) {
  create_in("nodes", "<node id='9' uname='gone'/>");
  ASSERT_EQ(fencings_.size(), 1U);
  const auto [dc, token] = std::exchange(fencings_, {}).front();
  group_.handle(dc, event::FenceFinished{.token = token, .succeeded = true, .reason = {}});
  run();
  create_in("constraints", "<rsc_location id='away' rsc='web' node='node2' score='INFINITY'/>");
  EXPECT_EQ(web_, Ids{2});
  EXPECT_EQ(fenced_, Names{"gone"});
  EXPECT_TRUE(fencings_.empty());
}

TEST_F(ForeignEntries, AreReplaced_TheyAreOnDiskAtBoot) {
  power_off({1, 2, 3});
  relist({{4, "node1"}, {5, "node2"}, {6, "node3"}});
  for (const std::uint32_t node : {1U, 2U, 3U}) group_.disks()[node + 3] = group_.disks()[node];
  boot({4, 5, 6});
  EXPECT_EQ(entries(), (std::multiset<std::string>{"4=node1", "5=node2", "6=node3"}));
  EXPECT_EQ(fenced_, Names{});
  EXPECT_EQ(web_, Ids{4});
}

TEST_F(ForeignEntries, AreReplaced_TheyComeWithAMerge) {
  stop_manager(3);
  event::StoredCib& disk = group_.disks()[3];
  const xml::Document edited = xml::Document::parse(disk.text).value();
  edited.root().set_attribute("admin_epoch", "1");
  xml::Element node = xml::find(edited.root(), "node", "2");
  node.set_attribute("id", "12");
  disk.text = edited.compact();
  disk.edited_offline = true;
  start_managers({3});
  ASSERT_EQ(cib().attribute("admin_epoch"), "1");
  EXPECT_EQ(entries(), correct_);
  EXPECT_EQ(fenced_, Names{});
}

using SwappedEntries = ChangingCluster;

TEST_F(SwappedEntries, AttributesStayWithTheName) {
  create(2);
  power_off({1, 2});
  relist({{1, "node2"}, {2, "node1"}});
  for (auto& [node, disk] : group_.disks()) {
    const xml::Document edited = xml::Document::parse(disk.text).value();
    xml::find(edited.root(), "node", "1").remove();
    xml::Element nodes = edited.root().first_child("configuration").first_child("nodes");
    nodes.append_copy(xml::Document::parse(entry_in_standby("1", "node1"))->root());
    disk.text = edited.compact();
  }
  boot({1, 2});
  EXPECT_TRUE(xml::find(entry("2"), "nvpair", "nodes-2-standby"));
  EXPECT_FALSE(entry("1").first_child());
  EXPECT_EQ(web_, Ids{1});
  EXPECT_EQ(fenced_, Names{});
}

}  // namespace
}  // namespace systole::crmd
