// An operation in flight keeps the ties under which it was started.
#include "lib/model/kept_ties.h"

#include "tests/unit/crmd/core/transition/waiting_cluster.h"

namespace systole::crmd {
namespace {

enum class DcAfterEdit : std::uint8_t { kStays, kRestarts, kIsLost };

/// `db` needs `fs`, and both run on node3. `web` is unrelated, and runs on node2.
class EditInFlight : public WaitingCluster, public testing::WithParamInterface<DcAfterEdit> {
 protected:
  void apply(const std::string& resources, const std::string& constraints) {
    configure(primitive("web") + resources, prefer("web", 2) + constraints);
  }

  /// Disables both, and keeps the stop of `db` in flight.
  void begin_stop(const std::string& constraints) {
    apply(primitive("fs") + primitive("db"), places_ + constraints);
    hold("stop db node3");
    apply(fs_off_ + db_off_, places_ + constraints);
  }

  void begin_stop_of_group() {
    apply(group_of(primitive("fs") + primitive("db")), places_);
    hold("stop db node3");
    apply(group_of(fs_off_ + db_off_), places_);
  }

  /// Makes the edit, and has the DC suffer its fate. Nothing may happen meanwhile.
  void edit(const std::string& resources, const std::string& constraints) {
    finished_.clear();
    apply(resources, constraints);
    if (GetParam() == DcAfterEdit::kRestarts) restart_controller(1);
    if (GetParam() == DcAfterEdit::kIsLost) lose_node(1);
    EXPECT_EQ(finished_, Names{});
  }

  void expect_fs_to_stop_last() {
    release("stop db node3");
    EXPECT_EQ(finished("stop"), (Names{"stop db node3", "stop fs node3"}));
    expect_settled();
  }

  const std::string fs_off_ = primitive("fs", disabled("fs"));
  const std::string db_off_ = primitive("db", disabled("db"));
  const std::string places_ = prefer("fs", 3) + prefer("db", 3);
};

INSTANTIATE_TEST_SUITE_P(Dc, EditInFlight,
                         testing::Values(DcAfterEdit::kStays, DcAfterEdit::kRestarts,
                                         DcAfterEdit::kIsLost));

TEST_P(EditInFlight, KeepsAGroupMember_ThatIsRenamed) {
  begin_stop_of_group();
  edit(group_of(primitive("data", disabled("data")) + db_off_), prefer("db", 3));
  expect_fs_to_stop_last();
}

TEST_P(EditInFlight, KeepsANewName_FromStartingWhileTheOldOneRuns) {
  begin_stop(order("fs", "db"));
  edit(primitive("data") + db_off_, prefer("data", 2));
  expect_fs_to_stop_last();
  EXPECT_EQ(finished("data"), Names{"start data node2"});
}

TEST_P(EditInFlight, KeepsADependency_ThatIsDeleted) {
  begin_stop(order("fs", "db"));
  edit(db_off_, "");
  expect_fs_to_stop_last();
}

TEST_P(EditInFlight, KeepsAGroup_ThatIsDissolved) {
  begin_stop_of_group();
  edit(group_of(primitive("fs")) + db_off_, prefer("fs", 2));
  EXPECT_EQ(wait_of("fs"), "the stop of db on node3, which began before the configuration changed");
  expect_fs_to_stop_last();
  EXPECT_EQ(finished_.back(), "start fs node2");
}

TEST_P(EditInFlight, KeepsAnOrder_ThatIsRemoved_AndDelaysNothingElse) {
  begin_stop(order("fs", "db"));
  edit(fs_off_ + db_off_, places_);
  break_resource("web", 2);
  EXPECT_EQ(std::exchange(finished_, {}), (Names{"stop web node2", "start web node2"}));
  expect_fs_to_stop_last();
}

TEST_P(EditInFlight, KeepsAChain_ThatIsCutFurtherUp) {
  const std::string middle = primitive("middle", disabled("middle"));
  apply(primitive("fs") + primitive("middle") + primitive("db"),
        places_ + order("fs", "middle") + order("middle", "db"));
  hold("stop db node3");
  apply(fs_off_ + middle + db_off_, places_ + order("fs", "middle") + order("middle", "db"));
  edit(fs_off_ + middle + db_off_, places_ + order("middle", "db"));
}

TEST_P(EditInFlight, KeepsADependency_ThatIsCloned) {
  begin_stop(order("fs", "db"));
  edit("<clone id='all'>" + disabled("all") + primitive("fs") + "</clone>" + db_off_, "");
  expect_fs_to_stop_last();
}

TEST_P(EditInFlight, KeepsADependency_ThatIsNoLongerCloned) {
  const std::string one = attribute_set("meta_attributes", "all", "clone-max", "1");
  const std::string constraints = prefer("all", 3) + prefer("db", 3) + order("all", "db");
  apply("<clone id='all'>" + one + primitive("fs") + "</clone>" + primitive("db"), constraints);
  hold("stop db node3");
  apply("<clone id='all'>" + one + fs_off_ + "</clone>" + db_off_, constraints);
  edit(fs_off_ + db_off_, "");
  expect_fs_to_stop_last();
}

TEST_P(EditInFlight, KeepsTheDependents_OfAStart) {
  apply(fs_off_ + db_off_, places_ + order("fs", "db"));
  hold("start fs node3");
  apply(primitive("fs") + primitive("db"), places_ + order("fs", "db"));
  edit(primitive("fs") + primitive("db"), places_ + order("db", "fs", "kind='Optional'"));
  release("start fs node3");
  EXPECT_EQ(finished_, (Names{"start fs node3", "start db node3"}));
}

TEST_P(EditInFlight, KeepsTheOrderOfAStart_WhenOnlyAWeakerTieRemains) {
  const std::string weak =
      places_ + "<rsc_colocation id='near' rsc='db' with-rsc='fs' score='10'/>";
  apply(primitive("fs") + db_off_, weak + order("fs", "db"));
  hold("start db node3");
  apply(primitive("fs") + primitive("db"), weak + order("fs", "db"));
  edit(fs_off_ + primitive("db"), weak);
  release("start db node3");
  EXPECT_EQ(finished_, (Names{"start db node3", "stop fs node3"}));
}

TEST_P(EditInFlight, KeepsAnAntiColocation_ThatIsRemoved) {
  const std::string apart = "<rsc_colocation id='apart' rsc='db' with-rsc='fs' score='-INFINITY'/>";
  apply(fs_off_ + primitive("db"), places_ + apart);
  hold("stop db node3");
  apply(fs_off_ + db_off_, places_ + apart);
  edit(primitive("fs") + db_off_, places_);
  release("stop db node3");
  EXPECT_EQ(finished_, (Names{"stop db node3", "start fs node3"}));
}

TEST_F(WaitingCluster, KeptTies_OutlastTheLossOfTheNode_UntilItIsFenced) {
  const std::string places = prefer("fs", 2) + prefer("db", 3);
  const std::string off = primitive("fs", disabled("fs")) + primitive("db", disabled("db"));
  configure(primitive("fs") + primitive("db"), places + order("fs", "db"));
  hold("stop db node3");
  configure(off, places + order("fs", "db"));
  configure(off, places);
  finished_.clear();
  holds_fencing_ = true;
  lose_node(3);
  EXPECT_EQ(finished_, Names{});
  restart_controller(1);
  EXPECT_EQ(finished_, Names{}) << "the next DC has seen the loss too";
  holds_fencing_ = false;
  restart_controller(2);
  EXPECT_EQ(finished_, Names{"stop fs node2"});
}

TEST_F(WaitingCluster, KeptTies_AreNotGivenToAgents_NorTakenFromTheConfiguration) {
  const std::string forged = attribute_set("meta_attributes", "alone", "systole_ties", "1 0 *");
  configure(primitive("web") + group_of(primitive("fs") + primitive("db")), prefer("web", 2));
  for (const auto& [name, operation] : latest_) {
    EXPECT_EQ(parameter(operation, "systole_ties"), "") << name;
  }
  hold("start alone node3");
  configure(
      primitive("web") + group_of(primitive("fs") + primitive("db")) + primitive("alone", forged),
      prefer("web", 2) + prefer("alone", 3));
  finished_.clear();
  break_resource("web", 2);
  EXPECT_EQ(finished_, (Names{"stop web node2", "start web node2"}));
}

TEST_F(WaitingCluster, AnEdit_EndsTheTransitionOfAResourceWithInfinitePriority) {
  const std::string first = attribute_set("meta_attributes", "db", "priority", "INFINITY");
  configure(primitive("db", first), prefer("db", 3));
  hold("stop db node3");
  configure(primitive("db", first), prefer("db", 2));
  configure(primitive("db", first + disabled("db")), "");
  finished_.clear();
  release("stop db node3");
  EXPECT_EQ(finished_, Names{"stop db node3"});
}

}  // namespace
}  // namespace systole::crmd
