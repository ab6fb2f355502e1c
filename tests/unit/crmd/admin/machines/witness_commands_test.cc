#include <algorithm>

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/change/witness_consent.h"
#include "crmd/admin/fences/witness_node.h"
#include "crmd/admin/machines/witness_files.h"
#include "lib/base/strings.h"
#include "lib/cib/witness_scope.h"
#include "lib/witness/settings.h"
#include "lib/xml/document.h"
#include "tests/unit/crmd/admin/machines/fake_witness.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

using base::cat;

constexpr const char* kAddWitness = "fence add witness 192.0.2.13 --yes";
constexpr const char* kUseEtcd = "fence add witness https://192.0.2.31:2379 --yes";
constexpr const char* kRemoveWitness = "fence remove witness --yes --force";

/// Each run draws another id, and the clean-up may fail, so the files are left out.
Facts witness_goal(const World& world) {
  Facts state = visible_state(world);
  std::erase_if(state, [](const auto& fact) { return !fact.first.starts_with("CIB "); });
  const model::WitnessReport first = guard_report(world, world.hosts.at("node1"));
  state["trouble"] = first.trouble;
  state["the guards"] = first == guard_report(world, world.hosts.at("node2")) ? "agree" : "differ";
  return state;
}

class WitnessCommands : public FaultFixture {
 protected:
  void SetUp() override {
    given(kCreate);
    for (Host* node : {&host("node1"), &host("node2")}) {
      node->memory["disk size"] = "1024";
      for (const std::string& path :
           Words{"/usr/lib/ocf/resource.d/linbit/drbd", "/usr/lib/drbd/crm-fence-peer.sh",
                 std::string(mirror::kProgramPath), fences::guard_program()})
        node->put(path, "");
    }
  }

  std::string settings(const std::string& node) {
    return host(node).text(std::string(witness::kSettingsPath));
  }
  bool has_property() { return cib::has_witness(xml::Document::parse(world().cib)->root()); }
  bool is_all_covered() {
    return cib::read_witness_scope(xml::Document::parse(world().cib)->root()).uncovered.empty();
  }

  void expect_no_effect(const std::string& line, std::string_view reason) {
    const Facts before = visible_state(world());
    const Outcome outcome = run(line);
    EXPECT_NE(outcome.code, 0) << line;
    EXPECT_TRUE(outcome.says(reason)) << line << ": " << outcome.err;
    EXPECT_EQ(visible_state(world()), before) << line;
  }

  void expect_replacement(std::string_view reason) {
    const std::string before = settings("node1");
    EXPECT_TRUE(given(kAddWitness).says(reason)) << reason;
    EXPECT_NE(settings("node1"), before);
    EXPECT_EQ(settings("node1"), settings("node2"));
    EXPECT_EQ(host("node3").active.size(), 1U);
  }

  void reinstall_node2() {
    host("node2") = {.addresses = {"192.0.2.12"}};
    settle(world());
  }
};

TEST_F(WitnessCommands, Add_RefusesAnEtcdThatCanLoseAWrite) {
  for (const char* version : {"3.3.25", "3.4.16", "3.5.4"}) {
    host("node3").memory["etcd version"] = cat("etcd Version: ", version, "\nGo Version: go1.13\n");
    expect_no_effect(kAddWitness, cat("has etcd ", version, ", which can lose"));
  }
  host("node3").memory["etcd version"] = "etcd Version: 3.4.23\nGo Version: go1.19.8\n";
  given(kAddWitness);
}

TEST_F(WitnessCommands, Add_GivesAnEarlierWitnessItsOwnUser_AndKeepsTheRecord) {
  given(kAddWitness);
  const std::string before = settings("node1");
  EXPECT_FALSE(given(kAddWitness).says("a user of its own"));
  const std::string id = witness::parse_settings(before)->id;
  host("node3").put(cat("/etc/systemd/system/systole-witness-", id, ".service"), "\nUser=etcd\n");
  EXPECT_TRUE(given(kAddWitness).says("a user of its own"));
  EXPECT_EQ(settings("node1"), before);
}

TEST_F(WitnessCommands, AddReplaceAndRemove) {
  for (const char* line : {kAddWitness, kUseEtcd, kAddWitness, kRemoveWitness})
    expect_survives_faults(line, {.goal_of = witness_goal});
  EXPECT_FALSE(has_property());
  EXPECT_TRUE(host("node3").active.empty() && host("node3").enabled.empty());
  EXPECT_EQ(host("node2").tree(machines::kWitnessFolder), Words{machines::kWitnessFolder});
}

TEST_F(WitnessCommands, TheSameCommandRepairsUnderANewId) {
  given(kAddWitness);
  world().shared.clear();
  expect_replacement("lost its record");
  host("node2").files.erase(std::string(witness::kSettingsPath));
  host("node2").active.erase(std::string(witness::kGuardUnit));
  expect_replacement("node2 lacks its settings");
  host("node1").memory["certificate ends"] = "1000";
  expect_replacement("within 60 days");
}

TEST_F(WitnessCommands, AWorkingRecordIsHandedOver) {
  const auto calls_of = [](const Outcome& outcome, const std::string& verb) {
    return std::ranges::count_if(outcome.changes, [&](const std::string& change) {
      return change.find("systole-guard " + verb) != std::string::npos;
    });
  };
  EXPECT_EQ(calls_of(given(kAddWitness), "create"), 1);
  const Outcome replaced = given(kUseEtcd);
  EXPECT_EQ(calls_of(replaced, "follow"), 1);
  EXPECT_EQ(calls_of(replaced, "create"), 0);
}

TEST_F(WitnessCommands, ADeadWitnessCanBeReplaced) {
  given(kAddWitness);
  host("node3") = {};
  world().shared.clear();
  EXPECT_TRUE(given(kUseEtcd).says("you have named another one"));
  expect_unchanged_by(kUseEtcd);
}

TEST_F(WitnessCommands, ASoleNodeKeepsItsRecord) {
  given(kAddWitness);
  host("node2").memory["sole"] = "yes";
  expect_no_effect(kUseEtcd, "still goes on alone");
  EXPECT_NE(run(kRemoveWitness).code, 0);
  EXPECT_TRUE(host("node1").runs("systole-guard") && host("node2").runs("systole-guard"));
}

TEST_F(WitnessCommands, ExistingServicesGetTheConsent) {
  given(cat("fence add sbd /dev/shared", kConsent));
  given(cat("service add web --mirror /dev/sdb,/srv/data --unit nginx", kConsent));
  const std::string earlier = world().cib;
  EXPECT_TRUE(given(kAddWitness).says("you confirm that web-nginx writes"));
  EXPECT_TRUE(is_all_covered());
  EXPECT_TRUE(given(cat("apply ", file_with(earlier), kConsent)).says("web-nginx is not covered"));
  EXPECT_EQ(given(kAddWitness).changes, Words{"commit"});
  EXPECT_TRUE(is_all_covered());
}

TEST_F(WitnessCommands, NewServicesGetTheConsentOrAreRefused) {
  given(kAddWitness);
  EXPECT_TRUE(given(cat("service add web --unit nginx", kConsent)).says("that web-nginx writes"));
  EXPECT_TRUE(
      given(cat("service change web --unit redis", kConsent)).says("that web-redis writes"));
  EXPECT_TRUE(is_all_covered());
  expect_unchanged_by(cat(
      "apply ", file_with("version: 1\nservices:\n  web:\n    unit: [nginx, redis]\n"), kConsent));
  const std::string shared =
      cat("service add db --mount /dev/shared,/srv/db,ext4 --unit mysql", kConsent);
  expect_no_effect(shared, "is not covered by the witness");
  given(cat("fence add sbd /dev/shared", kConsent));
  EXPECT_FALSE(given(shared).says("you confirm"));
}

TEST_F(WitnessCommands, YesConfirmsNoUnknownAgent_AndKeepsARefusal) {
  given(cat("fence add sbd /dev/shared", kConsent));
  given(cat("service add web --unit nginx", kConsent));
  given(cat("service add db --unit redis", kConsent));
  const xml::Document cib = *xml::Document::parse(world().cib);
  const auto own =
      xml::Document::parse("<primitive id='own' class='ocf' provider='site' type='nginx'/>");
  cib.root().first_child("configuration").first_child("resources").append_copy(own->root());
  change::store_witness_answers(cib.root().first_child("configuration"), {{}, {"db-redis"}});
  given(cat("apply ", file_with(cib.compact()), " --force", kConsent));
  const Outcome added = given(kAddWitness);
  EXPECT_TRUE(added.says("you confirm that web-nginx writes"));
  EXPECT_TRUE(added.says("systole set own writes-only-to-mirror=true"));
  Words uncovered;
  for (const auto& each :
       cib::read_witness_scope(xml::Document::parse(world().cib)->root()).uncovered)
    uncovered.push_back(each.id);
  EXPECT_EQ(uncovered, (Words{"db-redis", "own"}));
}

TEST_F(WitnessCommands, NoFileChangesTheProperty) {
  const std::string without = world().cib;
  given(kAddWitness);
  const std::string with = world().cib;
  given(cat("apply ", file_with(without), kConsent));
  EXPECT_TRUE(has_property());
  given(kRemoveWitness);
  given(cat("apply ", file_with(with), kConsent));
  EXPECT_FALSE(has_property());
  expect_no_effect(
      cat("apply ", file_with("version: 1\nproperties:\n  fence-witness: x\nservices: {}\n"),
          kConsent),
      "cannot set");
}

TEST_F(WitnessCommands, RestoreAndSyncKeepThePresentWitness) {
  given(kAddWitness);
  const std::string old = settings("node1");
  const std::string restore =
      cat("restore ", file_with(given("backup saved.tar.gz").saved_file), kConsent);
  given(kUseEtcd);
  const std::string present = settings("node1");
  expect_unchanged_by(restore);
  reinstall_node2();
  given(restore);
  EXPECT_EQ(settings("node2"), present);
  host("node1").put(std::string(witness::kSettingsPath), old);
  given("sync /etc/systole --delete --yes");
  EXPECT_EQ(settings("node2"), present);
}

TEST_F(WitnessCommands, NodesComeAndGo) {
  given(kAddWitness);
  expect_no_effect("cluster add node3=192.0.2.13 --force", "only between two nodes");
  reinstall_node2();
  given("cluster add node2=192.0.2.12");
  EXPECT_EQ(host("node2").tree(machines::kWitnessFolder),
            host("node1").tree(machines::kWitnessFolder));
  EXPECT_EQ(host("node2").tree(std::string(witness::kStateFolder)), Words());
  given(cat("cluster remove node2", kConsent));
  EXPECT_EQ(settings("node2"), "");
  host("node1").memory["sole"] = "yes";
  given(kRemoveWitness);
  EXPECT_EQ(settings("node1"), "");
}

TEST_F(WitnessCommands, DestroyEndsTheWitnessForGood) {
  given(kAddWitness);
  const std::string backup = file_with(given("cluster destroy --yes").saved_file);
  EXPECT_TRUE(host("node3").active.empty() && host("node1").active.empty());
  given(cat("restore ", backup, kConsent));
  EXPECT_EQ(settings("node1"), "");
  EXPECT_FALSE(has_property());
}

TEST_F(WitnessCommands, CorosyncIsLeftAloneWhileTheWitnessFails) {
  given(kAddWitness);
  for (const char* line : {"cluster rekey", "cluster tune --tolerate 8s --yes"}) {
    host("node2").memory["witness trouble"] = "silent";
    expect_no_effect(line, "the witness does not answer");
    host("node2").memory.erase("witness trouble");
    given(line);
  }
}

TEST_F(WitnessCommands, RefusesWhatCannotWork) {
  const Facts reasons = {
      {"", "name one third machine"},
      {"192.0.2.12", "is a node of this cluster"},
      {"http://192.0.2.31:2379,http://203.0.113.12:2379", "is on the node node2"},
      {"http://127.0.0.1:2379", "is on the node"},
      {"192.0.2.13 --fallback", "does not take"},
      {"ftp://192.0.2.31", "has the form"},
      {"https://ann:secret@192.0.2.31", "without a user"},
      {"https://192.0.2.31 https://192.0.2.32", "commas"},
      {"https://192.0.2.31 ca=/dev/null", "has no certificate"},
      {"https://192.0.2.31 cert=" + file_with("-----BEGIN CERTIFICATE-----"), "give both"}};
  for (const auto& [words, reason] : reasons)
    expect_no_effect("fence add witness --yes " + words, reason);
  host("node2").files.erase(fences::guard_program());
  expect_no_effect(kAddWitness, "upgrade Systole");
  given("cluster add node3=192.0.2.13");
  expect_no_effect(kUseEtcd, "exactly two nodes");
}

}  // namespace
}  // namespace systole::crmd::fake
