// An instance that an interleaved order keeps from starting does not disturb its clone's
// dependents.
#include "tests/unit/crmd/core/transition/waiting_cluster.h"

namespace systole::crmd {
namespace {

/// `volumes` is ordered after `locks`, which cannot start on node3.
class BlockedInstance : public WaitingCluster {
 protected:
  static std::string interleaved(const std::string& id) {
    return base::cat("<clone id='", id, "-clone'>",
                     attribute_set("meta_attributes", id, "interleave", "true"), primitive(id),
                     "</clone>");
  }

  void apply(const std::string& dependent, const std::string& constraints) {
    fail_once("start locks node3");
    configure(interleaved("locks") + interleaved("volumes") + dependent,
              order("locks-clone", "volumes-clone") + constraints);
    EXPECT_EQ(nodes_of("volumes"), (std::vector<std::uint32_t>{1, 2}));
  }
};

TEST_F(BlockedInstance, AttractsNoColocatedResource) {
  apply(primitive("vm"), order("volumes-clone", "vm") + colocate("vm", "volumes-clone") +
                             prefer("vm", 3) + prefer("vm", 2, 50));
  EXPECT_EQ(nodes_of("vm"), std::vector<std::uint32_t>{2});
  expect_settled();
}

TEST_F(BlockedInstance, RestartsNoPrimitive) {
  apply(primitive("vm"), order("volumes-clone", "vm") + prefer("vm", 3));
  EXPECT_EQ(nodes_of("vm"), std::vector<std::uint32_t>{3});
  expect_settled();
}

TEST_F(BlockedInstance, RestartsNoGroup) {
  apply(group_of(primitive("fs") + primitive("db")),
        order("volumes-clone", "stack") + prefer("stack", 3));
  EXPECT_EQ(nodes_of("db"), std::vector<std::uint32_t>{3});
  expect_settled();
}

TEST_F(BlockedInstance, RestartsNoOtherClone) {
  apply("<clone id='webs'>" + primitive("web") + "</clone>", order("volumes-clone", "webs"));
  EXPECT_EQ(nodes_of("web").size(), 3U);
  expect_settled();
}

TEST_F(BlockedInstance, RestartsNothing_AtTheEndOfAChainOfInterleavedClones) {
  apply(interleaved("fs") + primitive("vm"),
        order("volumes-clone", "fs-clone") + order("fs-clone", "vm") + prefer("vm", 3));
  expect_settled();
}

TEST_F(BlockedInstance, RestartsNothing_WhenItFollowsTwoBlockedClones) {
  configure(interleaved("base") + interleaved("locks") + interleaved("volumes") + primitive("vm"),
            prefer("base-clone", 3, -1000000) + order("base-clone", "locks-clone") +
                order("locks-clone", "volumes-clone") + order("volumes-clone", "vm") +
                order("locks-clone", "vm") + prefer("vm", 3));
  expect_settled();
}

TEST_F(BlockedInstance, Starts_OnceItsOrderAllowsIt) {
  apply(primitive("vm"), order("volumes-clone", "vm") + prefer("vm", 3));
  refresh("locks", 3);
  set_attribute("node3", "fail-count-locks#start_0", "0");
  EXPECT_EQ(nodes_of("volumes").size(), 3U);
  expect_settled();
}

}  // namespace
}  // namespace systole::crmd
