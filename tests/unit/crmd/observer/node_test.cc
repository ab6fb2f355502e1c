// The observer against the real kernel. Each test has an empty /opt in a private mount namespace.

#include <gmock/gmock.h>
#include <netinet/in.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "crmd/observer/open_events.h"
#include "crmd/survey/node/host_name.h"
#include "crmd/survey/node/inspection.h"
#include "crmd/survey/node/memory_store.h"
#include "crmd/survey/node/processes.h"
#include "crmd/survey/node/session_folders.h"
#include "crmd/survey/request.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"
#include "lib/model/start_condition.h"
#include "lib/process/unique_fd.h"

namespace systole::observer {
namespace {

namespace fs = std::filesystem;

class ObservedNode : public testing::Test {
 protected:
  void SetUp() override {
    if (unshare(CLONE_NEWNS) != 0) GTEST_SKIP() << "it needs root";
    ASSERT_EQ(mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr), 0);
    ASSERT_EQ(mount_memory("/opt"), 0);
  }

  static int mount_memory(const char* path) {
    fs::create_directories(path);
    return mount("tmpfs", path, "tmpfs", 0, nullptr);
  }

  static void write(const fs::path& path, const std::string& text) {
    fs::create_directories(path.parent_path());
    std::ofstream(path) << text;
  }

  Profile describe(Caller caller = Caller::kDaemon) {
    Survey survey(caches, node, cluster, services);
    return describe_service(survey, services[0], caller, memory);
  }

  /// The subjects of the findings, with this machine as it is now for the standby.
  std::vector<std::string> differences(const Profile& profile) {
    Survey survey(caches, node, cluster, services);
    std::vector<std::string> subjects;
    for (const auto& each : judge_standby(survey, services[0], profile, standby_memory).findings)
      subjects.push_back(each.subject);
    return subjects;
  }

  std::vector<std::string> own_findings() {
    std::vector<std::string> subjects;
    for (const auto& each : describe().findings) subjects.push_back(each.rule + ":" + each.subject);
    return subjects;
  }

  /// A socket that listens at all addresses, in a network of the test's own.
  static process::UniqueFd listen_at(std::uint16_t port) {
    process::UniqueFd server(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const sockaddr_in address{AF_INET, htons(port), {INADDR_ANY}, {}};
    EXPECT_EQ(bind(server.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
    EXPECT_EQ(listen(server.get(), 1), 0);
    return server;
  }

  /// The profile of a guest with these devices. /etc must be in memory.
  Profile describe_guest(const std::string& devices) {
    write("/etc/libvirt/qemu/g.xml",
          "<domain type='qemu'><devices>" + devices + "</devices></domain>");
    services[0].members = {{"m", Member::Kind::kGuest, "g", {}, true}};
    return parse_profile(to_text(describe())).value_or(Profile{});
  }

  Caches caches;
  OwnNode node{"a", "a", "key"};
  ClusterFacts cluster{.mounts = {"/opt/mirror"}};
  std::vector<Service> services = {{"web", {{"m"}}}};
  Memory memory;
  Memory standby_memory;
};

TEST_F(ObservedNode, FollowsACertificateThroughItsLink) {
  write("/opt/app/app.conf", "cert /opt/live/cert.pem\n");
  write("/opt/live/cert1.pem", "one");
  write("/opt/live/cert2.pem", "two");
  fs::create_symlink("../live/cert2.pem", "/opt/live/cert.pem");
  memory.usage.note("/opt/app/app.conf", Access::kRead, "m");
  const Profile profile = describe();
  EXPECT_THAT(differences(profile), testing::IsEmpty());
  EXPECT_EQ(standby_memory.usage, memory.usage);
  fs::remove("/opt/live/cert2.pem");
  fs::remove("/opt/live/cert.pem");
  fs::create_symlink("cert1.pem", "/opt/live/cert.pem");
  EXPECT_THAT(differences(profile),
              testing::ElementsAre("/opt/live/cert.pem", "/opt/live/cert2.pem"));
}

TEST_F(ObservedNode, ListsSettingsAndCertificatesForABackup_ButNoDataOrKeysOfTheNode) {
  for (const char* path : {"/etc", "/var"}) ASSERT_EQ(mount_memory(path), 0);
  write("/etc/init.d/web", "");
  write("/etc/web/site.conf",
        "cert /etc/live/cert.pem\nusers /etc/web-users\nroot /opt/site/index\n"
        "key /etc/ssh/ssh_host_rsa_key\ncert /opt/mirror/own.pem\n");
  for (const char* path :
       {"/etc/archive/cert1.pem", "/etc/web-users", "/opt/site/index", "/opt/site/read.key",
        "/etc/ssh/ssh_host_rsa_key", "/opt/mirror/own.pem", "/etc/nsswitch.conf"})
    write(path, "1");
  fs::create_directory("/etc/live");
  fs::create_symlink("../archive/cert1.pem", "/etc/live/cert.pem");
  MemoryStore store;
  fs::create_directory("/var/lib");
  for (const char* path : {"/opt/site/read.key", "/opt/site/index", "/etc/nsswitch.conf"})
    store.of("web").usage.note(path, Access::kRead, "m");
  store.save();
  const Request request{
      {"web", {{"m", Member::Kind::kAgent, "/etc/init.d/web"}}}, cluster, "a", "key"};
  const std::string rows = answer("settings", to_text(request), "").value_or("");
  std::vector<std::string> paths;
  for (const std::string_view row : model::rows_after(kSettingsHeading, rows)) {
    if (fs::exists(model::Row(row)[0])) paths.push_back(model::Row(row)[0]);
  }
  EXPECT_THAT(paths, testing::ElementsAre("/etc/archive/cert1.pem", "/etc/init.d/web",
                                          "/etc/live/cert.pem", "/etc/web", "/etc/web-users",
                                          "/etc/web/site.conf", "/opt/site/read.key"));
}

TEST_F(ObservedNode, GuessesTheDataOnlyOfAServiceThatWasNeverWatched) {
  for (const char* path : {"/etc", "/var"}) ASSERT_EQ(mount_memory(path), 0);
  services[0].members = {{"m", Member::Kind::kAgent, "/etc/init.d/web"},
                         {"d", Member::Kind::kMount, "/opt/mirror"}};
  services[0].is_new = true;
  write("/var/lib/web/cache/page", "1");
  EXPECT_THAT(describe().findings, testing::IsEmpty());
  write("/var/lib/web/db/rows", "1");
  EXPECT_THAT(describe().findings, testing::ElementsAre(testing::Field(
                                       &model::ReadinessFinding::subject, "/var/lib/web")));
  services[0].is_new = false;
  EXPECT_THAT(describe().findings, testing::IsEmpty());
}

TEST_F(ObservedNode, TakesNeitherSessionsNorAChrootForData) {
  for (const char* path : {"/etc", "/var"}) ASSERT_EQ(mount_memory(path), 0);
  for (const char* path : {"/var/lib/web/sessions/1", "/var/lib/web/etc/services", "/etc/services",
                           "/var/lib/web/etc/own"})
    write(path, "1");
  fs::permissions("/var/lib/web/sessions", fs::perms::sticky_bit | fs::perms::all);
  for (const char* path :
       {"/var/lib/web/sessions/1", "/var/lib/web/etc/services", "/var/lib/web/etc/own"})
    memory.usage.note(path, Access::kWrite, "m");
  describe();
  EXPECT_THAT(memory.usage.written, testing::ElementsAre(testing::Key("/var/lib/web/etc/own")));
}

TEST_F(ObservedNode, FindsTheSessionsOfAUser_ButNotThoseOnAMirror) {
  ASSERT_EQ(mount_memory("/var"), 0);
  for (const std::string name : {"own", "other", "own.before-mirror", "mirrored", "private"}) {
    const std::string folder = "/var/lib/web/" + name;
    write(folder + "/1", "ann");
    ASSERT_EQ(chown((folder + "/1").c_str(), name == "other" ? 34 : 33, 0), 0);
    fs::permissions(folder, fs::perms(name == "private" ? 0755 : 01733));
  }
  Disk disk({"/var/lib/web/mirrored"});
  EXPECT_THAT(find_session_folders(disk, {0, 33}), testing::ElementsAre("/var/lib/web/own"));
}

TEST_F(ObservedNode, RemembersAClosedFileThatIsNamedAfterTheHost) {
  ASSERT_EQ(unshare(CLONE_NEWUTS), 0);
  ASSERT_EQ(sethostname("left", 4), 0);
  services[0].members.push_back({"d", Member::Kind::kMount, "/opt/mirror"});
  write("/opt/mirror/left-bin.1", "1");
  memory.usage.note("/opt/mirror/left-bin.1", Access::kWrite, "m");
  for (int round = 0; round < 2; ++round)
    EXPECT_THAT(own_findings(), testing::ElementsAre("data-outside:/opt/mirror/left-bin.1"));
}

TEST_F(ObservedNode, FindsAServerThatWorksInTheMount_ButNoShell) {
  ASSERT_EQ(unshare(CLONE_NEWNET), 0);
  services[0].members.push_back({"d", Member::Kind::kMount, "/opt/mirror"});
  const fs::path before = fs::current_path();
  fs::create_directory("/opt/mirror");
  fs::current_path("/opt/mirror");
  EXPECT_THAT(own_findings(), testing::IsEmpty());
  const process::UniqueFd server = listen_at(5433);
  EXPECT_THAT(own_findings(), testing::ElementsAre(testing::StartsWith("foreign-process:")));
  fs::current_path(before);
}

TEST_F(ObservedNode, RequiresTheServerOfACheckedPort_IfItIsNoMember) {
  ASSERT_EQ(unshare(CLONE_NEWNET), 0);
  services[0].members = {{"d", Member::Kind::kMount, "/opt/mirror"},
                         {"ip", Member::Kind::kAddress, "192.0.2.9"}};
  process::UniqueFd server = listen_at(8080);
  EXPECT_THAT(describe().needs.gap, testing::HasSubstr("no --check"));
  services[0].members.push_back({"check", Member::Kind::kCheck, "192.0.2.9 8080"});
  const Profile profile = parse_profile(to_text(describe())).value_or(Profile{});
  EXPECT_EQ(profile.needs.gap, "");
  EXPECT_THAT(differences(profile), testing::IsEmpty());
  server = {};
  EXPECT_THAT(differences(profile), testing::SizeIs(1));
}

TEST_F(ObservedNode, DoesNotCompareItsOwnStartConditions) {
  ASSERT_EQ(mount_memory("/etc"), 0);
  const std::string folder = "/etc/systemd/system/dump.service.d";
  const std::string condition = base::cat(folder, "/", model::kConditionDropIn);
  services[0].members = {{"m", Member::Kind::kUnit, "dump.service"}};
  const Profile without = describe();
  write(condition, "[Unit]\n");
  EXPECT_THAT(differences(without), testing::IsEmpty());
  const Profile with = describe();
  fs::remove_all(folder);
  EXPECT_THAT(differences(with), testing::IsEmpty());
  write(folder + "/limits.conf", "");
  EXPECT_THAT(differences(with), testing::ElementsAre(folder));
}

TEST_F(ObservedNode, FindsTheSourceOfAFolderThatAContainerMounts) {
  const auto table = read_mounts("/proc/self/mountinfo");
  const auto opt = std::ranges::find_last(table, "/opt", &mounts::Mount::target);
  ASSERT_FALSE(opt.empty());
  mounts::Mount bound = opt.front();
  bound.root = "/app/rows";
  bound.target = "/rows";
  EXPECT_EQ(Disk({}).source_of(bound), "/opt/app/rows");
}

TEST_F(ObservedNode, HearsWrites_WhileTheReadsPause) {
  ASSERT_EQ(mount_memory("/opt/disk"), 0);
  write("/opt/disk/in", "1");
  auto events = OpenEvents::open();
  if (!events || !events->mark({{"/opt/disk"}})) GTEST_SKIP() << "it needs fanotify and Linux 5.13";
  events->unmark_reads({{"/opt/disk"}});
  const std::ofstream still_open("/opt/disk/new");
  write("/opt/disk/out", read_text("/opt/disk/in"));
  Usage usage;
  events->read([](pid_t pid) { return pid == getpid(); },
               [&](const std::string& path, Access access) { usage.note(path, access, "m"); });
  EXPECT_EQ(usage, (Usage{.written = {{"/opt/disk/new", "m"}, {"/opt/disk/out", "m"}}}));
}

TEST_F(ObservedNode, ReportsEachKindOfLocalDiskOfAGuest) {
  ASSERT_EQ(mount_memory("/etc"), 0);
  const Profile profile = describe_guest(
      "<disk type='file'><source file='/local.img'/></disk><disk type='block'><source "
      "dev='/dev/vg/absent'/></disk>"
      "<disk type='dir'><source dir='/fat'/></disk><filesystem type='mount'><source "
      "dir='/share'/></filesystem>"
      "<disk type='file'><source file='/opt/mirror/a.img'/></disk><disk type='file' "
      "device='cdrom'><source/></disk>"
      "<disk type='network'><source protocol='rbd' name='a'/></disk>");
  std::vector<std::string> paths;
  for (const auto& each : profile.findings) paths.push_back(each.subject);
  EXPECT_THAT(paths, testing::ElementsAre("/local.img", "/dev/vg/absent", "/fat", "/share"));
  EXPECT_EQ(profile.needs.gap, "");
}

TEST_F(ObservedNode, RequiresTheSecretsAndFiltersOfAGuest) {
  ASSERT_EQ(mount_memory("/etc"), 0);
  const Profile profile = describe_guest(
      "<disk type='network'><source protocol='rbd'><auth><secret "
      "uuid='1-2'/></auth></source></disk>"
      "<interface type='user'><filterref filter='clean'/></interface>");
  EXPECT_THAT(differences(profile), testing::ElementsAre("/etc/libvirt/nwfilter/clean.xml", "1-2"));
  write("/etc/libvirt/nwfilter/clean.xml", "");
  write("/etc/libvirt/secrets/1-2.xml", "<secret><uuid>1-2</uuid></secret>");
  EXPECT_THAT(differences(profile), testing::IsEmpty());
}

TEST_F(ObservedNode, LeavesTheStandbyUnknown_IfItCannotExamineAPartOfAGuest) {
  ASSERT_EQ(mount_memory("/etc"), 0);
  for (const auto& [devices, word] : std::map<std::string, std::string>{
           {"<disk type='nvme'><source type='pci'/></disk>", "nvme"},
           {"<disk type='volume'><source pool='absent' volume='a'/></disk>", "pool absent"},
           {"<disk type='network'><source protocol='nbd'><host socket='/a'/></source></disk>",
            "network"},
           {"<disk type='file'><source file='/opt/in-memory.img'/></disk>", "/opt/in-memory.img"},
           {"<hostdev type='usb'/>", "hostdev"},
           {"<serial type='dev'/>", "serial"},
           {"<future/>", "future"}}) {
    const Profile profile = describe_guest(devices);
    Survey survey(caches, node, cluster, services);
    const model::ServiceReadiness readiness =
        judge_standby(survey, services[0], profile, standby_memory);
    EXPECT_FALSE(readiness.is_complete) << devices;
    EXPECT_THAT(readiness.gap, testing::HasSubstr(word));
  }
}

TEST(ObservedProfile, OfRelease6_StaysCompleteOrIncomplete) {
  const auto gap = [](std::string_view text) {
    return parse_profile(text).transform([](const Profile& profile) { return profile.needs.gap; });
  };
  EXPECT_EQ(gap("observer-profile,1 service,web,a,k,,,1"), "");
  EXPECT_EQ(gap("observer-profile,1 service,web,a,k"), "the survey of a is incomplete");
  EXPECT_EQ(to_text(Profile{"web", "a", "k"}), "observer-profile,1 service,web,a,k,,,1");
}

TEST_F(ObservedNode, ComparesAWholeApplication_WithoutItsLogsAndData) {
  const std::vector<std::string> others = {"/opt/app/unused.py", "/opt/app/logs/out",
                                           "/opt/app/state"};
  for (const std::string& path : others) write(path, "1");
  write("/opt/app/main.py", "");
  memory.usage.note("/opt/app/main.py", Access::kRead, "m");
  memory.usage.note("/opt/app/state", Access::kWrite, "m");
  const Profile profile = describe(Caller::kCommand);
  for (const std::string& path : others) write(path, "2");
  EXPECT_THAT(differences(profile), testing::ElementsAre("/opt/app/unused.py"));
}

TEST_F(ObservedNode, ComparesAWholeSite_ButNotItsNeighbours) {
  for (const char* path : {"/etc", "/home", "/srv", "/usr/local", "/var"})
    ASSERT_EQ(mount_memory(path), 0);
  const std::vector<std::string> sites = {"/home/ann/blog", "/srv/shop", "/usr/local/wiki",
                                          "/var/www/news"};
  const std::vector<std::string> others = {"/home/ann", "/srv", "/usr/local/bin", "/var/www"};
  std::string settings;
  std::vector<std::string> unused;
  for (const auto* folders : {&sites, &others}) {
    for (const std::string& folder : *folders) {
      settings += "root " + folder + ";\n";
      write(folder + "/index", "");
      memory.usage.note(folder + "/index", Access::kRead, "m");
      write(unused.emplace_back(folder + "/pages/about"), "");
    }
  }
  write("/etc/web.conf", settings);
  services[0].members = {{"m", Member::Kind::kAgent, "/bin/true", {"/etc/web.conf"}}};
  const Profile profile = describe(Caller::kCommand);
  for (const std::string& path : unused) fs::remove(path);
  unused.resize(sites.size());
  EXPECT_EQ(differences(profile), unused);
}

TEST_F(ObservedNode, PrefersTheFilesNearThoseInUse_IfAnApplicationHasTooMany) {
  for (std::size_t i = 0; i < kMostFiles; ++i) {
    write(base::cat("/opt/app/1/", i), "");
    write(base::cat("/opt/app/2/modules/", i / 100, "/", i), "");
  }
  write("/opt/app/2/main.js", "");
  write("/opt/app/2/views/invoice", "1");
  memory.usage.note("/opt/app/2/main.js", Access::kRead, "m");
  const Profile profile = describe(Caller::kCommand);
  write("/opt/app/2/views/invoice", "2");
  EXPECT_THAT(differences(profile), testing::ElementsAre("/opt/app/2/views/invoice"));
}

TEST_F(ObservedNode, RequiresTheFolderAboveANamedCache_ButNotTheCache) {
  for (const char* path : {"/usr/local", "/var"}) ASSERT_EQ(mount_memory(path), 0);
  write("/usr/local/etc/web.conf", "cache /var/cache/web/pages;\ncache /var/cache/own;\n");
  write("/var/cache/web/pages/1", "");
  write("/var/cache/own/1", "");
  memory.usage.note("/usr/local/etc/web.conf", Access::kRead, "m");
  const Profile profile = describe();
  fs::remove_all("/var/cache/own");
  fs::remove_all("/var/cache/web/pages");
  EXPECT_THAT(differences(profile), testing::IsEmpty());
  fs::remove("/var/cache/web");
  EXPECT_THAT(differences(profile), testing::ElementsAre("/var/cache/web"));
}

TEST_F(ObservedNode, RequiresTheLinkFromANamedDataDirectoryToTheMirror) {
  for (const char* path : {"/usr/local", "/var"}) ASSERT_EQ(mount_memory(path), 0);
  write("/usr/local/etc/web.conf", "dir /var/lib/web\nstate /var/lib/own\n");
  write("/opt/mirror/rows", "1");
  write("/var/lib/own/state", "1");
  fs::create_symlink("/opt/mirror", "/var/lib/web");
  memory.usage.note("/usr/local/etc/web.conf", Access::kRead, "m");
  const Profile profile = describe();
  fs::remove_all("/var/lib/own");
  EXPECT_THAT(differences(profile), testing::IsEmpty());
  fs::remove("/var/lib/web");
  fs::create_directory("/var/lib/web");
  EXPECT_THAT(differences(profile), testing::ElementsAre("/var/lib/web"));
}

TEST_F(ObservedNode, DoesNotCompareTheDataOfAClonesInstances) {
  ASSERT_EQ(mount_memory("/var"), 0);
  write("/var/lib/db/wal/1", "one");
  memory.usage.note("/var/lib/db/wal/1", Access::kRead, "m");
  EXPECT_TRUE(describe().needs.files.contains("/var/lib/db/wal/1"));
  services[0].is_cloned = true;
  EXPECT_FALSE(describe().needs.files.contains("/var/lib/db/wal/1"));
}

TEST_F(ObservedNode, ComparesTheCapabilitiesOfAProgram) {
  write("/opt/server", "");
  fs::permissions("/opt/server", fs::perms::owner_all);
  // Revision 2, with cap_net_bind_service=ep.
  const std::array<std::uint8_t, 20> value = {1, 0, 0, 2, 0, 4};
  if (setxattr("/opt/server", "security.capability", value.data(), value.size(), 0) != 0)
    GTEST_SKIP() << "it needs file capabilities";
  memory.usage.note("/opt/server", Access::kRead, "m");
  const Profile profile = describe();
  EXPECT_THAT(differences(parse_profile(to_text(profile)).value_or(Profile{})), testing::IsEmpty());
  ASSERT_EQ(removexattr("/opt/server", "security.capability"), 0);
  EXPECT_THAT(differences(profile), testing::ElementsAre("/opt/server"));
}

TEST_F(ObservedNode, FindsExtraSettings_ButNotTheOwnHostName) {
  ASSERT_EQ(unshare(CLONE_NEWUTS), 0);
  ASSERT_EQ(sethostname("left", 4), 0);
  write("/opt/etc/main.cf", "name = left.example\n");
  services[0].paths = {"/opt/etc"};
  const Profile profile = describe();
  ASSERT_EQ(sethostname("right", 5), 0);
  write("/opt/etc/main.cf", "name = right.example\n");
  write("/opt/etc/main.cf~", "");
  write("/opt/etc/extra.cf", "");
  EXPECT_THAT(differences(profile), testing::ElementsAre("/opt/etc/extra.cf"));
}

TEST_F(ObservedNode, PublishesOnlyKeyedDigests) {
  write("/opt/password", "sesame");
  services[0].paths = {"/opt/password"};
  const Profile profile = describe();
  EXPECT_EQ(to_text(profile).find("sesame"), std::string::npos);
  node.key = "another";
  EXPECT_NE(describe().needs.files, profile.needs.files);
  EXPECT_THAT(differences(profile), testing::IsEmpty());
}

TEST_F(ObservedNode, NeverEntersAMountOfTheCluster_NotEvenThroughALink) {
  write("/opt/mirror/data/file", "1");
  fs::create_symlink("mirror/data", "/opt/link");
  fs::create_symlink("loop", "/opt/loop");
  Disk disk(cluster.mounts);
  EXPECT_EQ(disk.resolve("/opt/link/file").path, "/opt/mirror");
  EXPECT_FALSE(disk.status_of("/opt/link/file"));
  EXPECT_FALSE(disk.resolve("/opt/loop/file").is_readable());
}

TEST_F(ObservedNode, CountsTheSourceOfABindMountAsThatMount) {
  write("/opt/source/file", "1");
  fs::create_directory("/opt/mirror");
  ASSERT_EQ(mount("/opt/source", "/opt/mirror", nullptr, MS_BIND, nullptr), 0);
  EXPECT_FALSE(Disk(cluster.mounts).status_of("/opt/source/file"));
}

TEST_F(ObservedNode, HearsOpens_WithoutKeepingTheMountBusy) {
  ASSERT_EQ(mount_memory("/opt/disk"), 0);
  write("/opt/disk/in", "1");
  auto events = OpenEvents::open();
  if (!events || !events->mark({{"/opt/disk"}})) GTEST_SKIP() << "it needs fanotify and Linux 5.13";
  write("/opt/disk/new.tmp", read_text("/opt/disk/in"));
  fs::rename("/opt/disk/new.tmp", "/opt/disk/out");
  Usage usage;
  events->read([](pid_t pid) { return pid == getpid(); },
               [&](const std::string& path, Access access) { usage.note(path, access, "m"); });
  EXPECT_EQ(usage, (Usage{.read = {{"/opt/disk/in", "m"}}, .written = {{"/opt/disk/out", "m"}}}));
  write("/opt/disk/unread", "1");
  EXPECT_EQ(umount("/opt/disk"), 0);
}

TEST_F(ObservedNode, SeesTheFilesThatAProcessHasOpenAlready) {
  write("/opt/site/in", "1");
  const std::ifstream in("/opt/site/in");
  const std::ofstream log("/opt/site/access.log");
  ProcessSample sample;
  sample_processes({getpid()}, "m", sample);
  EXPECT_TRUE(sample.usage.read.contains("/opt/site/in"));
  EXPECT_TRUE(sample.usage.log_folders.contains("/opt/site"));
  EXPECT_TRUE(sample.groups.contains(getgid()));
}

TEST_F(ObservedNode, ReportsAReadOnlySystemDisk) {
  ASSERT_EQ(mount_memory("/var"), 0);
  fs::create_directories("/var/lib/corosync");
  EXPECT_THAT(probe_system_disk("a"), testing::IsEmpty());
  EXPECT_EQ(mount(nullptr, "/var", nullptr, MS_REMOUNT | MS_RDONLY, nullptr), 0);
  EXPECT_EQ(probe_system_disk("a").size(), 1U);
  EXPECT_EQ(umount("/var"), 0);
}

TEST_F(ObservedNode, ReportsAHostNameThatARunningMirrorDoesNotKnow) {
  ASSERT_EQ(unshare(CLONE_NEWUTS), 0);
  ASSERT_EQ(mount_memory("/etc"), 0);
  ASSERT_EQ(mount_memory("/dev"), 0);
  write("/etc/drbd.d/db.res", "resource db { device /dev/drbd0; on a { } on b { } }");
  ASSERT_EQ(sethostname("a.org", 5), 0);
  EXPECT_FALSE(probe_host_name("a"));
  write("/dev/drbd0", "");
  EXPECT_EQ(probe_host_name("a").value_or(model::ReadinessFinding()).repair,
            "hostnamectl set-hostname a");
  EXPECT_EQ(sethostname("a", 1), 0);
  EXPECT_FALSE(probe_host_name("a"));
  EXPECT_EQ(umount("/dev"), 0);
  EXPECT_EQ(umount("/etc"), 0);
}

TEST_F(ObservedNode, KnowsThePackageOfAFile_UnlessItWasEdited) {
  write("/opt/dpkg/status",
        "Package: app\nStatus: install ok installed\nArchitecture: amd64\nVersion: 1\n\n"
        "Package: old\nStatus: deinstall ok config-files\nVersion: 1\n\n"
        "Package: common\nStatus: install ok installed\nArchitecture: all\nSource: app "
        "(1)\nVersion: 1\nConffiles:\n /etc/app/a " +
            base::md5_hex("a") + "\n");
  write("/opt/dpkg/info/app:amd64.list", "/lib/app.service\n/etc/default/app\n");
  write("/opt/dpkg/info/common.list", "/etc/app/a\n");
  Packages packages("/opt");
  packages.refresh();
  packages.look_up({"/usr/lib/app.service", "/etc/app/a"});
  EXPECT_THAT(packages.settings_beside("/usr/lib/app.service", caches.queries),
              testing::ElementsAre("/etc/app"));
  EXPECT_EQ(packages.package_of("/etc/app/a", base::md5_hex("a")), "common");
  EXPECT_EQ(packages.package_of("/etc/app/a", base::md5_hex("b")), "");
  EXPECT_FALSE(packages.find("old"));
}

TEST_F(ObservedNode, KnowsThePackageWhoseScriptHasMadeAFile) {
  write("/opt/dpkg/status",
        "Package: app\nStatus: install ok installed\nArchitecture: amd64\nVersion: 1-2+b1\n");
  write("/opt/dpkg/info/app:amd64.list", "/usr/bin/app\n");
  write("/opt/dpkg/info/app:amd64.postinst", "DATABASE=/etc/appdb2\n");
  Packages packages("/opt");
  packages.refresh();
  const UnixTime installed = packages.find("app").value_or(Package()).installed;
  EXPECT_EQ(packages.maker_of("/etc/appdb2", installed + 5, 60), "app");
  EXPECT_EQ(packages.maker_of("/etc/appdb2", installed + 500, 60), "");
  EXPECT_EQ(packages.maker_of("/etc/appdb", installed + 5, 60), "");
  EXPECT_EQ(packages.versions().at("app"), "1-2");
}

TEST_F(ObservedNode, FindsTheMakerOfAFile_WhenItsScriptRanLongAfterTheUnpacking) {
  write("/opt/dpkg/status", "Package: app\nStatus: install ok installed\nArchitecture: arm64\n");
  write("/opt/dpkg/info/app.list", "");
  write("/opt/dpkg/info/app.postinst", "DATABASE=/etc/appdb2\n");
  write("/opt/dpkg.log.1",
        "2020-01-10 09:04:19 configure app:arm64 1 <none>\n"
        "2020-01-10 09:04:19 status half-configured app:arm64 1\n"
        "2020-01-10 09:04:27 status installed app:arm64 1\n"
        "2020-01-10 09:20:00 trigproc app:arm64 1 <none>\n"
        "2020-01-10 09:20:01 status installed app:arm64 1\n");
  Packages packages("/opt", "/opt/dpkg.log");
  packages.refresh();
  std::tm local{};
  local.tm_isdst = -1;
  strptime("2020-01-10 09:04:22", "%F %T", &local);
  const UnixTime written = std::mktime(&local);
  EXPECT_EQ(packages.maker_of("/etc/appdb2", written, 60), "app");
  EXPECT_FALSE(packages.was_configuring("app", written - 10));
  EXPECT_FALSE(packages.was_configuring("app", written + 10)) << "a person's edit";
}

TEST_F(ObservedNode, RemembersAcrossARestart_AndLeavesALaterFormatAlone) {
  write("/opt/state/new", "observer-memory,2");
  MemoryStore store("/opt/state");
  for (const char* name : {"web", "new", "removed"})
    store.of(name).usage.note("/etc/a", Access::kRead, "m");
  store.save();
  store.keep_only(services);
  EXPECT_EQ(MemoryStore("/opt/state").of("web"), store.of("web"));
  EXPECT_EQ(read_text("/opt/state/new"), "observer-memory,2");
  EXPECT_FALSE(fs::exists("/opt/state/removed"));
}

}  // namespace
}  // namespace systole::observer
