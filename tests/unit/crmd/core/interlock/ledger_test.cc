// The rules of doc/internals/interlock.md, on one ledger.
#include <gtest/gtest.h>

#include "crmd/core/interlock/claims.h"
#include "crmd/core/interlock/definitions.h"
#include "crmd/core/interlock/members.h"
#include "crmd/core/interlock/store.h"
#include "lib/base/strings.h"
#include "lib/xml/document.h"

namespace systole::crmd::interlock {
namespace {

constexpr int kAbsent = 7;

/// The ledger of node "a" in a cluster of a, b and c.
class LedgerRule : public testing::Test {
 protected:
  using Nodes = std::set<std::string>;

  LedgerRule() {
    configure(service("db"));
    round({"a", "b", "c"});
  }

  static std::string service(const std::string& id, const std::string& inner = "") {
    return base::cat("<primitive id='", id, "' class='ocf' provider='t' type='A'>", inner,
                     "</primitive>");
  }
  static std::string pair(const std::string& name, const std::string& value) {
    return base::cat("<nvpair name='", name, "' value='", value, "'/>");
  }
  static std::string meta(const std::string& pairs) {
    return "<meta_attributes>" + pairs + "</meta_attributes>";
  }
  static std::string far() {
    return "<primitive id='far' class='ocf' provider='pacemaker' type='remote'/>";
  }

  void configure(const std::string& resources, const std::string& properties = "",
                 const std::string& constraints = "") {
    const auto cib = xml::Document::parse(base::cat(
        "<cib><configuration><crm_config><cluster_property_set>", properties,
        "</cluster_property_set></crm_config><resources>", resources, "</resources><constraints>",
        constraints, "</constraints></configuration></cib>"));
    follow_rules(ledger_, read_rules(cib->root().first_child()));
  }

  /// Members that stay have the same ledger. Those that join have just booted.
  void round(const Nodes& members, bool quorate = true, const Nodes& silent = {}) {
    const Offer own = make_offer(ledger_, members);
    std::map<std::string, Offer> offers;
    for (const std::string& name : members) {
      const bool stays = ledger_.rows.contains(name);
      offers[name] = stays ? own : Offer();
      if (name != "a") offers[name].row = stays ? ledger_.rows.at(name) : Row();
    }
    merge_offers(ledger_, offers, {}, base::cat(++serial_));
    follow_roll(ledger_, {{"a", "b", "c"}, silent, quorate});
  }

  void save() {
    for (effect::SaveClaims& write : take_changes(ledger_, "boot")) {
      if (write.replaces) file_.clear();
      file_.push_back(std::move(write.record));
    }
  }
  void load(const std::string& boot = "boot") {
    Rules rules = ledger_.rules;
    ledger_ = load_ledger(file_, "a", boot);
    ledger_.rules = std::move(rules);
  }

  /// `text` is "TASK RESOURCE NODE [TARGET]".
  Operation make(std::string_view text) {
    const std::vector<std::string_view> words = base::split(text, " ");
    Operation out;
    out.transition_key = base::cat(++serial_);
    out.task = words[0];
    out.resource = words[1];
    out.node = words[2];
    out.standard = "ocf";
    out.provider = "t";
    out.type = "A";
    out.parameters = {{"disk", disk_}};
    if (words.size() > 3) out.parameters.emplace_back("CRM_meta_migrate_target", words[3]);
    return out;
  }
  bool passes(std::string_view text) { return judge(ledger_, make(text)).passes(); }
  Operation order(std::string_view text) {
    Operation operation = make(text);
    note_order(ledger_, operation, "a", judge(ledger_, operation));
    return operation;
  }
  void finish(const Operation& operation, int rc = 0) {
    for (const char* member : {"a", "b", "c"})
      note_saved(ledger_, operation.transition_key, member);
    OperationResult result;
    result.operation = operation;
    result.rc = rc;
    note_result(ledger_, result, "a");
    check_invariants(ledger_);
    save();
  }
  void run(std::string_view text, int rc = 0) { finish(order(text), rc); }
  void fence(const std::string& node) { note_fencing(ledger_, node, fencing_stamp(ledger_, node)); }

  Ledger ledger_ = load_ledger({}, "a", "boot");
  std::vector<std::string> file_;
  std::string disk_ = "sda";
  int serial_ = 0;
};

TEST_F(LedgerRule, Gate_RefusesASecondStartUntilAStopSucceeds) {
  run("start db a", 1);
  EXPECT_FALSE(passes("start db b"));
  run("stop db a", 1);
  EXPECT_FALSE(passes("start db b"));
  run("stop db a");
  EXPECT_TRUE(passes("start db b"));
}

TEST_F(LedgerRule, Limits_ComeFromTheClone) {
  configure("<clone id='all'>" + meta(pair("clone-max", "2") + pair("promotable", "true")) +
            service("db") + "</clone>");
  for (const char* text : {"start db a", "start db b", "promote db a"}) run(text);
  EXPECT_FALSE(passes("start db c"));
  EXPECT_FALSE(passes("promote db b"));
  run("demote db a");
  EXPECT_TRUE(passes("promote db b"));
}

TEST_F(LedgerRule, Limits_AreTheLargestThatARuleExpressionAllows) {
  configure("<clone id='all'>" + meta(pair("clone-max", "1")) +
            meta("<rule/>" + pair("clone-max", "2")) + service("db") + "</clone>");
  EXPECT_EQ(ledger_.rules.of("db").most_active, 2U);
}

TEST_F(LedgerRule, Limits_CountUniqueInstancesSeparately) {
  configure("<clone id='all'>" + meta(pair("globally-unique", "true")) + service("db") +
            "</clone>");
  for (const char* text : {"start db:0 a", "start db:1 a", "promote db:0 a"}) run(text);
  EXPECT_FALSE(passes("start db:0 b"));
  EXPECT_FALSE(passes("promote db:1 a"));
}

TEST_F(LedgerRule, FoundService_BlocksEvenTheNodeThatHasAClaim) {
  run("start db a");
  run("monitor db b");
  EXPECT_FALSE(passes("start db a"));
}

TEST_F(LedgerRule, Pin_KeepsAProbeFromReleasing) {
  const Operation start = order("start db a");
  const Operation probe = order("monitor db a");
  finish(start);
  finish(probe, kAbsent);
  EXPECT_FALSE(passes("start db b"));
}

TEST_F(LedgerRule, Release_NeedsALaterOrderWithTheSameParameters) {
  const Operation probe = order("monitor db a");
  run("start db a");
  finish(probe, kAbsent);
  disk_ = "sdb";
  run("stop db a");
  EXPECT_FALSE(passes("start db b"));
}

TEST_F(LedgerRule, ProbeThatCannotLook_ReleasesOnlyAServiceThatHasNotRun) {
  for (const int code : {2, 5}) {
    run("start db a", code);
    run("monitor db a", code);
    EXPECT_TRUE(passes("start db b"));
    for (const char* evidence : {"start db a", "monitor db a"}) {
      run(evidence);
      run("monitor db a", code);
      EXPECT_FALSE(passes("start db b")) << evidence;
      run("monitor db a", kAbsent);
      EXPECT_TRUE(passes("start db b"));
    }
  }
}

TEST_F(LedgerRule, Migration_PinsItsTargetUntilTheSourceHasStopped) {
  run("start db a");
  run("migrate_to db a b", 1);
  EXPECT_FALSE(passes("migrate_from db b"));
  run("stop db b");
  run("stop db a");
  EXPECT_FALSE(passes("start db c"));
  run("monitor db b", kAbsent);
  EXPECT_TRUE(passes("start db c"));
}

TEST_F(LedgerRule, ClaimOnARemoteNode_WaitsForAllMembers) {
  configure(service("db") + far());
  const std::string key = order("start db far").transition_key;
  for (const char* member : {"a", "b", "c"}) {
    EXPECT_TRUE(ledger_.unsaved.contains(key));
    note_saved(ledger_, key, member);
  }
  EXPECT_TRUE(ledger_.unsaved.empty());
}

TEST_F(LedgerRule, Guest_EndsOnlyWithItsMachine) {
  configure(service("db") + service("vm", meta(pair("remote-node", "guest"))));
  run("start vm a");
  run("start db guest");
  fence("guest");
  EXPECT_FALSE(passes("start db b"));
  run("stop vm a");
  EXPECT_TRUE(passes("start db b"));
}

TEST_F(LedgerRule, Guest_MayHaveAConfiguredConnection) {
  configure(service("vm") + "<primitive id='far' class='ocf' provider='pacemaker' type='remote'>" +
            meta(pair("container", "vm")) + "</primitive>");
  load("next boot");
  round({"a", "b", "c"});
  EXPECT_TRUE(passes("start vm a"));
}

TEST_F(LedgerRule, SettingForFenceDevices_DoesNotApplyToServices) {
  configure(service(
      "db", meta("<rule><rsc_expression class='stonith'/></rule>" + pair("requires", "quorum"))));
  EXPECT_TRUE(ledger_.rules.of("db").needs_fencing);
}

TEST_F(LedgerRule, Bundle_HasContainersAndGuests) {
  configure("<bundle id='box'><podman replicas='2' promoted-max='1'/>" + service("db") +
            "</bundle>");
  for (const char* text : {"start box-podman-0 a", "start box-podman-1 b", "start db box-0",
                           "start db box-1", "promote db box-0"})
    run(text);
  EXPECT_FALSE(passes("promote db box-1"));
  fence("a");
  EXPECT_TRUE(passes("promote db box-1"));
}

TEST_F(LedgerRule, RenamedResource_WaitsForAProbeUnderItsNewId) {
  configure(service("db") + service("other"));
  run("start db a");
  configure(service("new") + service("other"));
  EXPECT_TRUE(passes("start other b"));
  EXPECT_FALSE(passes("start new b"));
  run("monitor new a", kAbsent);
  EXPECT_TRUE(passes("start new b"));
}

TEST_F(LedgerRule, LostNode_IsUnknownUnlessItStaysInTheRing) {
  round({"a", "b"}, true, {"c"});
  EXPECT_TRUE(passes("start db a"));
  round({"a", "b"});
  EXPECT_FALSE(passes("start db a"));
  fence("c");
  EXPECT_TRUE(passes("start db a"));
}

TEST_F(LedgerRule, Fencing_IsVoidAfterAJoinOrTheReturnOfQuorum) {
  round({"a"}, false);
  const std::string stamp = fencing_stamp(ledger_, "c");
  round({"a", "b"}, false);
  EXPECT_TRUE(is_void_fencing(ledger_, "c", stamp));
  fence("c");
  round({"a", "b"});
  EXPECT_FALSE(passes("start db a"));
}

TEST_F(LedgerRule, Fencing_ThatAPersonConfirmsOutlastsAJoin) {
  round({"a"}, false);
  note_fencing(ledger_, "c", std::string(kConfirmed));
  round({"a", "b"});
  EXPECT_TRUE(passes("start db a"));
}

TEST_F(LedgerRule, Copy_IsWrittenOnlyByAWholeGroup) {
  round({"a"});
  fence("c");
  round({"a", "b"});
  EXPECT_FALSE(passes("start db a"));
}

TEST_F(LedgerRule, Copy_ForgetsANodeAsSoonAsItJoins) {
  round({"a", "b"});
  fence("c");
  save();
  load();
  round({"a", "b"});
  ASSERT_TRUE(passes("start db a"));
  make_offer(ledger_, {"a", "b", "c"});
  round({"a", "b"});
  EXPECT_FALSE(passes("start db a"));
}

TEST_F(LedgerRule, Goodbye_KeepsTheClaimsAndErasesTheCopy) {
  configure(service("db") + service("web"));
  run("start db c");
  note_goodbye(ledger_, "c", ledger_.rows.at("c"));
  round({"a", "b"});
  EXPECT_TRUE(passes("start web a"));
  EXPECT_FALSE(passes("start db a"));
  EXPECT_TRUE(say_goodbye(ledger_, true));
  EXPECT_FALSE(ledger_.own.copy);
}

TEST_F(LedgerRule, FrozenPartition_RestartsAndMovesOnlyWhatItHas) {
  configure(service("db") + service("web"));
  run("start db a");
  round({"a", "b"}, false);
  EXPECT_FALSE(passes("start web a"));
  run("stop db a");
  EXPECT_TRUE(passes("start db a"));
  EXPECT_TRUE(ledger_.unsaved.contains(order("start db b").transition_key));
  round({"a"}, false);
  EXPECT_FALSE(passes("start db a"));
  round({"a", "c"}, false);
  run("monitor web a");
  run("stop web a");
  EXPECT_FALSE(passes("start web c")) << "another partition may count it as down";
}

TEST_F(LedgerRule, StopInAWholeGroup_EndsTheRightBeforeItsResult) {
  run("start db a");
  order("stop db a");
  round({"a"}, false);
  EXPECT_FALSE(passes("start db a"));
}

TEST_F(LedgerRule, RemoteNodeWithoutACopy_IsProbedFirst) {
  configure(service("db") + service("tunnel") + far(), "",
            "<rsc_order id='o' first='tunnel' then='far'/>");
  save();
  load("next boot");
  round({"a", "b", "c"});
  EXPECT_TRUE(passes("start tunnel a"));
  EXPECT_FALSE(passes("start db a"));
  run("monitor db far", kAbsent);
  EXPECT_TRUE(passes("start db a"));
}

TEST_F(LedgerRule, WithoutFencing_OnlyReachableNodesCount) {
  run("start db b");
  configure(service("db"), pair("stonith-enabled", "false"));
  EXPECT_FALSE(passes("start db a"));
  round({"a"}, false);
  EXPECT_TRUE(passes("start db a"));
  for (const std::string& setting : {pair("requires", "nothing"), pair("stateless", "true")}) {
    configure(service("db", meta(setting)));
    EXPECT_TRUE(passes("start db a"));
  }
}

TEST_F(LedgerRule, Stateless_HasThePlannersExceptions) {
  const std::string stateless = pair("stateless", "true");
  const auto with_agent = [&](const std::string& agent) {
    return base::cat("<primitive id='db' ", agent, ">", meta(stateless), "</primitive>");
  };
  round({"a"}, false);
  for (const std::string& resource :
       {with_agent("class='systemd' type='srv.mount'"),
        with_agent("class='ocf' provider='heartbeat' type='LVM-activate'"),
        service("db", meta(stateless + pair("allow-migrate", "true"))),
        base::cat("<clone>", meta(pair("clone-max", "1")), service("db", meta(stateless)),
                  "</clone>")}) {
    configure(resource);
    EXPECT_FALSE(passes("start db a")) << resource;
  }
  configure(base::cat("<clone>", meta(pair("clone-max", "1")),
                      with_agent("class='ocf' provider='systole' type='reach'"), "</clone>"));
  EXPECT_TRUE(passes("start db a"));
  configure(base::cat("<group>", service("db", meta(stateless)), "</group>"));
  EXPECT_TRUE(passes("start db a"));
}

TEST_F(LedgerRule, File_OutlastsTheControllerButNotTheBoot) {
  save();
  run("start db a");
  for (const std::string boot : {"boot", "next boot"}) {
    load(boot);
    round({"a", "b", "c"});
    EXPECT_EQ(passes("start db b"), boot != "boot");
  }
}

TEST_F(LedgerRule, DamagedFile_CostsAProbe) {
  file_ = {""};
  load();
  round({"a", "b", "c"});
  EXPECT_FALSE(passes("start db b"));
  run("monitor db a", kAbsent);
  EXPECT_TRUE(passes("start db b"));
}

class Adoption : public LedgerRule {
 protected:
  const Claim& claim() { return ledger_.rows.at("a").claims.at("db"); }
  /// Runs a stop or a probe on "a" with the claim's definition, and returns its disk.
  std::string look(const std::string& task, int rc) {
    Operation operation = make(task + " db a");
    if (task == "monitor") note_configured(ledger_, operation);
    use_definition(claim().service, operation);
    note_order(ledger_, operation, "a", judge(ledger_, operation));
    finish(operation, rc);
    return operation.parameters.at(0).second;
  }
  void redefine() {
    run("start db a");
    disk_ = "sdb";
  }
};

TEST_F(Adoption, Claim_LastsUntilNoDefinitionFindsTheService) {
  redefine();
  EXPECT_EQ(look("monitor", kAbsent), "sda");
  EXPECT_FALSE(passes("start db b"));
  EXPECT_EQ(look("monitor", kAbsent), "sdb");
  EXPECT_TRUE(passes("start db b"));
}

TEST_F(Adoption, Stop_UsesTheDefinitionThatFoundTheService) {
  redefine();
  look("monitor", kAbsent);
  look("monitor", 0);
  EXPECT_EQ(look("stop", 0), "sdb");
  EXPECT_TRUE(passes("start db b"));
}

TEST_F(Adoption, Stop_DoesNotCountWhileAnotherDefinitionIsLeft) {
  redefine();
  look("monitor", 0);
  EXPECT_EQ(look("stop", 0), "sda");
  EXPECT_FALSE(passes("start db b"));
}

TEST_F(Adoption, Definitions_OutlastARestartOfTheController) {
  redefine();
  look("monitor", 0);
  load();
  EXPECT_EQ(claim().others.size(), 1U);
  EXPECT_TRUE(claim().distinct.empty());
}

TEST_F(Adoption, EndOfMaintenance_BlocksAPromotionUntilTheProbe) {
  configure("<clone id='all'>" + meta(pair("promotable", "true")) + service("db") + "</clone>");
  for (const char* text : {"start db a", "start db b"}) run(text);
  note_end_of_maintenance(ledger_, {"a", "db"});
  EXPECT_FALSE(passes("promote db b"));
  look("monitor", 0);
  EXPECT_TRUE(passes("promote db b"));
}

TEST_F(Adoption, DiscoveryNever_EndsOnlyTheClaimOfAFailedProbe) {
  for (const int code : {1, 0}) {
    configure(service("db"));
    run("monitor db c", code);
    EXPECT_FALSE(passes("start db a"));
    configure(
        service("db"), "",
        "<rsc_location id='l' rsc='db' node='c' score='-INFINITY' resource-discovery='never'/>");
    EXPECT_EQ(passes("start db a"), code == 1);
  }
}

}  // namespace
}  // namespace systole::crmd::interlock
