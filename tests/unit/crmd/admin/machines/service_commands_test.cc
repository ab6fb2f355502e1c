#include <gmock/gmock.h>
#include <algorithm>
#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/change/temporary.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/mirrors/request.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

using base::cat;

constexpr const char* kAddWeb = "service add web --unit nginx";
constexpr const char* kAddMirror = "service add web --mirror /dev/sdb,/srv/data --unit nginx";

/// Both nodes have a blank disk, and run nginx as its package has started it.
class ServiceCommands : public FaultFixture {
 protected:
  void SetUp() override {
    given_fenced_pair();
    for (Host* node : {&host("node1"), &host("node2")}) {
      node->enabled.insert({"nginx.service", "redis.service"});
      node->active.insert({"nginx.service", "redis.service"});
      node->memory["disk size"] = "1024";
      for (const std::string& path :
           Words{"/usr/lib/ocf/resource.d/linbit/drbd", "/usr/lib/drbd/crm-fence-peer.sh",
                 std::string(mirror::kProgramPath)})
        node->put(path, "");
    }
    host("node1").put("/srv/data/page", "the user's data");
  }

  void edit_cib(const std::function<void(xml::Element)>& edit) {
    const xml::Document cib = *xml::Document::parse(world().cib);
    edit(cib.root().first_child("configuration"));
    world().cib = cib.compact();
    settle(world());
  }

  /// Does the work of the process that a command leaves behind for its temporary constraint.
  Expectations with_guardian() {
    return {.after_failure = [this](const Fault&, const Outcome&) {
      edit_cib(change::remove_all_temporary);
    }};
  }

  /// A command that fails before its commit leaves the units as they were, unless it is cut off.
  Expectations keeps_units_running() {
    return {.after_failure = [this, before = world()](const Fault& fault, const Outcome& failed) {
      edit_cib(change::remove_all_temporary);
      for (std::size_t i = 0; i < fault.change; ++i) {
        const bool had_effect = i + 1 < fault.change || fault.kind != Fault::Kind::kRefused;
        if (failed.changes[i] == "commit" && had_effect) return;
      }
      if (fault.kind == Fault::Kind::kCutOff) return;
      for (const auto& [name, old] : before.hosts) {
        EXPECT_EQ(host(name).active, old.active) << name;
        EXPECT_EQ(host(name).enabled, old.enabled) << name;
      }
    }};
  }
};

TEST_F(ServiceCommands, AddChangeAndRemove) {
  for (const char* line : {kAddWeb, "service change web --unit redis"})
    expect_survives_faults(cat(line, kConsent), keeps_units_running());
  expect_survives_faults(cat("service remove web", kConsent), {.may_leave_guards = true});
}

TEST_F(ServiceCommands, AddAndRemoveWithAMirror) {
  expect_survives_faults(cat(kAddMirror, kConsent), keeps_units_running());
  EXPECT_EQ(host("node2").recall("data"), "the user's data");
  expect_survives_faults(cat("service remove web", kConsent), {.may_leave_guards = true});
}

TEST_F(ServiceCommands, AddPutsSeveralDirectoriesOnOneMirror) {
  host("node1").put("/var/lib/shop/orders", "the orders");
  const std::string add = cat(kAddMirror, " --mirror /var/lib/shop", kConsent);
  expect_survives_faults(add, keeps_units_running());
  EXPECT_EQ(host("node2").recall("data"), "the user's data+the orders");
  EXPECT_EQ(host("node1").text("/var/lib/shop.before-mirror/orders"), "the orders");
  EXPECT_TRUE(
      run(cat("service change web --remove /var/lib/shop", kConsent)).says("would be empty"));
  for (const char* directory :
       {"/srv", "/srv/data/inside", "/dev/sdc,/srv/other", "/var/lib-shop"}) {
    const Outcome refused = run(cat("service change web --mirror ", directory, kConsent));
    EXPECT_NE(refused.code, 0) << directory;
    EXPECT_EQ(refused.changes, Words()) << directory;
  }
}

TEST_F(ServiceCommands, AddMirrorsTheUnitsOwnFolder_UnlessThatIsDeclined) {
  host("node1").put("/var/lib/shop/orders", "the orders");
  host("node1").memory["state folder"] = "/var/lib/shop";
  const Outcome declined = run(cat(kAddMirror, " --no-own-folders --dry-run"));
  EXPECT_TRUE(declined.says("seems to keep data in /var/lib/shop")) << declined.out;
  EXPECT_FALSE(declined.says("also takes"));
  const Outcome added = given(cat(kAddMirror, kConsent));
  EXPECT_TRUE(added.says("The mirror also takes /var/lib/shop")) << added.out;
  EXPECT_FALSE(added.says("seems to keep"));
  EXPECT_EQ(host("node2").recall("data"), "the user's data+the orders");
  EXPECT_EQ(given(cat(kAddMirror, kConsent)).changes, Words());
}

TEST_F(ServiceCommands, AddStops_IfTheMirrorCannotTakeTheUnitsOwnFolder) {
  host("node1").put("/var/lib/shop", "no folder");
  host("node1").memory["state folder"] = "/var/lib/shop";
  const Outcome refused = run(cat(kAddMirror, kConsent));
  EXPECT_NE(refused.code, 0);
  EXPECT_TRUE(refused.says("/var/lib/shop on node1 is a link or a file")) << refused.err;
  EXPECT_TRUE(refused.says("--no-own-folders"));
  EXPECT_EQ(refused.changes, Words());
}

TEST_F(ServiceCommands, AddObjectsToADirectoryThatTheStandbyNeeds) {
  host("node1").put("/srv/data/letter", "text");
  host("node1").memory["in /srv/data"] = "queue /srv/data/spool\nkeys ann\n";
  const Outcome refused = run(cat(kAddMirror, kConsent));
  EXPECT_TRUE(refused.says("sendmail needs /srv/data/spool on every node")) << refused.err;
  EXPECT_TRUE(refused.says("the administrator ann could not log in"));
  EXPECT_EQ(refused.changes, Words());
}

TEST_F(ServiceCommands, AddRefusesAKeywordOfDrbdAsTheNameOfAMirror) {
  const Outcome refused =
      run(cat("service add net --mirror /dev/sdb,/srv/data --unit nginx", kConsent));
  EXPECT_TRUE(refused.says("cannot be the name of a mirror"));
  EXPECT_EQ(refused.changes, Words());
}

TEST_F(ServiceCommands, AddStartsTheServiceWhereItRan_AndLeavesNoConstraint) {
  host("node1").active.erase("nginx.service");
  given(cat(kAddWeb, kConsent));
  EXPECT_TRUE(host("node2").run_by_cluster.contains("nginx.service"));
  EXPECT_EQ(world().cib.find(change::kTemporaryPrefix), std::string::npos);
}

TEST_F(ServiceCommands, AddStopsAUnitThatItsTimerStartsMeanwhile) {
  Host& standby = host("node2");
  standby.active.erase("nginx.service");
  standby.active.insert("nginx.timer");
  standby.memory["timer of nginx.service"] = "nginx.timer";
  const Outcome added = run(cat(kAddWeb, kConsent));
  EXPECT_EQ(added.code, 0) << added.out << added.err;
  EXPECT_TRUE(host("node1").run_by_cluster.contains("nginx.service"));
  EXPECT_FALSE(host("node2").active.contains("nginx.timer"));
  EXPECT_THAT(host("node2").found_by_probe, testing::IsEmpty());
}

TEST_F(ServiceCommands, ANewNodeStopsAUnitThatItsTimerStartsMeanwhile) {
  given(cat(kAddWeb, kConsent));
  host("node3").active.insert("nginx.timer");
  host("node3").memory["timer of nginx.service"] = "nginx.timer";
  given("cluster add node3=192.0.2.13 --yes");
  EXPECT_FALSE(host("node3").active.contains("nginx.timer"));
  EXPECT_THAT(host("node3").found_by_probe, testing::IsEmpty());
}

TEST_F(ServiceCommands, AddPromotesTheMirrorWhereTheServiceRan) {
  host("node2").put("/srv/data/page", "the user's data");
  for (const char* node : {"node1", "node2"}) {
    const Outcome plan = run(cat(kAddMirror, " --from ", node, " --dry-run"));
    EXPECT_TRUE(plan.says(cat("Promote web-drbd on ", node))) << plan.out;
    EXPECT_FALSE(plan.says("Objection")) << plan.out;
  }
}

TEST_F(ServiceCommands, AddCopiesOnlyWhatNobodyHasSetOnTheOtherNode) {
  host("node1").memory["used paths"] = "/etc/passwd /etc/hostname /etc/ssh/ssh_host_rsa_key";
  for (const char* name : {"nginx/missing", "nginx/packaged", "nginx/edited", "passwd", "hostname",
                           "ssh/ssh_host_rsa_key"})
    host("node1").put(cat("/etc/", name), "the user's");
  host("node2").put("/etc/nginx/packaged", "as packaged");
  host("node2").put("/etc/nginx/edited", "somebody's");
  const std::string add = cat(kAddWeb, kConsent);
  EXPECT_TRUE(run(add + " --dry-run").says("Run on node1: systole sync /etc/nginx/edited"));
  expect_survives_faults(add, keeps_units_running());
  const Host& other = host("node2");
  EXPECT_EQ(other.text("/etc/nginx/missing") + other.text("/etc/nginx/packaged"),
            "the user'sthe user's");
  EXPECT_EQ(other.text("/etc/nginx/edited"), "somebody's");
  for (const char* path : {"/etc/passwd", "/etc/hostname", "/etc/ssh/ssh_host_rsa_key"})
    EXPECT_FALSE(other.files.contains(path)) << path;
}

TEST_F(ServiceCommands, AddObjectsIfOnlyTheOtherNodeHasTheUsersSettings) {
  host("node1").put("/etc/nginx/nginx.conf", "as packaged");
  host("node2").put("/etc/nginx/nginx.conf", "the user's");
  const Outcome refused = run(cat(kAddWeb, kConsent));
  EXPECT_TRUE(refused.says("run the command on node2")) << refused.out;
  EXPECT_EQ(refused.changes, Words());
}

TEST_F(ServiceCommands, ApplyOfAServicesFile) {
  const std::string web = "version: 1\nservices:\n  web:\n    unit: nginx\n";
  expect_survives_faults(cat("apply ", file_with(web + "  cache:\n    unit: redis\n"), kConsent),
                         keeps_units_running());
  expect_survives_faults(cat("apply --prune ", file_with(web), kConsent),
                         {.may_leave_guards = true});
}

TEST_F(ServiceCommands, RestoreOfARemovedService) {
  given(cat(kAddWeb, kConsent));
  const std::string backup = file_with(given("backup saved.tar.gz").saved_file);
  given(cat("service remove web", kConsent));
  host("node1").active.insert("nginx.service");
  expect_survives_faults(cat("restore ", backup, kConsent));
}

TEST_F(ServiceCommands, SyncSaysWhatPutsItsFilesIntoEffect) {
  given(cat(kAddWeb, kConsent));
  host("node1").put("/etc/nginx/nginx.conf", "edited");
  const Outcome outcome = given("sync /etc/nginx/nginx.conf --yes");
  EXPECT_TRUE(outcome.says("run: systole restart web")) << outcome.out;
  host("node1").put("/srv/unrelated", "edited");
  EXPECT_FALSE(given("sync /srv/unrelated --yes").says("into effect"));
}

TEST_F(ServiceCommands, EachNodeCanHaveADiskOfAnotherName) {
  const std::string add = cat("service add web", kConsent, " --mirror NODE2=/dev/vda,");
  EXPECT_TRUE(run(add + "node3=/dev/sdc,/srv/data --on node1,node2").says("no disk for node1"));
  given(add + "node1=/dev/sdc,/srv/data");
  EXPECT_EQ(mirrors::disks_in(host("node2").text("/etc/drbd.d/web.res"), {"node1", "node2"}),
            "node1=/dev/sdc,node2=/dev/vda");
  expect_unchanged_by(add + "node1=/dev/sdc,/srv/data");
}

/// Only the disks are left of a mirror.
class RebuiltMirrorCommands : public ServiceCommands {
 protected:
  /// A command that finds the copies connected and equal starts the service on its own node. The
  /// first command leaves that choice to the cluster.
  static Facts with_either_primary(const World& world) {
    Facts state = visible_state(world);
    if (state["node1 role"] > state["node2 role"]) state["node1 role"].swap(state["node2 role"]);
    return state;
  }

  void give_copy(const std::string& node, const std::string& uuid) {
    host(node).memory.insert(
        {{"mirror size", "1023"}, {"file system", "ext4 " + uuid}, {"data", "old rows"}});
  }
  void give_copies_with(const std::string& facts) {
    for (const char* node : {"node1", "node2"}) {
      give_copy(node, "a");
      host(node).memory["disk facts"] = "systole-disk-facts-1 file-system=a metadata " + facts;
    }
  }
};

TEST_F(RebuiltMirrorCommands, AddTakesBothCopiesBack) {
  give_copy("node1", "a");
  give_copy("node2", "a");
  expect_survives_faults(cat(kAddMirror, kConsent), {.goal_of = with_either_primary});
  for (const char* node : {"node1", "node2"}) EXPECT_EQ(host(node).recall("data"), "old rows");
}

TEST_F(RebuiltMirrorCommands, AddTakesTheOnlyCopyBack_WithForce) {
  give_copy("node2", "a");
  EXPECT_EQ(run(cat(kAddMirror, kConsent)).changes, Words());
  expect_survives_faults(cat(kAddMirror, kConsent, " --force"), {.goal_of = with_either_primary});
  EXPECT_EQ(host("node2").recall("data"), "old rows");
}

TEST_F(RebuiltMirrorCommands, AddNeedsExactlyTheDirectoriesOfTheMirror) {
  for (const char* node : {"node1", "node2"}) {
    give_copy(node, "a");
    host(node).memory["folders"] = "var-lib-shop\n";
  }
  EXPECT_TRUE(run(cat(kAddMirror, kConsent)).says("also holds var-lib-shop"));
  EXPECT_TRUE(run(cat(kAddMirror, " --mirror /srv/b", kConsent)).says("does not hold /srv/b"));
  EXPECT_EQ(host("node1").text("/srv/data/page"), "the user's data");
  given(cat(kAddMirror, " --mirror /var/lib/shop", kConsent));
}

TEST_F(RebuiltMirrorCommands, AddRefusesCopiesOfDifferentMirrors) {
  give_copy("node1", "a");
  give_copy("node2", "b");
  const Outcome refused = run(cat(kAddMirror, kConsent, " --force"));
  EXPECT_TRUE(refused.says("different mirrors")) << refused.err;
  EXPECT_EQ(refused.changes, Words());
}

TEST_F(RebuiltMirrorCommands, AddRefusesTheCopiesOfAnotherService) {
  give_copies_with("volume-name=sy1:mail");
  const Outcome refused = run(cat(kAddMirror, kConsent, " --force"));
  EXPECT_TRUE(refused.says("has the label sy1:mail")) << refused.err;
  EXPECT_EQ(refused.changes, Words());
  give_copies_with("volume-name=sy1:web last-directory=/in/a/container");
  EXPECT_FALSE(given(cat(kAddMirror, kConsent)).says("last mounted"));
}

TEST_F(RebuiltMirrorCommands, AddAcceptsAnotherNameForTheSameDirectory) {
  give_copies_with("volume-name=sy1:site last-directory=/srv/data");
  given(cat(kAddMirror, kConsent));
}

TEST_F(RebuiltMirrorCommands, AddWarnsIfAnUnlabelledCopyWasMountedElsewhere) {
  give_copies_with("last-directory=/srv/mail");
  EXPECT_TRUE(given(cat(kAddMirror, kConsent)).says("was last mounted on /srv/mail"));
}

TEST_F(ServiceCommands, MirrorReplaceRefusesAForeignCopy_AndLargerSectors) {
  given(cat(kAddMirror, kConsent));
  const std::string line = cat("mirror replace web node2 /dev/sdc --force", kConsent);
  host("node2").memory.erase("role");
  host("node2").memory["file system"] = "ext4 another";
  const Outcome foreign = run(line);
  EXPECT_TRUE(foreign.says("may be the only one") && !foreign.says("wipefs")) << foreign.err;
  EXPECT_EQ(foreign.changes, Words());
  for (const char* key : {"mirror size", "file system"}) host("node2").memory.erase(key);
  host("node2").memory["large sectors"] = "yes";
  EXPECT_TRUE(run(line).says("has sectors of 4096 bytes"));
}

TEST_F(ServiceCommands, MirrorGrow) {
  given(cat(kAddMirror, kConsent));
  host("node1").memory["disk size"] = host("node2").memory["disk size"] = "2048";
  expect_survives_faults(cat("mirror grow web", kConsent));
  EXPECT_EQ(host("node1").recall("file system size"), "2047");
}

TEST_F(ServiceCommands, MirrorReplace) {
  given(cat(kAddMirror, kConsent));
  for (const char* key : {"role", "resource", "mirror size", "file system"})
    host("node2").memory.erase(key);
  expect_survives_faults(cat("mirror replace web node2 /dev/sdc", kConsent));
}

TEST_F(ServiceCommands, CyrusGetsADataJournal_AndNoXfs) {
  const std::string add =
      cat("service add mail --unit cyrus-imapd", kConsent, " --mirror /dev/sdb,/srv/data");
  EXPECT_TRUE(run(add + ",xfs").says("use ext4"));
  given(add);
  EXPECT_THAT(world().cib, testing::HasSubstr(R"(value="data=journal")"));
  expect_unchanged_by(add);
}

TEST_F(ServiceCommands, CyrusKeepsTheOtherOptionsOfAMount) {
  const std::string add =
      cat("service add mail --unit cyrus-imapd --mount /dev/sdc,/srv/mail,ext4,noatime", kConsent);
  given(add);
  EXPECT_THAT(world().cib, testing::HasSubstr(R"(value="noatime,data=journal")"));
  expect_unchanged_by(add);
}

TEST_F(ServiceCommands, AUnitThatTheClusterNeedsIsRefused) {
  given(cat(kAddWeb, kConsent));
  for (const char* line :
       {"service add sftp --unit ssh", "service change web --unit sshd.service"}) {
    const Outcome refused = run(cat(line, " --force", kConsent));
    EXPECT_TRUE(refused.says("cannot be one of its services")) << refused.err;
    EXPECT_EQ(refused.changes, Words());
  }
}

TEST_F(ServiceCommands, MirrorReplaceSetsTheOwnersIds_OrRefuses) {
  given(cat(kAddMirror, kConsent));
  Facts& rebuilt = host("node2").memory;
  for (const char* key : {"role", "resource", "mirror size", "file system"}) rebuilt.erase(key);
  host("node1").memory["role"] = "Primary";
  host("node1").memory["owners"] = "passwd 105 cyrus\n";
  const std::string line = cat("mirror replace web node2 /dev/sdc", kConsent);
  const Outcome missing = run(line);
  EXPECT_TRUE(missing.says("--restart-units user cyrus 105")) << missing.err;
  EXPECT_EQ(missing.changes, Words());
  rebuilt.insert({{"passwd", "cyrus:x:150:8"}, {"busy account", "yes"}});
  const Outcome busy = run(line);
  EXPECT_NE(busy.code, 0);
  EXPECT_EQ(busy.changes, Words());
  EXPECT_TRUE(given(line + " --force").says("a failover to node2 may fail"));
  // This run has nothing to copy, like the first on a reinstalled node that kept its disk.
  rebuilt.erase("busy account");
  EXPECT_TRUE(given(line).says("cyrus has the id 105 on node1, but the id 150 on node2"));
  EXPECT_EQ(rebuilt["passwd"], "cyrus:x:105:8");
  EXPECT_FALSE(given(line).says("cyrus"));
}

TEST_F(ServiceCommands, MirrorDiscard) {
  given(cat(kAddMirror, kConsent));
  host("node2").memory["split"] = "yes";
  Expectations expected = with_guardian();
  expected.is_idempotent = false;
  expected.refusal_when_done = "has no split brain: it is connected";
  expect_survives_faults(cat("mirror discard web node2", kConsent), expected);
}

TEST_F(ServiceCommands, MirrorDiscardWaitsForAnAttemptToConnect) {
  given(cat(kAddMirror, kConsent));
  for (const char* link : {"connection:Connecting", "connection:Connected replication:Off"}) {
    host("node2").memory["split"] = "yes";
    for (const char* name : {"node1", "node2"}) host(name).memory["next link"] = link;
    given(cat("mirror discard web node2", kConsent));
    EXPECT_FALSE(host("node2").memory.contains("split")) << link;
  }
}

TEST_F(ServiceCommands, MirrorDiscardRefusesWhileTheLinkIsDown) {
  given(cat(kAddMirror, kConsent));
  for (const char* name : {"node1", "node2"})
    host(name).memory["lasting link"] = "connection:Connecting";
  EXPECT_TRUE(run(cat("mirror discard web node2", kConsent)).says("its link is down"));
}

TEST_F(ServiceCommands, MirrorDiscardInvalidatesOnlyAnUnrelatedCopy) {
  given(cat(kAddMirror, kConsent));
  host("node2").memory["split"] = host("node2").memory["refuses"] = "yes";
  host("node1").memory["generations"] = "A1:B0:C0:D0:1:1:1:0:0:1";
  host("node2").memory["generations"] = "B0:0:C0:D0:1:0:0:0:0:0";
  EXPECT_TRUE(run(cat("mirror discard web node2", kConsent)).says("not because of the data"));
  EXPECT_TRUE(host("node2").memory.contains("split"));
  host("node2").memory["generations"] = "E0:0:B0:F0:1:0:0:0:0:0";
  given(cat("mirror discard web node2", kConsent));
  EXPECT_FALSE(host("node2").memory.contains("split"));
}

TEST_F(ServiceCommands, MirrorObjectsToAnUntestedDriver) {
  host("node1").memory["driver"] = "8.4.11\n";
  host("node2").memory["driver"] = "8.4.12\n";
  EXPECT_TRUE(run(cat(kAddMirror, kConsent)).says("not tested with DRBD 8.4.12, which node2 has"));
  EXPECT_FALSE(host("node1").memory.contains("mirror size"));
}

TEST_F(ServiceCommands, MirrorWithoutTheModule_NamesUbuntusPackage) {
  host("node2").memory["driver"] = "none";
  EXPECT_TRUE(run(cat(kAddMirror, kConsent)).says("linux-modules-extra-$(uname -r)"));
}

TEST_F(ServiceCommands, MirrorWithXfs_HasOnlyTheFeaturesOfTheOldestKernel) {
  const World before = world();
  for (const std::string settings : {"options=/usr/share/xfsprogs/mkfs/lts_6.1.conf",
                                     "options=/usr/share/xfsprogs/mkfs/lts_6.6.conf", ""}) {
    world() = before;
    host("node1").memory["xfs settings"] = settings;
    given(cat("service add web --mirror /dev/sdb,/srv/data,xfs --unit nginx", kConsent));
    EXPECT_EQ(host("node1").memory.at("xfs features"), settings);
  }
}

TEST_F(ServiceCommands, MirrorConvert) {
  given(cat(kAddMirror, kConsent));
  for (const char* name : {"node1", "node2"}) {
    File file = host(name).files.at("/etc/drbd.d/web.res");
    const std::string handler = cat(mirror::kProgramPath, " fence-peer");
    file.content.replace(file.content.find(handler), handler.size(),
                         "/usr/lib/drbd/crm-fence-peer.sh");
    host(name).put(file);
  }
  edit_cib([](xml::Element configuration) {
    xml::Element primitive = mirrors::find_mirror(configuration, "web")->primitive;
    primitive.set_attribute("provider", "linbit");
    primitive.set_attribute("type", "drbd");
    primitive.first_child(change::kInstance).remove();
    change::set_value(primitive, change::kInstance, "drbd_resource", "web");
  });
  expect_survives_faults(cat("mirror convert web", kConsent), with_guardian());
}

TEST_F(ServiceCommands, AMirrorFollowsANewAddress) {
  given(cat(kAddMirror, kConsent));
  host("node2").addresses.insert("192.0.2.22");
  expect_survives_faults("cluster address node2=192.0.2.22");
  for (const char* name : {"node1", "node2"})
    EXPECT_NE(host(name).recall("resource").find("address 192.0.2.22:7789;"), std::string::npos);
}

}  // namespace
}  // namespace systole::crmd::fake
