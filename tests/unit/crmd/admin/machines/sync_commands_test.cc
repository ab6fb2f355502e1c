#include "crmd/admin/change/editing.h"
#include "crmd/survey/core/hosts_file.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

constexpr const char* kSettings = "/etc/nginx/nginx.conf";

/// The commands run on node1, and node2 has the application.
class SyncCommands : public FaultFixture {
 protected:
  void SetUp() override {
    given_fenced_pair();
    serving().active.insert("nginx.service");
    serving().put(kSettings, "edited");
    standby().put(kSettings, "default");
  }

  Host& serving() { return host("node2"); }
  Host& standby() { return host("node1"); }

  void insert_after(const std::string& mark, const std::string& text) {
    std::string& cib = world().cib;
    cib.insert(cib.find('>', cib.find(mark)) + 1, text);
    settle(world());
  }

  Outcome given_web() {
    Outcome added = given(base::cat("service add web --unit nginx", kConsent));
    const xml::Document cib = *xml::Document::parse(world().cib);
    xml::Element move =
        change::append_with_id(cib.root().first_child("configuration").first_child("constraints"),
                               "rsc_location", "cli-ban-web-on-node1");
    move.set_attribute("rsc", "web");
    move.set_attribute("node", "node1");
    move.set_attribute("score", "-INFINITY");
    world().cib = cib.compact();
    settle(world());
    return added;
  }
};

TEST_F(SyncCommands, Add_WarnsWithTheRunningApplicationAsTheSource) {
  standby().put("/etc/nginx/default-site", "");
  const Outcome added = given_web();
  EXPECT_TRUE(added.says("Run on node2: systole sync /etc/nginx/nginx.conf")) << added.out;
  EXPECT_TRUE(added.says("default-site exists on node1"));
  EXPECT_FALSE(added.says("Run on node1"));
}

TEST_F(SyncCommands, NodeWithoutObserver_IsUnknown) {
  standby().memory["no observer"] = "yes";
  EXPECT_TRUE(given_web().says("web was not compared on node1"));
  const Outcome outcome = run("sync web --yes");
  EXPECT_NE(outcome.code, 0);
  EXPECT_TRUE(outcome.says("name the paths")) << outcome.err;
  given("sync /etc/nginx/nginx.conf --yes");
}

TEST_F(SyncCommands, Service_CopiesFromTheServingNode) {
  given_web();
  serving().memory["used paths"] = "/var/log/shop";
  serving().put({{"/var/log/shop", machines::FileInfo::Kind::kFolder, 0750, "www"}});
  serving().put("/var/log/shop/access.log", "a request");
  serving().put("/etc/hosts", "127.0.1.1 two\n192.0.2.9 db\n");
  standby().put("/etc/hosts", "127.0.1.1 one\n192.0.2.8 db\n");
  const Outcome shown = run("sync web --dry-run");
  EXPECT_EQ(shown.code, 2) << shown.err;
  EXPECT_EQ(shown.changes, Words());
  expect_survives_faults("sync web --yes");
  EXPECT_EQ(standby().text(kSettings), "edited");
  EXPECT_EQ(standby().files.at("/var/log/shop"), serving().files.at("/var/log/shop"));
  EXPECT_EQ(standby().tree("/var/log/shop").size(), 1U);
  EXPECT_EQ(standby().text("/etc/hosts"), "127.0.1.1 one\n192.0.2.9\tdb\n");
}

TEST_F(SyncCommands, Service_RemovesOnlyWithDelete) {
  given_web();
  standby().put("/etc/nginx/extra", "old");
  standby().put("/etc/hosts", "192.0.2.8 db\n");
  EXPECT_TRUE(given("sync web --yes").says("see --delete"));
  EXPECT_EQ(standby().text("/etc/nginx/extra") + standby().text("/etc/hosts"), "old192.0.2.8 db\n");
  given("sync web --yes --delete");
  EXPECT_EQ(standby().text("/etc/nginx/extra") + standby().text("/etc/hosts"), "");
  EXPECT_EQ(standby().text("/var/lib/systole/replaced/now/etc/nginx/extra"), "old");
}

TEST_F(SyncCommands, Service_LeavesAcceptedFilesAndListsOtherRepairs) {
  given_web();
  insert_after("<cluster_property_set",
               "<nvpair id='a' name='check-ignore' value='file-differs:/etc/nginx'/>");
  serving().memory["id of www"] = "33";
  const Outcome outcome = given("sync web --yes");
  EXPECT_EQ(outcome.changes, Words());
  EXPECT_TRUE(outcome.says("Run on node1: /usr/share/systole/set-id group www 33")) << outcome.out;
}

TEST_F(SyncCommands, Service_HasNoSourceWhileStopped) {
  given_web();
  EXPECT_TRUE(run("sync web /etc/nginx --yes").says("either one service"));
  insert_after("<cluster_property_set", "<nvpair id='a' name='stop-all-resources' value='true'/>");
  const Outcome outcome = run("sync web --yes");
  EXPECT_TRUE(outcome.says("web does not run")) << outcome.err;
  EXPECT_EQ(outcome.changes, Words());
}

TEST_F(SyncCommands, Path_CopiesTheSettingsOfSshd_ButNoHostKey) {
  standby().put("/etc/ssh/sshd_config", "edited");
  standby().put("/etc/ssh/ssh_host_rsa_key", "secret");
  given("sync /etc/ssh/sshd_config --yes");
  EXPECT_EQ(serving().text("/etc/ssh/sshd_config"), "edited");
  for (const char* path : {"/etc/ssh", "/etc/ssh/ssh_host_rsa_key"})
    EXPECT_TRUE(run(base::cat("sync ", path, " --yes")).says("host keys")) << path;
  EXPECT_FALSE(serving().files.contains("/etc/ssh/ssh_host_rsa_key"));
}

TEST_F(SyncCommands, Path_ReloadsChangedUnits) {
  const std::string drop_in = "/etc/systemd/system/shop.service.d/limits.conf";
  host("node1").put(drop_in, "");
  given("sync --yes " + drop_in);
  EXPECT_EQ(host("node2").recall("drop-ins shop.service"), drop_in + " ");
  host("node1").put("/etc/init.d/shop", "");
  EXPECT_TRUE(given("sync --yes /etc/init.d/shop").says("Reloading the units on node2"));
  EXPECT_FALSE(given("sync --yes /etc/nginx/nginx.conf").says("Reloading"));
}

TEST_F(SyncCommands, Program_KeepsItsCapabilities) {
  host("node1").put({{"/opt/my server", machines::FileInfo::Kind::kFile, 0755}, "new"});
  host("node1").memory["capabilities of /opt/my server"] = "cap_net_bind_service=ep";
  given("sync --yes /opt");
  EXPECT_EQ(host("node2").recall("capabilities of /opt/my server"), "cap_net_bind_service=ep");
}

TEST_F(SyncCommands, AccountDatabases_NeedForce) {
  for (const std::string name : {"passwd", "group", "shadow", "gshadow", "subuid", "subgid"}) {
    host("node1").put("/etc/" + name, "own");
    EXPECT_TRUE(run("sync --yes /etc/" + name).says("wrong accounts")) << name;
    EXPECT_FALSE(host("node2").files.contains("/etc/" + name));
  }
  given("sync --yes --force /etc/passwd");
  EXPECT_TRUE(run("sync --yes").says("wrong accounts"));
}

TEST(HostsFile, ChangesOnlyTheChosenNames) {
  EXPECT_EQ(observer::with_host_entries(
                "# db\r\n\n 192.0.2.1  DB mail# old\n192.0.2.2 db\r\n192.0.2.3  db2",
                "#192.0.2.7 db\n192.0.2.9\tdb.example db other\r\n2001:db8::9 Db #x",
                {"db", "db.example"}),
            "# db\r\n\n192.0.2.1\tmail # old\n192.0.2.3  db2\n192.0.2.9\tdb.example "
            "db\n2001:db8::9\tDb\n");
}

}  // namespace
}  // namespace systole::crmd::fake
