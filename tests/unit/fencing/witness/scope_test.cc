#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "lib/base/strings.h"
#include "lib/cib/witness_scope.h"
#include "lib/xml/document.h"

namespace systole::witness {
namespace {

using testing::ElementsAre;

std::string pair_in(std::string_view set, std::string_view name, std::string_view value = "true") {
  return base::cat("<", set, "_attributes><nvpair name='", name, "' value='", value, "'/></", set,
                   "_attributes>");
}

std::string primitive_of(std::string_view type, const std::string& inside = "",
                         std::string_view agent = "class='ocf' provider='systole'") {
  return base::cat("<primitive id='", type, "' type='", type, "' ", agent, ">", inside,
                   "</primitive>");
}

std::string consent() {
  return pair_in("meta", "writes-only-to-mirror");
}

cib::WitnessScope scope_with(const std::string& members, const std::string& others = "") {
  const auto document = xml::Document::parse(base::cat(
      "<cib><configuration><resources><clone id='db-mirror'>",
      primitive_of("mirror", pair_in("instance", "resource", "db")), "</clone><group id='db'>",
      members, "</group>", others, "</resources></configuration></cib>"));
  return cib::read_witness_scope(document->root());
}

TEST(WitnessScope, CoversAMirroredService_AndExemptsAStatelessOne) {
  const cib::WitnessScope scope =
      scope_with(primitive_of("filesystem", pair_in("instance", "device", "/dev/drbd0")) +
                     primitive_of("ip") + primitive_of("pg", consent(), "class='systemd'"),
                 primitive_of("haproxy", pair_in("meta", "stateless"), "class='systemd'"));
  EXPECT_TRUE(scope.uncovered.empty());
  EXPECT_THAT(scope.units, ElementsAre("pg"));
  EXPECT_THAT(scope.mirrors, ElementsAre("db"));
  EXPECT_THAT(scope.exempt, ElementsAre("mirror", "haproxy"));
  EXPECT_FALSE(scope.has_unmirrored_service);
}

std::string mount_of(std::string_view device, std::string_view directory, std::string_view type) {
  return primitive_of("filesystem", pair_in("instance", "device", device) +
                                        pair_in("instance", "directory", directory) +
                                        pair_in("instance", "fstype", type));
}

TEST(WitnessScope, CoversTheFurtherDirectoriesOfAMirror_ButNoOtherBindMount) {
  const std::string first = mount_of("/dev/drbd0", "/srv/a", "ext4");
  EXPECT_THAT(scope_with(first + mount_of("/srv/a/inside/b", "/srv/b", "none") +
                         mount_of("cover", "/srv/a/inside", "tmpfs"))
                  .uncovered,
              testing::IsEmpty());
  for (const char* source : {"/srv/ab", "/mnt/shared/b", "/srv/a/../shared"})
    EXPECT_EQ(scope_with(first + mount_of(source, "/srv/b", "none")).uncovered.size(), 1U)
        << source;
}

TEST(WitnessScope, ExemptsNothingThatARuleCanMakeWaitForFencing) {
  const std::string ruled =
      "<meta_attributes score='9'><rule/><nvpair name='requires' "
      "value='fencing'/></meta_attributes>";
  const cib::WitnessScope scope = scope_with(
      "",
      primitive_of("haproxy", pair_in("meta", "requires", "nothing") + ruled, "class='systemd'"));
  EXPECT_THAT(scope.exempt, ElementsAre("mirror"));
  EXPECT_EQ(scope.uncovered.size(), 1U);
}

TEST(WitnessScope, CoversNothingElse_EvenWithConsent) {
  for (const std::string& member :
       {primitive_of("filesystem", consent() + pair_in("instance", "device", "/dev/sdb")),
        primitive_of("filesystem", pair_in("meta", "stateless")),
        primitive_of("IPaddr2", consent(), "class='ocf' provider='heartbeat'"),
        primitive_of("data.mount", consent(), "class='systemd'"), primitive_of("vm", consent()),
        consent() + primitive_of("nginx", "", "class='systemd'")}) {
    EXPECT_EQ(scope_with(member).uncovered.size(), 1U) << member;
  }
  EXPECT_EQ(scope_with("", "<master id='m'>" + primitive_of("pgsql", consent()) +
                               "</master><bundle id='b'/>")
                .uncovered.size(),
            2U);
}

constexpr std::string_view kHeartbeat = "class='ocf' provider='heartbeat'";

std::string clone_of(const std::string& inside) {
  return "<clone id='c'>" + inside + "</clone>";
}

TEST(WitnessScope, NeverCoversAGuestOrStorage) {
  std::vector<std::string> members;
  for (const char* type : {"VirtualDomain", "Xen", "lxc", "ZFS", "Raid1", "iSCSILogicalUnit",
                           "LVM-activate", "nvmet-port", "sg_persist", "rabbitmq-cluster"})
    members.push_back(primitive_of(type, consent(), kHeartbeat));
  for (const char* unit : {"lxc@db.service", "systemd-nspawn@db", "zfs-import-cache", "tgt"})
    members.push_back(primitive_of(unit, consent(), "class='systemd'"));
  members.push_back(primitive_of("VirtualDomain", consent(), "class='ocf' provider='site'"));
  members.push_back(primitive_of("own", consent() + pair_in("meta", "allow-migrate"),
                                 "class='ocf' provider='site'"));
  for (const std::string& member : members) {
    for (const cib::WitnessScope& scope : {scope_with(member), scope_with("", clone_of(member))}) {
      ASSERT_EQ(scope.uncovered.size(), 1U) << member;
      EXPECT_FALSE(scope.uncovered[0].needs_only_consent) << member;
    }
  }
}

TEST(WitnessScope, NeedsNoConsent_ForAResourceThatSharesNoData) {
  const std::string ping = primitive_of("ping", "", "class='ocf' provider='pacemaker'");
  const std::string nginx = primitive_of("nginx", "", "class='systemd'");
  EXPECT_TRUE(scope_with("", clone_of(ping)).uncovered.empty());
  EXPECT_TRUE(scope_with("", clone_of(nginx)).uncovered.empty());
  EXPECT_TRUE(scope_with(primitive_of("MailTo", "", kHeartbeat)).uncovered.empty());
  for (const std::string& inside :
       {pair_in("meta", "clone-max", "1") + nginx, pair_in("meta", "globally-unique") + nginx,
        primitive_of("ping", "", "class='ocf' provider='site'"),
        primitive_of("nginx", pair_in("meta", "writes-only-to-mirror", "false"), kHeartbeat)}) {
    EXPECT_EQ(scope_with("", clone_of(inside)).uncovered.size(), 1U) << inside;
  }
}

}  // namespace
}  // namespace systole::witness
