// The choice of a mirror's link, its encryption, and the end of a mirror.

#include <gmock/gmock.h>

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/mirrors/disk.h"
#include "crmd/admin/mirrors/link.h"
#include "lib/base/strings.h"
#include "tests/unit/crmd/admin/machines/fault_fixture.h"

namespace systole::crmd::fake {
namespace {

using mirrors::Exposure;
using testing::HasSubstr;

/// Both nodes have the clients' network on eth0, a cable on eth1, and a routed network on eth2.
mirrors::ChosenLink choose_among(const std::vector<mirrors::LinkAddresses>& links,
                                 const Words& services, std::string_view routes = "") {
  std::vector<mirrors::NodeNetworks> nodes;
  for (const char* n : {"1", "2"}) {
    nodes.push_back(mirrors::parse_networks(
        base::cat("1: lo    inet 127.0.0.1/8 scope host lo\\ valid_lft forever\n",
                  "2: eth0    inet 192.0.2.", n, "/24 scope global eth0\n",
                  "2: eth0    inet 10.9.0.", n, "/24 scope global eth0\n",
                  "3: eth1    inet 10.1.0.", n, "/30 scope global eth1\n",
                  "3: eth1    inet6 fd00::", n, "/64 scope global\n", "4: eth2    inet 10.2.", n,
                  ".1/24 scope global eth2\n"),
        routes));
  }
  return mirrors::choose_link(links, nodes, services);
}

TEST(LinkChoice, AvoidsTheClients_InAnyOrder) {
  const mirrors::LinkAddresses clients = {"192.0.2.1", "192.0.2.2"};
  const mirrors::LinkAddresses routed = {"10.2.1.1", "10.2.2.1"};
  for (const mirrors::LinkAddresses& cable :
       {Words{"10.1.0.1", "10.1.0.2"}, Words{"fd00::1", "fd00::2"}}) {
    for (const auto& links :
         {std::vector{cable, routed, clients}, std::vector{clients, cable, routed}}) {
      const mirrors::ChosenLink link = choose_among(links, {"192.0.2.100"});
      EXPECT_EQ(link.addresses, cable);
      EXPECT_FALSE(link.needs_encryption());
    }
  }
  const mirrors::ChosenLink link = choose_among({routed, clients}, {"192.0.2.100/24"});
  EXPECT_EQ(link.addresses, routed);
  EXPECT_TRUE(link.needs_encryption());
}

TEST(LinkChoice, ASecondSubnetOnTheClientsInterfaceIsNotPrivate) {
  EXPECT_EQ(choose_among({{"10.9.0.1", "10.9.0.2"}}, {"192.0.2.100"}).exposure, Exposure::kClients);
}

TEST(LinkChoice, TheDefaultRouteDecides_WithoutAServiceAddress) {
  const std::vector<mirrors::LinkAddresses> links = {{"10.1.0.1", "10.1.0.2"},
                                                     {"192.0.2.1", "192.0.2.2"}};
  const mirrors::ChosenLink link = choose_among(links, {}, "default via 192.0.2.254 dev eth0\n");
  EXPECT_EQ(link.addresses, links.front());
  EXPECT_FALSE(link.needs_encryption());
  EXPECT_TRUE(choose_among(links, {}).needs_encryption());
}

TEST(MirrorDisk, HoldsExactlyWhatDrbdLeaves) {
  // The sizes of DRBD 8.4's devices on disks of 320 MiB, 384 MiB and 1 GiB.
  for (const auto& [mib, kib] :
       {std::pair<std::uint64_t, std::uint64_t>{320, 327632}, {384, 393168}, {1024, 1048508}}) {
    const mirrors::Disk disk{.title = "sdb", .path = "/dev/sdb", .size = mib << 20U};
    EXPECT_TRUE(mirrors::require_room(disk, kib << 10U).ok()) << mib;
    EXPECT_FALSE(mirrors::require_room(disk, (kib + 4) << 10U).ok()) << mib;
  }
}

constexpr const char* kTunnelFile = "/etc/drbd.d/web.tunnel";
constexpr const char* kAddCable = "cluster link add node1=203.0.113.11 node2=203.0.113.12";

class MirrorLinkCommands : public FaultFixture {
 protected:
  void SetUp() override {
    given_fenced_pair();
    for (Host* node : nodes()) {
      node->memory["disk size"] = "1024";
      node->memory["default route"] = "default via 192.0.2.1 dev net192\n";
      for (const std::string& path :
           Words{"/usr/lib/ocf/resource.d/linbit/drbd", "/usr/lib/drbd/crm-fence-peer.sh",
                 std::string(mirror::kProgramPath)})
        node->put(path, "");
    }
    host("node1").put("/srv/data/page", "the user's data");
  }

  std::array<Host*, 2> nodes() { return {&host("node1"), &host("node2")}; }
  static std::string with_consent(std::string_view line) { return base::cat(line, kConsent); }
  static std::string add_mirror() {
    return with_consent("service add web --mirror /dev/sdb,/srv/data --unit nginx");
  }

  void given_plain_mirror() {
    given(add_mirror());
    for (Host* node : nodes()) {
      node->files.erase(kTunnelFile);
      node->memory.erase("tunnel");
    }
  }

  void expect_link(std::string_view address, bool is_encrypted) {
    for (const Host* node : nodes()) {
      EXPECT_THAT(node->recall("resource"), HasSubstr(base::cat(address, ":7789;")));
      const auto tunnel = mirror::parse_tunnel(node->recall("tunnel"));
      ASSERT_EQ(tunnel.has_value(), is_encrypted);
      if (!tunnel) continue;
      EXPECT_TRUE(tunnel->is_used);
      EXPECT_EQ(tunnel->peer_of("node1")->address, address);
      EXPECT_EQ(node->files.at(kTunnelFile).info.mode, 0600U);
    }
  }
};

TEST_F(MirrorLinkCommands, AddEncryptsTheOnlyLink) {
  EXPECT_TRUE(given(add_mirror()).says("WireGuard encrypts it, on UDP port 7789"));
  expect_link("192.0.2.12", true);
  expect_unchanged_by(with_consent("mirror link web"));
}

TEST_F(MirrorLinkCommands, AddChangesNothing_IfThePortIsClosed) {
  host("node2").memory["closed ports"] = "yes";
  const Outcome encrypted = run(add_mirror() + " --force");
  EXPECT_TRUE(encrypted.says("needs UDP port 7789 from 192.0.2.11 to 192.0.2.12")) << encrypted.err;
  EXPECT_EQ(encrypted.changes, Words());
  host("node2").memory.erase("closed ports");
  given(kAddCable);
  host("node2").memory["closed ports"] = "yes";
  const Outcome plain = run(add_mirror());
  EXPECT_TRUE(plain.says("needs TCP port 7789 from 203.0.113.11 to 203.0.113.12")) << plain.err;
  EXPECT_EQ(plain.changes, Words());
}

TEST_F(MirrorLinkCommands, NoNodeSendsIntoATunnelThatItsPeerLacks) {
  given_plain_mirror();
  const auto check = [this](const Fault&, const Outcome&) {
    const auto first = mirror::parse_tunnel(host("node1").text(kTunnelFile));
    const auto second = mirror::parse_tunnel(host("node2").text(kTunnelFile));
    if (!(first && first->is_used) && !(second && second->is_used)) return;
    EXPECT_TRUE(first && second && first->ends == second->ends);
  };
  // A command that is cut off between the last file and its effect leaves that to the next start.
  const auto files = [](const World& world) {
    Facts state = visible_state(world);
    std::erase_if(state, [](const auto& fact) { return fact.first.ends_with(" tunnel"); });
    return state;
  };
  expect_survives_faults(with_consent("mirror link web"),
                         {.after_failure = check, .goal_of = files});
  expect_link("192.0.2.12", true);
}

TEST_F(MirrorLinkCommands, TheEncryptionFollowsTheLinks) {
  given(add_mirror());
  given(kAddCable);
  expect_link("203.0.113.12", false);
  given("cluster link remove 1");
  expect_link("192.0.2.12", true);
  host("node2").addresses.insert("192.0.2.22");
  given("cluster address node2=192.0.2.22");
  expect_link("192.0.2.22", true);
}

TEST_F(MirrorLinkCommands, LinkMovesAMirrorToTheCable) {
  given(add_mirror());
  const World with_one_link = world();
  given(kAddCable);
  for (const char* name : {"node1", "node2"}) {
    for (const char* path : {kTunnelFile, "/etc/drbd.d/web.res"})
      host(name).put(with_one_link.hosts.at(name).files.at(path));
    for (const char* key : {"tunnel", "resource"})
      host(name).memory[key] = with_one_link.hosts.at(name).recall(key);
  }
  expect_survives_faults(with_consent("mirror link web"));
  expect_link("203.0.113.12", false);
}

TEST_F(MirrorLinkCommands, ReplaceBringsTheTunnel) {
  given(add_mirror());
  for (const char* key : {"role", "resource", "mirror size", "file system", "tunnel"})
    host("node2").memory.erase(key);
  host("node2").files.erase(kTunnelFile);
  given(with_consent("mirror replace web node2 /dev/sdc"));
  expect_link("192.0.2.12", true);
}

TEST_F(MirrorLinkCommands, DeleteShowsTheFiles_AndFreesTheDisks) {
  given(add_mirror());
  EXPECT_TRUE(run(with_consent("mirror delete web --force")).says("first remove its service"));
  given(with_consent("service remove web"));
  for (Host* node : nodes()) node->memory.erase("role");
  const std::string records = "/var/lib/systole/mirror-disks";
  for (const char* name : {"/web.disk", "/web.disk-count", "/web.disk-2.disk"})
    host("node1").put(records + name, "");
  const Outcome asked = run("mirror delete web --yes");
  EXPECT_TRUE(asked.code != 0 && asked.says("It has 4 KiB: page.")) << asked.out;
  EXPECT_EQ(asked.changes, Words());
  expect_survives_faults(with_consent("mirror delete web"));
  EXPECT_EQ(host("node1").tree(records), (Words{records, records + "/web.disk-2.disk"}));
  for (const Host* node : nodes()) {
    EXPECT_EQ(node->recall("file system") + node->recall("mirror size") + node->recall("tunnel"),
              "");
    EXPECT_EQ(node->tree("/etc/drbd.d"), Words{"/etc/drbd.d"});
  }
}

TEST_F(MirrorLinkCommands, DeleteLeavesADiskThatIsNotTheCopy) {
  given(add_mirror());
  given(with_consent("service remove web"));
  for (Host* node : nodes()) node->memory.erase("role");
  host("node2").memory["disk facts"] = "systole-disk-facts-1 file-system=other metadata";
  EXPECT_TRUE(given(with_consent("mirror delete web")).says("node2 finds no copy"));
  EXPECT_NE(host("node2").recall("file system"), "");
}

}  // namespace
}  // namespace systole::crmd::fake
