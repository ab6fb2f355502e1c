// These tests use the real kernel, each in a network namespace of its own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <poll.h>
#include <sched.h>
#include <sys/socket.h>

#include <cstdlib>

#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"
#include "lib/netlink/route_events.h"
#include "lib/netlink/routes.h"

namespace systole::netlink {
namespace {

class RouteNetlink : public testing::Test {
 protected:
  void SetUp() override {
    if (unshare(CLONE_NEWNET) != 0) GTEST_SKIP() << "creating a network namespace needs root";
    ip("link add near type veth peer name far");
    ip("link set near up");
    ip("link set far up");
    socket_ = Socket::open(Protocol::kRoute);
    near_ = find_link(*socket_, "near").value();
  }

  static void ip(const std::string& arguments) {
    // NOLINTNEXTLINE(bugprone-command-processor): the arguments are constants of these tests.
    ASSERT_EQ(std::system(("ip " + arguments).c_str()), 0) << arguments;
  }

  InterfaceAddress on_near(std::string_view text, int prefix_length) const {
    return {IpAddress::parse(text).value_or(IpAddress()), prefix_length, near_.index};
  }

  /// Reads events until one of type Event is accepted.
  template <typename Event, typename Accept>
  static bool arrives(RouteEvents& events, const Accept& accept) {
    for (pollfd wait{events.fd(), POLLIN, 0}; poll(&wait, 1, 30'000) > 0;) {
      const auto read = events.read();
      for (const RouteEvent& event : *read) {
        if (const auto* found = std::get_if<Event>(&event); found && accept(*found)) return true;
      }
    }
    return false;
  }

  base::Result<Socket> socket_{base::Errc::kNotConnected, "not open"};
  Link near_;
};

TEST_F(RouteNetlink, AddsFindsAndRemovesAddresses) {
  for (const InterfaceAddress& address : {on_near("192.0.2.5", 24), on_near("2001:db8::5", 64)}) {
    ASSERT_TRUE(add_address(*socket_, address));
    EXPECT_EQ(add_address(*socket_, address).error().code, base::Errc::kExists);
    EXPECT_THAT(*links_holding(address.address), testing::ElementsAre(near_.index));
    const Route route =
        selected_route(*socket_, address.address.last_in_network(address.address.bits() - 2))
            .value_or(Route{});
    EXPECT_EQ(route.prefix_length, address.prefix_length);
    EXPECT_EQ(route.attached_link(), near_.index);
    ASSERT_TRUE(remove_address(*socket_, address));
    EXPECT_EQ(remove_address(*socket_, address).error().code, base::Errc::kNotFound);
    EXPECT_THAT(*links_holding(address.address), testing::IsEmpty());
  }
}

TEST_F(RouteNetlink, RemovesAnAddressWithAPeer) {
  ip("address add 192.0.2.5 peer 198.51.100.1 dev near");
  const InterfaceAddress listed = list_addresses(*socket_, AF_INET)->at(0);
  EXPECT_EQ(listed.peer, IpAddress::parse("198.51.100.1"));
  ASSERT_TRUE(remove_address(*socket_, listed));
  EXPECT_THAT(*list_addresses(*socket_, AF_INET), testing::IsEmpty());
}

TEST_F(RouteNetlink, AddsAListedRouteAgain_SeveralHops) {
  ip("link set lo up");
  ip("route add default table 700 metric 5 mtu 1400 nexthop via 192.0.2.1 dev near onlink nexthop "
     "dev far");
  const Route route = list_routes(*socket_, AF_INET)->at(0);
  EXPECT_EQ(route.table, 700U);
  ASSERT_EQ(route.hops.size(), 2U);
  EXPECT_EQ(route.hops[0].gateway, IpAddress::parse("192.0.2.1"));
  EXPECT_EQ(route.hops[1].gateway, std::nullopt);
  EXPECT_EQ(add_route(*socket_, route, OnConflict::kAppend).error().code, base::Errc::kExists);
  ip("route flush table 700");
  ASSERT_TRUE(add_route(*socket_, route, OnConflict::kFail));
  EXPECT_EQ(list_routes(*socket_, AF_INET)->at(0).message.payload, route.message.payload);
}

TEST_F(RouteNetlink, ListsAddresses_DumpOfManyDatagrams) {
  for (int n = 0; n < 1000; ++n) {
    const std::string text = "10.0." + std::to_string(n / 250) + "." + std::to_string(n % 250);
    ASSERT_TRUE(add_address(*socket_, on_near(text, 32)));
  }
  EXPECT_EQ(list_addresses(*socket_, AF_INET)->size(), 1000U);
}

TEST_F(RouteNetlink, ReportsWhatIsMissing) {
  EXPECT_EQ(find_link(*socket_, "absent").error().code, base::Errc::kNotFound);
  EXPECT_EQ(find_link(*socket_, 999).error().code, base::Errc::kNotFound);
}

TEST(GenericNetlink, FindsAFamily) {
  base::Result<Socket> generic = Socket::open(Protocol::kGeneric);
  ASSERT_TRUE(generic) << generic.error().message;
  EXPECT_EQ(*generic->generic_family("nlctrl"), 16);
  EXPECT_EQ(generic->generic_family("no-such-family").error().code, base::Errc::kNotFound);
}

TEST_F(RouteNetlink, ReportsLosses) {
  const InterfaceAddress address = on_near("192.0.2.5", 24);
  ASSERT_TRUE(add_address(*socket_, address));
  base::Result<RouteEvents> events = RouteEvents::open();
  const auto is_near = [&](const auto& event) { return event.link == near_.index; };

  ASSERT_TRUE(remove_address(*socket_, address));
  EXPECT_TRUE(arrives<AddressRemoved>(*events, [&](const AddressRemoved& event) {
    return is_near(event) && event.address == address.address;
  }));
  ip("link set far down");
  EXPECT_TRUE(arrives<CarrierLost>(*events, is_near));
  EXPECT_FALSE(find_link(*socket_, "near")->carrier);
  ASSERT_TRUE(remove_link(*socket_, near_));
  EXPECT_TRUE(arrives<LinkRemoved>(*events, is_near));
}

TEST_F(RouteNetlink, ReportsAnOverrun) {
  base::Result<RouteEvents> events = RouteEvents::open();
  const int size = 1;
  ASSERT_EQ(setsockopt(events->fd(), SOL_SOCKET, SO_RCVBUF, &size, sizeof size), 0);
  for (int n = 1; n < 100; ++n) {
    ASSERT_TRUE(add_address(*socket_, on_near("10.0.0." + std::to_string(n), 32)));
  }
  EXPECT_TRUE(arrives<Overrun>(*events, [](Overrun) { return true; }));
}

TEST(Bridge, HasTheCarrierOfItsUplink) {
  for (const bool is_plugged_in : {true, false}) {
    std::vector<Link> links;
    for (const char* kind : {"vlan", "bridge", "", "tun", "veth"}) {
      Link& link = links.emplace_back();
      link.index = static_cast<int>(links.size());
      link.kind = kind;
      link.master = link.index > 2 ? 2 : 0;
      link.carrier = is_plugged_in || !link.kind.empty();
    }
    links[0].parent = 2;
    follow_uplinks(links);
    EXPECT_EQ(links[0].carrier, is_plugged_in);
    EXPECT_EQ(links[1].carrier, is_plugged_in);
  }
}

}  // namespace
}  // namespace systole::netlink
