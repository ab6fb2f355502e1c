#include <gtest/gtest.h>
#include <sched.h>
#include <filesystem>

#include "agents/guard/leased_addresses.h"
#include "fencing/witness/shared_link.h"
#include "lib/netlink/links.h"
#include "lib/process/boot_clock.h"

namespace systole::witness {
namespace {

/// An IPv4 and an IPv6 address of a service, beside the node's own, on the real kernel.
struct Leases : testing::Test {
  void SetUp() override {
    if (unshare(CLONE_NEWNET) != 0) GTEST_SKIP() << "creating a network namespace needs root";
    ASSERT_NE(mkdtemp(folder.data()), nullptr);
    ASSERT_TRUE(
        holds("ip link add e0 type veth peer name e1 && ip link set e0 up && ip link set e1 up && "
              "ip addr add 192.0.2.1/24 dev e0 && ip addr add 192.0.2.9/24 dev e0 label e0:web && "
              "ip addr add 2001:db8::1/64 dev e0 nodad && ip addr add 2001:db8::9/64 dev e0 nodad "
              "preferred_lft 0"));
    socket = netlink::Socket::open(netlink::Protocol::kRoute);
    for (const char* text : {"192.0.2.9", "2001:db8::9"}) {
      const auto address = netlink::IpAddress::parse(text).value_or(netlink::IpAddress());
      claims.push_back({address, address.is_ipv6() ? 64 : 24,
                        netlink::find_link(*socket, "e0")->index, false, 0, "web"});
    }
    ASSERT_TRUE(native::ip::write_claims(folder, claims));
  }

  void TearDown() override { std::filesystem::remove_all(folder); }

  static bool holds(const char* command) { return std::system(command) == 0; }

  /// Returns the notes of a guard that had no lease.
  std::vector<std::string> let_them_expire() {
    LeasedAddresses addresses(*socket, folder, {});
    addresses.follow({});
    EXPECT_TRUE(
        holds("for i in $(seq 300); do ip addr | grep -qE '(2[.]|db8::)9/' || exit 0; sleep 0.1; "
              "done; exit 1"));
    EXPECT_FALSE(addresses.follow({}));
    EXPECT_EQ(addresses.count(), 2U);
    std::vector<std::string> notes;
    addresses.add_notes(notes);
    return notes;
  }

  std::string folder = "/tmp/leases-XXXXXX";
  base::Result<netlink::Socket> socket{base::Errc::kIo, "not open"};
  native::ip::Claims claims;
  Board leased{.lease_end = process::time_since_boot() + std::chrono::hours(1)};
};

TEST_F(Leases, ExpireAndReturn_AndLeaveTheNodesRouteAlone) {
  LeasedAddresses next(*socket, folder, let_them_expire());
  EXPECT_TRUE(holds("ip -6 route show 2001:db8::/64 | grep -qv expires"));
  EXPECT_TRUE(next.follow(leased));
  EXPECT_TRUE(
      holds("ip addr | grep -q 'dynamic e0:web' && ip addr | grep db8::9/ | grep deprecated | grep "
            "-q dynamic"));
  next.follow({.is_armed = false});
  next.follow({.is_armed = false});
  EXPECT_EQ(next.count(), 0U);
  EXPECT_TRUE(holds("ip addr | grep -q e0:web && ! ip addr | grep -q dynamic"));
}

TEST_F(Leases, EndAtOnceInAHold_AndReturn) {
  LeasedAddresses addresses(*socket, folder, {});
  addresses.follow(leased);
  addresses.follow({.report = {.is_held = true}});
  EXPECT_FALSE(holds("ip addr | grep -qE '(2[.]|db8::)9/'"));
  EXPECT_TRUE(addresses.follow(leased));
  EXPECT_TRUE(holds("[ $(ip addr | grep -cE '(2[.]|db8::)9/') = 2 ]"));
}

TEST_F(Leases, GetAShorterLifetime_WhenTheToleranceFalls) {
  LeasedAddresses addresses(*socket, folder, {});
  addresses.follow(leased);
  addresses.follow({.lease_end = process::time_since_boot() + std::chrono::seconds(3)});
  EXPECT_FALSE(holds("ip addr | grep -qE 'valid_lft [0-9][0-9]sec'"));
}

/// IPsrcaddr makes such routes.
TEST_F(Leases, KeepAndRestoreTheRoutes_ThatHaveThemAsTheirSource) {
  ASSERT_TRUE(
      holds("ip route replace 192.0.2.0/24 dev e0 proto kernel scope link src 192.0.2.9 && "
            "ip route add default via 192.0.2.254 src 192.0.2.9 mtu 1400"));
  LeasedAddresses first(*socket, folder, {});
  const Board brief{.lease_end = process::time_since_boot() + std::chrono::seconds(3)};
  first.follow(brief);
  first.follow(brief);
  std::vector<std::string> notes;
  first.add_notes(notes);
  ASSERT_TRUE(
      holds("for i in $(seq 300); do ip route | grep -q . || exit 0; sleep 0.1; done; exit 1"));
  LeasedAddresses next(*socket, folder, notes);
  next.follow({});
  EXPECT_TRUE(holds("ip route get 198.51.100.1 | grep -q 'via 192.0.2.254 dev e0 src 192.0.2.1 '"));
  EXPECT_TRUE(next.follow(leased));
  EXPECT_TRUE(
      holds("[ $(ip route | grep -c 'src 192.0.2.9') = 2 ] && [ $(ip route | wc -l) = 2 ]"));
  EXPECT_TRUE(holds("ip route show default | grep -q 'mtu 1400'"));
}

TEST_F(Leases, ShareALinkWithTheWitness_OnlyIfCorosyncHasNoOther) {
  ASSERT_TRUE(
      holds("ip link add b0 type veth peer name b1 && ip link set b0 up && ip link set b1 up && "
            "ip addr add 203.0.113.1/24 dev b0"));
  const int front = netlink::find_link(*socket, "e0")->index;
  const int back = netlink::find_link(*socket, "b0")->index;
  EXPECT_EQ(find_shared_link(*socket, back, {"203.0.113.2"}, {front}), "b0");
  EXPECT_EQ(find_shared_link(*socket, front, {"203.0.113.2"}, {front}), "");
  EXPECT_EQ(find_shared_link(*socket, back, {"203.0.113.2", "192.0.2.2"}, {front}), "");
  EXPECT_EQ(find_shared_link(*socket, back, {"203.0.113.2"}, {back}), "");
}

TEST_F(Leases, DoNotReturn_DuringOrAfterAStop) {
  LeasedAddresses next(*socket, folder, let_them_expire());
  {
    const auto lock = native::ip::lock_claims(folder);
    EXPECT_FALSE(next.follow(leased));
    ASSERT_TRUE(native::ip::write_claims(folder, {}));
  }
  EXPECT_FALSE(next.follow(leased));
  EXPECT_FALSE(holds("ip addr | grep -q e0:web"));
}

TEST_F(Leases, DoNotApply_ToAStatelessAddress) {
  leased.exempt = {"web"};
  LeasedAddresses(*socket, folder, {}).follow(leased);
  EXPECT_FALSE(holds("ip addr | grep -q dynamic"));
}

}  // namespace
}  // namespace systole::witness
