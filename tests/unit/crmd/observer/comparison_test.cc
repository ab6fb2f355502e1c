#include "crmd/survey/core/comparison.h"

#include <gmock/gmock.h>

#include "crmd/survey/core/accounts.h"
#include "crmd/survey/core/foreign_programs.h"
#include "crmd/survey/core/host_named_data.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class StandbyComparison : public testing::Test {
 protected:
  /// "RULE:SUBJECT NODE REPAIR" for each finding.
  static std::vector<std::string> lines(const model::ReadinessFindings& findings) {
    std::vector<std::string> all;
    for (const auto& each : findings)
      all.push_back(
          base::cat(each.rule, ":", each.subject, " ", each.repair_node, " ", each.repair));
    return all;
  }

  std::vector<std::string> findings(UnixTime now = 1000, std::string_view accepted = "") {
    EXPECT_EQ(parse_profile(to_text(profile)), profile);
    return lines(compare({service, profile, has, "b", "10.0.0.2"}, accepted, now, since));
  }

  void set_accounts(const Accounts& serving, const Accounts& standby, const AccountUse& use) {
    serving.list_all(base::md5_hex, serving_passwords, needs);
    keep_needed_accounts(use, needs);
    standby.list_all(base::md5_hex, standby_passwords, has);
  }

  /// What is named after `host`, if the member `writer` has written these files.
  std::vector<std::string> named_after(const std::string& host,
                                       const std::vector<std::string>& paths,
                                       const std::string& writer = "u") const {
    Usage usage;
    for (const std::string& path : paths) usage.note(path, Access::kWrite, writer);
    return data_named_after(host, {host, "node2"}, service,
                            written_under_host_names(service, usage, {host, "node2"}));
  }

  static File packaged(const std::string& digest, const std::string& package = "app") {
    return {.type = File::Type::kFile, .digest = digest, .package = package};
  }

  Service service{"web",
                  {{"m", Member::Kind::kMount, "/srv"},
                   {"ip", Member::Kind::kAddress, "10.0.0.9"},
                   {"u", Member::Kind::kUnit, "app.service"}}};
  Profile profile{"web", "a"};
  Inventory& needs = profile.needs;
  Inventory has;
  std::map<std::string, UnixTime> since;
  PasswordRecords serving_passwords;
  PasswordRecords standby_passwords;
};

TEST_F(StandbyComparison, GivesAnotherVersionSevenDays_ThatFurtherUpdatesDoNotExtend) {
  needs.files = {{"/usr/bin/app", packaged("2")}, {"/usr/lib/new.so", packaged("1", "libnew")}};
  needs.packages = {{"app", {"1.10", 1000}}, {"libnew", {"1", 990, true}}};
  has.files = {{"/usr/bin/app", packaged("1")}};
  has.packages = {{"app", {"1.9", 5}}};
  EXPECT_THAT(findings(999 + kPackageGrace - 10), IsEmpty());
  needs.files.erase("/usr/lib/new.so");
  needs.packages["app"] = {"1.11", kPackageGrace};
  EXPECT_THAT(findings(1000 + kPackageGrace),
              ElementsAre("package-differs:app b apt-get install --only-upgrade app"));
  EXPECT_THAT(findings(1000 + kPackageGrace, "file-differs:/usr/bin/app"), IsEmpty());
}

TEST_F(StandbyComparison, ReportsAnEdit_DuringARollingUpdate) {
  needs.files = {{"/etc/a", packaged("2", "")}, {"/etc/b", packaged("1")}};
  has.files = {{"/etc/a", packaged("1")}, {"/etc/b", packaged("2", "")}};
  needs.packages = {{"app", {"2", 1000}}};
  has.packages = {{"app", {"1", 1000}}};
  EXPECT_THAT(findings(), ElementsAre("file-differs:/etc/a  systole sync web",
                                      "file-differs:/etc/b  systole sync web"));
}

TEST_F(StandbyComparison, NeverCopiesMachineCode_ToAnotherProcessor) {
  const auto native = [](const std::string& digest, const std::string& package) {
    File file = packaged(digest, package);
    file.is_native = true;
    return file;
  };
  needs.files = {{"/usr/bin/app", native("x", "app")},
                 {"/usr/lib/x86_64-linux-gnu/a.so", native("x", "lib")},
                 {"/usr/lib/x86_64-linux-gnu/b.so", native("x", "extension")},
                 {"/usr/lib/app/Config.pm", packaged("x")},
                 {"/etc/app", packaged("x", "")},
                 {"/opt/built", native("x", "")},
                 {"/opt/copied", native("x", "")},
                 {"/opt/missing", native("x", "")}};
  needs.packages = {{"app", {"1"}}, {"lib", {"1-2+b1"}}, {"extension", {"1"}}};
  needs.images = {{"web", {"x"}}, {"gone", {"x"}}};
  needs.processor = "x86_64";
  has.files = {
      {"/usr/bin/app", native("a", "app")}, {"/usr/lib/app/Config.pm", packaged("a")},
      {"/etc/app", packaged("a", "")},      {"/etc/aarch64-linux-gnu.conf", native("", "lib")},
      {"/opt/built", native("a", "")},      {"/opt/copied", native("x", "")}};
  has.packages = {{"app", {"1"}}, {"lib", {"1-2+b2"}}};
  has.images = {{"web", {"a"}}};
  has.processor = "aarch64";
  EXPECT_THAT(findings(2 * kPackageGrace),
              ElementsAre("package-differs:extension b apt-get install extension",
                          "image-differs:gone b docker pull gone",
                          "file-differs:/etc/app  systole sync web", "file-differs:/opt/copied  ",
                          "file-differs:/opt/missing  "));
  has.packages["app"].version = "0.9";
  EXPECT_THAT(findings(2 * kPackageGrace), testing::Contains(HasSubstr("package-differs:app")));
}

TEST_F(StandbyComparison, NamesAMissingPackageOnce) {
  needs.files = {{"/usr/lib/app.service", packaged("1")},
                 {"/usr/lib/a.so", packaged("1", "extension")},
                 {"/usr/lib/b.so", packaged("1", "extension")}};
  needs.packages = {{"app", {"1", 1000}}, {"extension", {"1", 1000, true}}};
  needs.programs["app.service"] = {"u", "loaded", "/usr/lib/app.service"};
  has.programs["app.service"] = {"u", "not-found"};
  EXPECT_THAT(findings(), ElementsAre("agent-missing:u b apt-get install app",
                                      "package-differs:extension b apt-get install extension"));
  EXPECT_THAT(findings(1000, "agent-missing:u"), ElementsAre(HasSubstr("agent-missing:u")));
}

TEST_F(StandbyComparison, UnmasksAUnit) {
  needs.programs["app.service"] = {"u", "loaded"};
  has.programs["app.service"] = {"u", "masked"};
  has.files["/etc/systemd/system/app.service"] = {File::Type::kLink};
  EXPECT_THAT(findings(), ElementsAre("agent-missing:u b systemctl unmask app.service"));
}

TEST_F(StandbyComparison, FindsWhatAProjectOrAGuestLacks) {
  needs.images = {{"gone", {"1"}}, {"old", {"2"}}, {"same", {"1"}}};
  has.images = {{"old", {"1"}}, {"same", {"1"}}};
  needs.networks = {{Network::Kind::kDocker, "proxy"}};
  needs.guests = {{"vm", "1"}};
  EXPECT_THAT(findings(),
              ElementsAre("image-differs:gone a docker save gone | ssh 10.0.0.2 docker load",
                          HasSubstr("image-differs:old"),
                          "network-missing:proxy b docker network create proxy",
                          "guest-differs:vm  systole sync web"));
}

TEST_F(StandbyComparison, CountsAPort_OnlyIfTheAddressesOverlap) {
  needs.listeners = {{"53/udp", "10.0.0.9"}, {"80/tcp", "10.0.0.9"}};
  has.listeners = {
      {"53/udp", "127.0.0.53"}, {"80/udp", "::"}, {"80/tcp", "0.0.0.0", "x", "stop x"}};
  EXPECT_THAT(findings(), ElementsAre("port-taken:80/tcp b stop x"));
}

TEST_F(StandbyComparison, ComparesHostsByName_WithoutTheNodesOwn) {
  needs.has_hosts = true;
  needs.hosts =
      read_hosts("127.0.1.1 a.example a\r\n10.0.0.2 b\r\n10.0.0.7\tDB # main\r\n10.0.0.8 api",
                 {"a", "b"}, base::md5_hex);
  has.hosts = read_hosts("10.0.0.6 api\n10.0.0.7 db\n127.0.1.1 b\n", {"a", "b"}, base::md5_hex);
  EXPECT_THAT(findings(), ElementsAre("host-differs:api  systole sync web"));
}

TEST_F(StandbyComparison, ComparesTheIdsOfOwners_AndNoOthers) {
  const Accounts serving("db:x:101:0\nmta:x:102:0\nsales:x:1000:0\n", "", "");
  const Accounts standby("db:x:102:0\nmta:x:101:0\nsales:x:1001:0\n", "", "");
  set_accounts(serving, standby, {.process_users = {101, 102}, .owning_users = {101}});
  EXPECT_THAT(findings(),
              ElementsAre("account-differs:db b /usr/share/systole/set-id user db 101"));
  set_accounts(serving, standby, {.process_users = {0, 102}, .reads_passwords = true});
  EXPECT_THAT(findings(), IsEmpty());
  set_accounts(serving, standby, {.process_users = {0, 102}, .owning_users = {1000}});
  EXPECT_THAT(findings(),
              ElementsAre("account-differs:sales b /usr/share/systole/set-id user sales 1000"));
}

TEST_F(StandbyComparison, GivesAPersonsGroupItsId) {
  set_accounts({"ann:x:1000:1000\n", "ann:x:1000:\n", ""}, {"root:x:0:0\n", "root:x:0:\n", ""},
               {.process_users = {0}, .owning_users = {1000}});
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("set-id group ann 1000 && useradd")));
}

TEST_F(StandbyComparison, RequiresTheGroupsOfTheProcesses_WithAnyIdAndAnyPeople) {
  set_accounts({"u:x:1000:0\n", "keys:x:110:u\nvault:x:111:\nother:x:112:\n", ""},
               {"u:x:1000:0\n", "keys:x:120:\n", ""},
               {.process_users = {0}, .process_groups = {110, 111}});
  EXPECT_THAT(findings(), ElementsAre("account-differs:vault b groupadd --force --system vault"));
}

TEST_F(StandbyComparison, NamesTheMissingOwnersOfTheFilesToCopy) {
  set_accounts({}, {"root:x:0:0\n", "root:x:0:\n", ""}, {});
  needs.files = {{"/etc/a", {File::Type::kFile, "root:keys"}},
                 {"/etc/b", {File::Type::kFile, "app:app"}},
                 {"/etc/c", {File::Type::kFile, "70000:70000"}}};
  EXPECT_THAT(
      findings(),
      ElementsAre("account-differs:keys b groupadd --force --system keys",
                  "account-differs:app b groupadd --force --system app && useradd --system -M -g "
                  "app -s /usr/sbin/nologin app",
                  HasSubstr("/etc/a"), HasSubstr("/etc/b"), HasSubstr("/etc/c")));
}

TEST_F(StandbyComparison, FindsRightsThatOnlyTheStandbyGives) {
  set_accounts(
      {"u:x:1000:0\n", "team:x:1005:\ncdrom:x:24:\n", "u:!h:1\n"},
      {"u:x:1000:0\nleft:x:1001:0\n", "team:x:1005:u\ncdrom:x:24:u\n", "u:h:1\nleft:h:1\n"},
      {.process_users = {0}, .owning_users = {1000}, .owning_groups = {1005}});
  EXPECT_THAT(findings(), ElementsAre("account-differs:u b gpasswd -d u team && usermod --lock u"));
}

TEST_F(StandbyComparison, AcceptsOtherSalts_ButNotAChangeOnOneNode) {
  const Accounts standby("u:x:1000:0\n", "", "u:salt-b:7\n");
  const AccountUse use{.owning_users = {1000}, .reads_passwords = true};
  set_accounts({"u:x:1000:0\n", "", "u:salt-a:7\n"}, standby, use);
  EXPECT_THAT(findings(), IsEmpty());
  const Accounts changed("u:x:1000:0\n", "", "u:secret:7\n");
  set_accounts(changed, standby, use);
  EXPECT_THAT(findings(), ElementsAre(HasSubstr("chpasswd -e")));
  EXPECT_THAT(to_text(profile), testing::Not(HasSubstr("secret")));
  set_accounts(changed, changed, use);
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(StandbyComparison, FindsDataOutside_UnlessTheServiceIsStateless) {
  const std::vector<LocalData> data = {{LocalData::Kind::kDirectory, "/var/lib/db"}};
  EXPECT_THAT(lines(judge_serving_node(service, profile, data, {})),
              ElementsAre(HasSubstr("data-outside:/var/lib/db a")));
  service.members.erase(service.members.begin());
  const model::ReadinessFindings without_mount = judge_serving_node(service, profile, data, {});
  ASSERT_THAT(lines(without_mount), ElementsAre("data-outside:/var/lib/db a "));
  EXPECT_THAT(without_mount[0].text, HasSubstr("--mirror DISK,/var/lib/db"));
  service.is_stateless = true;
  EXPECT_THAT(judge_serving_node(service, profile, data, {}), IsEmpty());
}

TEST_F(StandbyComparison, FindsDataThatAreNamedAfterTheHost) {
  EXPECT_THAT(named_after("a.example.org", {"/srv/mq/rabbit@a/stores/0.rdq"}),
              ElementsAre("/srv/mq/rabbit@a"));
  EXPECT_THAT(named_after("node1.example.org",
                          {"/srv/db/node1-bin.000001", "/srv/queue/node1.example.org/1",
                           "/srv/queue/node1.example.org/2"}),
              ElementsAre("/srv/db/node1-bin.000001", "/srv/queue/node1.example.org"));
}

TEST_F(StandbyComparison, IgnoresTheHostsName_WhereNothingLooksForIt) {
  EXPECT_THAT(named_after("a.example.org",
                          {"/srv/mail/ann/cur/1.M2.a", "/srv/mail/ann@a.example.net/index",
                           "/srv/mq/rabbit@localhost/0.rdq", "/var/lib/mq/rabbit@a/0.rdq"}),
              IsEmpty());
  EXPECT_THAT(named_after("node1", {"/srv/db/node1.pid", "/srv/db/node1.err", "/srv/node1-slow.log",
                                    "/srv/ann/new/1799412345.M2P7.node1,S=12", "/srv/node10/x",
                                    "/srv/dump-node1-2027-01-08.sql", "/srv/graphs/node1/load.rrd",
                                    "/srv/graphs/node2/load.rrd"}),
              IsEmpty());
  EXPECT_THAT(named_after("mail", {"/srv/mail/index", "/srv/mail.db"}), IsEmpty());
  service.members.push_back({"job", Member::Kind::kUnit, "dump.timer"});
  EXPECT_THAT(named_after("node1", {"/srv/node1.sql"}, "job"), IsEmpty());
}

TEST_F(StandbyComparison, NeverAdvisesToDeleteAFileThatOnlyTheStandbyHas) {
  needs.has_hosts = true;
  has.hosts["old"] = "1";
  EXPECT_THAT(findings(), ElementsAre("host-differs:old  systole sync web --delete"));
  has.files["/etc/app/main.cfg"] = {File::Type::kFile};
  EXPECT_THAT(findings(),
              ElementsAre("host-differs:old  systole sync web",
                          "file-differs:/etc/app/main.cfg b systole sync /etc/app/main.cfg"));
}

TEST_F(StandbyComparison, ReplacesTheAdviceOfRelease6_ToDeleteAFile) {
  const model::ReadinessFindings published = {
      {"host-differs", "old", "The entry differs", "systole sync web --delete"},
      {"file-differs", "/etc/a b", "/etc/a b exists on b, but not on a",
       "systole sync web --delete"}};
  const model::ReadinessReport report = model::parse_readiness_value(
      model::readiness_value({.services = {{"web", "a", true, published}}}));
  EXPECT_THAT(lines(report.services.at(0).findings),
              ElementsAre("host-differs:old  systole sync web",
                          "file-differs:/etc/a b b systole sync '/etc/a b'"));
}

TEST_F(StandbyComparison, FindsAForeignServerOnTheMount) {
  EXPECT_THAT(
      lines(judge_foreign_processes(service, "a",
                                    {{"db@next.service", "db", "/srv", false, true},
                                     {"db@next.service", "db", "/srv", true},
                                     {"queue.service", "worker", "/srv", true},
                                     {"", "by-hand", "/srv", false, true}})),
      ElementsAre("foreign-process:db@next.service  systole service change web --unit db@next",
                  "foreign-process:queue.service  systole service change web --unit queue",
                  "foreign-process:by-hand  "));
}

TEST_F(StandbyComparison, IgnoresShellsAndJobsOnTheMount) {
  EXPECT_THAT(judge_foreign_processes(service, "a",
                                      {{"", "vi", "/srv", true},
                                       {"ssh.service", "sftp-server", "/srv", true},
                                       {"user@1000.service", "tar", "/srv", true},
                                       {"cron.service", "pg_dump", "/srv", true},
                                       {"backup.service", "restic", "/srv", true, false, true}}),
              IsEmpty());
}

TEST_F(StandbyComparison, RequiresAForeignServerOnTheStandby) {
  needs.servers = {{"80/tcp", "10.0.0.9", "proxy.service", "", true}};
  EXPECT_THAT(
      findings(),
      ElementsAre("foreign-process:proxy.service  systole service change web --unit proxy"));
  has.servers = {{"80/tcp"}};
  EXPECT_THAT(findings(), IsEmpty());
}

TEST_F(StandbyComparison, RequiresTheSameHostKeys_IfTheMachinesSshdServes) {
  needs.servers = {{"22/tcp", "10.0.0.9", "sshd", "keys of a"}};
  has.servers = {{.port = "22/tcp", .host_keys = "keys of b"}};
  EXPECT_THAT(findings(), ElementsAre("foreign-process:sshd  "));
  has.servers[0].host_keys = "keys of a";
  EXPECT_THAT(findings(), IsEmpty());
  // Release 0.6 skips only this kind of row.
  EXPECT_THAT(to_text(profile), HasSubstr(" service,,server,"));
}

TEST(SecondSshd, UsesTheMachinesKeys_UnlessItNamesOthers) {
  EXPECT_TRUE(uses_machine_keys("Port 2222\n#HostKey /etc/sftp/key\nHostKeyAlgorithms ssh-rsa\n"));
  EXPECT_TRUE(uses_machine_keys("HostKey /etc/ssh/ssh_host_rsa_key\n"));
  EXPECT_FALSE(uses_machine_keys("hostkey /etc/sftp/ssh_host_rsa_key\n"));
}

TEST_F(StandbyComparison, ExpectsANewServerThatBindsEachAddress_AtItsOwnToo) {
  const std::vector<Listener> each = {{"5060/udp", "10.0.0.1"}, {"5060/udp", "127.0.0.1"}};
  EXPECT_THAT(judge_serving_node(service, profile, {}, each), testing::SizeIs(1));
  service.is_new = true;
  EXPECT_THAT(judge_serving_node(service, profile, {}, each), IsEmpty());
  needs.bound_addresses["10.0.0.1"] = "/etc/sip.conf";
  EXPECT_THAT(judge_serving_node(service, profile, {}, each), testing::SizeIs(1));
}

TEST_F(StandbyComparison, ComparesTheHomeOfASystemAccount_IfItOwnsFilesAndHasAShell) {
  set_accounts({"git:x:997:0::/var/lib/git:/bin/sh\ndb:x:101:0::/var/db:/bin/false\n", "", ""},
               {"git:x:997:0::/home/git:/bin/sh\ndb:x:101:0::/home/db:/bin/sh\n", "", ""},
               {.owning_users = {101, 997}});
  EXPECT_THAT(findings(), ElementsAre("account-differs:git b usermod -d /var/lib/git git"));
}

TEST_F(StandbyComparison, FindsAServiceThatListensOnlyElsewhere) {
  EXPECT_THAT(lines(judge_serving_node(service, profile, {}, {{"80/tcp", "127.0.0.1"}})),
              ElementsAre(HasSubstr("not-listening:10.0.0.9")));
  EXPECT_THAT(judge_serving_node(service, profile, {}, {{"9/tcp", "127.0.0.1"}, {"80/tcp", "::"}}),
              IsEmpty());
}

}  // namespace
}  // namespace systole::observer
