// The tables, the lists, and the real files and ledger.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/xattr.h>

#include <filesystem>

#include "crmd/observer/follow/node_tree.h"
#include "crmd/observer/node_condition.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"
#include "lib/xml/document.h"

namespace systole::observer::follow {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Key;

TableTexts texts() {
  return {
      "root:x:0:0::/root:/bin/bash\nwww-data:x:33:33::/var/www:/bin/false\r\nann:x:1000:1000:Ann:/"
      "home/ann:/bin/bash\n+@staff\n",
      "root:x:0:\nsudo:x:27:ann\nann:x:1000:www-data\nadm:x:4:www-data\n",
      "root:*:1::::::\nann:$y$salt$hash:20000:0:99999:7:::\n",
      "127.0.0.1 localhost\n192.0.2.11 node1\n192.0.2.9\tStore # stock\n"};
}

TEST(FollowedTables, HavePeopleAndOtherHosts) {
  const Tables tables = read_tables(texts(), {"node1"});
  EXPECT_THAT(tables.entries,
              ElementsAre(Key("group:ann"), Key("host:store"), Key("member:ann:www-data"),
                          Key("member:sudo:ann"), Key("user:ann")));
  EXPECT_EQ(tables.entries.at("user:ann"),
            "1000:ann:Ann:/home/ann:/bin/bash:$y$salt$hash:20000:0:99999:7::");
  EXPECT_EQ(with_host(texts().hosts, "host:store", "192.0.2.8"),
            "127.0.0.1 localhost\n192.0.2.11 node1\n# stock\n192.0.2.8\tstore\n");
}

TEST(FollowedTables, EmptyFileIsNoDeletionOfAllAccounts) {
  EXPECT_TRUE(read_tables(texts(), {}).has_accounts);
  EXPECT_FALSE(read_tables({"", texts().group, texts().shadow, ""}, {}).has_accounts);
  EXPECT_FALSE(read_tables({texts().passwd, texts().group, texts().shadow, ""}, {}).has_hosts);
}

TEST(FollowedTables, HashIsNoArgument_AndIdsAreNeverChanged) {
  const Tables tables = read_tables(texts(), {});
  const auto commands =
      plan_account(tables, "user:ben", "1001:ann::/home/ben:/bin/sh:$6$secret:20001:::::");
  ASSERT_TRUE(commands);
  for (const AccountCommand& each : *commands)
    EXPECT_THAT(base::join(each.argv, " "), Not(HasSubstr("secret")));
  EXPECT_EQ(commands->at(1).input, "ben:$6$secret\n");
  EXPECT_THAT(plan_account(tables, "user:ben", "1000:ann").error().message,
              HasSubstr("belongs to ann"));
  EXPECT_THAT(plan_account(tables, "user:ann", "1001:ann").error().message,
              HasSubstr("set-id user ann 1001"));
  EXPECT_EQ(plan_account(tables, "member:docker:ann", "member").error().code,
            base::Errc::kNotFound);
}

TEST(FollowedTables, MissingOwnerIsCreated_OnlyIfItIsASystemAccount) {
  const Tables source = read_tables(texts(), {});
  const Tables target = read_tables({"root:x:0:0\n", "root:x:0:\n", "root:*\n", ""}, {});
  const auto plan = [&](const Tables& on, const char* owner) {
    return plan_system_owner(on, owner, describe_system_owner(source, owner));
  };
  EXPECT_TRUE(plan(target, "ann:ann").empty());
  EXPECT_TRUE(plan(source, "www-data:adm").empty());
  ASSERT_FALSE(plan(target, "www-data:adm").empty());
  EXPECT_THAT(base::join(plan(target, "www-data:adm").back().argv, " "),
              HasSubstr("-d /var/www -s /bin/false -u 33 -- www-data"));
}

TEST(FollowedKeys, CannotLeaveTheirFolderOrBecomeAnOption) {
  for (const char* key : {"/etc/../root/x", "/etc//x", "etc/x", "/", "", "user:-r", "user:a/b",
                          "user:", "member:a", "x:y"})
    EXPECT_FALSE(is_valid_key(key)) << key;
  const Version version{7,   {5, 3}, {State::Kind::kLink, "d", "a:b", 0755, "x,y z"},
                        3,   9,      -4,
                        "n", "a b",  "p",
                        "a", 8,      "e",
                        2};
  const auto parsed = parse_version_row(to_row("/etc/a b,\n%", version));
  if (!parsed) FAIL() << "the row is refused";
  EXPECT_EQ(parsed->key, "/etc/a b,\n%");
  EXPECT_EQ(parsed->version, version);
}

TEST(MachineFiles, ShippedListsSeparateTheMachineFromItsApplications) {
  const auto lists = parse_machine_files(process::read_file(SYSTOLE_MACHINE_FILES).value_or(""));
  ASSERT_TRUE(lists);
  for (const char* path : {"/etc/ssh/ssh_host_rsa_key.pub", "/etc/network/interfaces",
                           "/etc/shadow-", "/etc/corosync/authkey", "/etc/docker/key.json",
                           "/etc/nginx/.nginx.conf.swp", "/var/www.before-mirror/index.html"})
    EXPECT_TRUE(lists->is_identity(path)) << path;
  for (const char* path :
       {"/etc/ssh/sshd_config", "/etc/pam.d/sshd", "/etc/sudoers.d/ann", "/etc/nftables.conf",
        "/etc/sysctl.d/x.conf", "/etc/systemd/system/multi-user.target.wants/x.service"})
    EXPECT_TRUE(lists->is_behaviour(path)) << path;
  for (const char* path :
       {"/etc/ssh/sshd_config_sftp", "/etc/letsencrypt/live/a/cert.pem", "/etc/ssl/certs/shop.pem",
        "/srv/app/composer.lock", "/srv/app/bootstrap/cache", "/etc/systemd/system/app.service",
        "/etc/systemd/system/app.service.d/limits.conf",
        "/etc/systemd/system/httpd.service.d/upload.conf", "/etc/networks"})
    EXPECT_FALSE(lists->is_identity(path) || lists->is_behaviour(path)) << path;
  EXPECT_EQ(parse_machine_files("systole-machine-files-2").error().code, base::Errc::kVersion);
}

TEST(NodeCondition, IsFailingUntilTheServiceHasRunForAWhile) {
  const auto state =
      xml::Document::parse(R"(<node_state><transient_attributes><instance_attributes id="i">
    <nvpair id="a" name="last-failure-web#monitor_10000" value="1000"/><nvpair id="b" name="standby" value="on"/>
    <nvpair id="c" name="last-failure-fence#start_0" value="5000"/></instance_attributes></transient_attributes></node_state>)");
  const auto at = [&](std::int64_t now, const std::set<std::string>& active) {
    NodeCondition condition;
    add_present_condition(state->root(), {{"site", {{"web"}}}}, active, now, condition);
    return condition;
  };
  EXPECT_TRUE(at(1010, {"web"}).is_failing);
  EXPECT_TRUE(at(5000, {}).is_failing);
  EXPECT_FALSE(at(5000, {"web"}).is_failing);
  EXPECT_EQ(at(5000, {}).pause, "is drained");
  EXPECT_THAT(at(5000, {}).failed_services, ElementsAre("site"));
  EXPECT_THAT(at(5000, {}).whole_services, testing::IsEmpty());
  EXPECT_THAT(at(5000, {"web"}).whole_services, ElementsAre("site"));
  NodeCondition of_address;
  add_present_condition(state->root(), {{"site", {{"web", Member::Kind::kAddress}}}}, {}, 1010,
                        of_address);
  EXPECT_FALSE(of_address.is_failing);
  EXPECT_THAT(of_address.failures, testing::IsEmpty());
}

/// Copies between two folders of one disk.
class RealFiles : public testing::Test {
 protected:
  void SetUp() override {
    fs::create_directories(top + "/state/follow");
    fs::create_directories(top + "/from");
    fs::create_directories(top + "/to");
    ledger = StoredLedger::open(top + "/state/follow/ledger").value();
    store = std::make_unique<Store>(top + "/state", *ledger);
    tree = std::make_unique<NodeTree>(packages, *store);
    if (!tree->stamp(top)) GTEST_SKIP() << "the build folder is on no disk of this machine";
  }
  void TearDown() override { fs::remove_all(top); }

  Entry look(const std::string& key) {
    return tree->look(std::span(&key, 1)).front().value_or(Entry{});
  }
  void write(const std::string& name, const std::string& text) {
    ASSERT_TRUE(process::replace_file(top + name, text));
  }
  std::string text_of(const std::string& name) {
    return process::read_file(top + name).value_or("(none)");
  }
  Installation plan(const std::string& name) {
    const std::string source = top + "/from" + name;
    Installation planned{top + "/to" + name, look(source).version, "node1",
                         look(top + "/to" + name)};
    planned.version.id = 1;
    EXPECT_TRUE(tree->stage(0, 0, tree->read(source, 0, 1 << 20).value_or("")));
    return planned;
  }
  base::Result<std::string> install(Installation planned) {
    EXPECT_TRUE(ledger->transaction([&] { tree->install(std::span(&planned, 1)); }));
    return planned.result;
  }

  std::string top = base::cat(fs::current_path().string(), "/follow-test-", getpid());
  Packages packages{top};
  std::unique_ptr<StoredLedger> ledger;
  std::unique_ptr<Store> store;
  std::unique_ptr<NodeTree> tree;
};

TEST_F(RealFiles, ReplacedVersionIsKept_AndTheCopyHasTheSameState) {
  write("/from/a", std::string(300'000, 'n'));
  write("/to/a", "old");
  fs::permissions(top + "/from/a", fs::perms(04750));
  // user::rwx user:4242:r group::r mask::r other::-
  const std::string list(
      "\2\0\0\0\1\0\7\0\xff\xff\xff\xff\2\0\4\0\x92\x10\0\0\4\0\4\0\xff\xff\xff\xff"
      "\x10\0\4\0\xff\xff\xff\xff\x20\0\0\0\xff\xff\xff\xff",
      44);
  const bool has_list = setxattr((top + "/from/a").c_str(), "system.posix_acl_access", list.data(),
                                 list.size(), 0) == 0;
  ASSERT_TRUE(install(plan("/a")));
  EXPECT_EQ(look(top + "/to/a").version, look(top + "/from/a").version);
  EXPECT_EQ(look(top + "/to/a").version.state.attributes.contains("4242"), has_list);
  const std::vector<Replacement> kept = ledger->replacements(top + "/to", "", 10);
  ASSERT_EQ(kept.size(), 1U);
  // Otherwise `files restore` would take the change for a creation, and delete the file.
  EXPECT_TRUE(kept[0].old.state.exists());
  EXPECT_EQ(text_of(base::cat("/state/replaced/", kept[0].run, top, "/to/a")), "old");
}

TEST_F(RealFiles, OldestKeptVersionsAreDeleted_ByAgeAndBySize) {
  using std::chrono::days;
  const auto now = std::chrono::system_clock::now();
  for (const char* content : {"1", "2", "3", "4", "5", "6", "7", "8"}) {
    write("/from/a", content);
    write("/to/a", "0123456789");
    ASSERT_TRUE(install(plan("/a")));
    store->end_run();
  }
  const std::string by_a_command = top + "/state/replaced/2020-01-01";
  fs::create_directory(by_a_command);
  const auto runs_after = [&](days time, std::int64_t most_bytes) {
    EXPECT_TRUE(ledger->transaction([&] { store->prune(now + time, most_bytes); }));
    const auto folders = std::distance(fs::directory_iterator(top + "/state/replaced"), {});
    EXPECT_EQ(std::ssize(ledger->replacements("", "", 20)), folders - 1);
    return folders - 1;
  };
  const std::string newest = ledger->replacements("", "", 1).at(0).run;
  EXPECT_EQ(runs_after(days(2), 0), 8);
  EXPECT_EQ(runs_after(days(89), 80), 8);
  EXPECT_EQ(runs_after(days(4), 75), 7);
  EXPECT_EQ(runs_after(days(91), 80), 5);
  EXPECT_EQ(text_of(base::cat("/state/replaced/", newest, top, "/to/a")), "0123456789");
  EXPECT_TRUE(fs::exists(by_a_command));
}

TEST_F(RealFiles, NoLinkRedirectsAWriteOrARead) {
  fs::create_directories(top + "/from/site");
  fs::create_directories(top + "/to/site");
  fs::create_directories(top + "/secret");
  write("/from/site/a", "new");
  const Installation planned = plan("/site/a");
  fs::remove(top + "/to/site");
  fs::create_directory_symlink(top + "/secret", top + "/to/site");
  EXPECT_FALSE(install(planned));
  EXPECT_TRUE(fs::is_empty(top + "/secret"));
  write("/secret/key", "secret");
  EXPECT_FALSE(tree->read(top + "/to/site/key", 0, 100));
  write("/from/b", "new");
  fs::create_symlink(top + "/secret/key", top + "/to/b");
  EXPECT_TRUE(install(plan("/b")));
  EXPECT_EQ(text_of("/secret/key"), "secret");
}

TEST_F(RealFiles, EditDuringTheTransferStays_AndAWrongContentIsRefused) {
  write("/from/a", "new");
  const Installation planned = plan("/a");
  write("/to/a", "typed meanwhile");
  EXPECT_EQ(install(planned).error().code, base::Errc::kBusy);
  const Installation again = plan("/a");
  ASSERT_TRUE(tree->stage(0, 0, "odd"));
  EXPECT_EQ(install(again).error().code, base::Errc::kDigestMismatch);
  EXPECT_EQ(text_of("/to/a"), "typed meanwhile");
}

TEST_F(RealFiles, FolderWithOtherFilesIsNotDeleted) {
  fs::create_directories(top + "/to/old");
  write("/to/old/upload", "data");
  EXPECT_EQ(install(plan("/old")).error().code, base::Errc::kNotFound);
  EXPECT_EQ(text_of("/to/old/upload"), "data");
}

TEST_F(RealFiles, LedgerOutlastsItsProcess_AndADamagedOneIsSetAside) {
  const Entry entry{{.id = 5, .state = {State::Kind::kFile, "d"}}, "stamp", "/"};
  ASSERT_TRUE(ledger->transaction([&] {
    ledger->put("/etc/a", entry, true);
    ledger->put_peer("node2", "/etc/b", entry.version);
  }));
  const std::string file = top + "/state/follow/ledger";
  ledger.reset();
  ledger = StoredLedger::open(file).value();
  EXPECT_EQ(ledger->find("/etc/a").own.stamp, "stamp");
  EXPECT_THAT(ledger->after_key("", 9), ElementsAre("/etc/a", "/etc/b"));
  EXPECT_EQ(ledger->after_number(0, 9).size(), ledger->last_number());
  ledger.reset();
  write("/state/follow/ledger", std::string(5000, 'x'));
  EXPECT_EQ(StoredLedger::open(file).value()->last_number(), 0U);
  EXPECT_TRUE(fs::exists(file + ".damaged"));
}

}  // namespace
}  // namespace systole::observer::follow
