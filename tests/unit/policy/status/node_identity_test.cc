#include "policy/status/node_identity.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lib/base/strings.h"
#include "tests/unit/policy/cluster.h"

namespace systole::policy {
namespace {

using NodeWords = std::vector<std::string>;

constexpr const char* kOnlineState = "in_ccm='true' crmd='online' join='member' expected='member'";
constexpr const char* kLostState = "in_ccm='false' crmd='offline' join='member' expected='member'";
constexpr const char* kStoppedState = "in_ccm='false' crmd='offline' join='down' expected='down'";

std::string state_text(const std::string& id, const std::string& name, const std::string& state,
                       const std::string& resources = "") {
  return base::cat("<node_state id='", id, "' uname='", name, "' ", state, "><lrm id='", id,
                   "'><lrm_resources>", resources, "</lrm_resources></lrm></node_state>");
}

/// "NAME ID STATE" for each node, where a file has these entries, states and resources.
NodeWords read_node_words(const std::string& entries, const std::string& states,
                          const std::string& resources = "") {
  const Planned planned = plan_for(
      base::cat("<cib have-quorum='1' dc-uuid='1'><configuration><crm_config/><nodes>", entries,
                "</nodes><resources><primitive id='f' class='stonith' type='fence_test'/>",
                resources, "</resources><constraints/></configuration><status>", states,
                "</status></cib>"),
      Origin::kFile);
  NodeWords words;
  for (const Node& node : planned.plan.status->nodes) {
    std::string state = node.online ? "online" : "offline";
    if (node.unclean) state = "unclean";
    words.push_back(base::cat(node.name, " ", node.id, " ", state,
                              node.is_remote_kind() ? " remote" : "",
                              node.shutdown ? " shutdown" : ""));
  }
  return words;
}

TEST(NodeIdentity, OneNameIsOneNode_ItHasSeveralEntries) {
  EXPECT_EQ(read_node_words("<node id='9' uname='A'/><node id='8' uname='a'/>"
                            "<node id='a' uname='a' type='remote'/>",
                            state_text("1", "a", kOnlineState)),
            NodeWords{"a 1 online"});
}

TEST(NodeIdentity, StatesGoByName_TheEntriesHaveSwappedIds) {
  EXPECT_EQ(read_node_words("<node id='2' uname='a'/><node id='1' uname='b'/>",
                            state_text("1", "a", kOnlineState) + state_text("2", "b", kLostState)),
            (NodeWords{"a 1 online", "b 2 unclean"}));
}

TEST(NodeIdentity, UnseenNodeIsUnclean_ItsEntryHasTheIdOfAnotherNode) {
  EXPECT_EQ(read_node_words("<node id='1' uname='b'/><node id='9' uname='a'/>",
                            state_text("1", "a", kOnlineState)),
            (NodeWords{"b b unclean", "a 1 online"}));
}

TEST(NodeIdentity, OnlineBeatsLostAndLostBeatsStopped_ANameHasSeveralStates) {
  const std::string entries = "<node id='1' uname='a'/><node id='2' uname='a'/>";
  const std::string lost = state_text("2", "a", kLostState);
  EXPECT_EQ(read_node_words(entries, state_text("1", "a", kOnlineState) + lost),
            NodeWords{"a 1 online"});
  EXPECT_EQ(read_node_words(entries, lost + state_text("1", "a", kStoppedState)),
            NodeWords{"a 2 unclean"});
}

TEST(NodeIdentity, TwoMachinesStayTwoNodes_TheirNamesDifferInCase) {
  EXPECT_EQ(read_node_words("<node id='1' uname='a'/><node id='2' uname='A'/>",
                            state_text("1", "a", kOnlineState) + state_text("2", "A", kLostState)),
            (NodeWords{"a 1 online", "A 2 unclean"}));
}

TEST(NodeIdentity, ClusterNodeStaysOne_AResourceHasItsName) {
  const std::string entry = "<node id='1' uname='a'/>";
  const std::string online = state_text("1", "a", kOnlineState);
  const std::string remote = "id='A' class='ocf' provider='pacemaker' type='remote'";
  EXPECT_EQ(read_node_words(entry, online, base::cat("<primitive ", remote, "/>")),
            NodeWords{"a 1 online"});
  EXPECT_EQ(read_node_words(entry, online, primitive("vm", meta("remote-node", "a"))),
            NodeWords{"a 1 online"});
  const std::string removed =
      base::cat("<lrm_resource id='a' class='ocf' provider='pacemaker' type='remote'>",
                done("a", "stop", 1), "</lrm_resource>");
  EXPECT_EQ(read_node_words(entry, state_text("1", "a", kOnlineState, removed)),
            NodeWords{"a 1 online"});
}

TEST(NodeIdentity, ConnectedRemoteNodeStaysOne_AClusterEntryHasItsName) {
  const std::string agent = "id='r' class='ocf' provider='pacemaker' type='remote'";
  const std::string connected =
      base::cat("<lrm_resource ", agent, ">", done("r", "start", 1), "</lrm_resource>");
  EXPECT_EQ(read_node_words("<node id='1' uname='a'/><node id='9' uname='r'/>",
                            state_text("1", "a", kOnlineState, connected) +
                                state_text("r", "r", "remote_node='true' in_ccm='true'"),
                            base::cat("<primitive ", agent, "/>")),
            (NodeWords{"a 1 online", "r r online remote"}));
}

}  // namespace
}  // namespace systole::policy
