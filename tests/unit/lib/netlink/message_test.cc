#include "lib/netlink/message.h"

#include <gtest/gtest.h>
#include <linux/netlink.h>

#include "lib/netlink/ip_address.h"

namespace systole::netlink {
namespace {

Reply as_reply(const Request& request) {
  const Bytes payload = request.bytes().subspan(sizeof(nlmsghdr));
  return {0, {payload.begin(), payload.end()}};
}

TEST(NetlinkMessage, ReadsBackAttributes_Nested) {
  Request request = Request::generic(30, 1, 1);
  request.put_string(1, "odd");
  const size_t nested = request.begin_nested(2);
  request.put<uint16_t>(1, 80);
  request.put_string(2, std::string(5000, 'x'));
  request.end_nested(nested);
  request.put<uint32_t>(3, 7);

  const Reply reply = as_reply(request);
  const Attributes attributes = reply.attributes(kGenericHeaderSize);
  EXPECT_EQ(attributes.string(1), "odd");
  EXPECT_EQ(attributes.nested(2).get<uint16_t>(1), 80);
  EXPECT_EQ(attributes.nested(2).string(2), std::string(5000, 'x'));
  EXPECT_EQ(attributes.get<uint32_t>(3), 7U);
  EXPECT_FALSE(attributes.get<uint64_t>(3));
  EXPECT_FALSE(attributes.nested(9).bytes(1));
}

TEST(NetlinkMessage, ReportsAnAttributeAsAbsent_Truncated) {
  Request request = Request::generic(30, 1, 1);
  request.put<uint64_t>(1, 7);
  Reply reply = as_reply(request);
  while (!reply.payload.empty()) {
    reply.payload.pop_back();
    EXPECT_FALSE(reply.attributes(kGenericHeaderSize).bytes(1));
  }
}

IpAddress parsed(std::string_view text) {
  return IpAddress::parse(text).value_or(IpAddress());
}

TEST(IpAddress, ComparesByValue) {
  EXPECT_EQ(parsed("2001:DB8:0::01").text(), "2001:db8::1");
  for (const char* text : {"", "10.1", "10.0.0.256", "10.0.0.1/24", "fe80::1%eth0", "web"}) {
    EXPECT_FALSE(IpAddress::parse(text)) << text;
  }
}

TEST(IpAddress, KnowsItsNetwork) {
  EXPECT_EQ(parsed("10.0.4.1").last_in_network(22).text(), "10.0.7.255");
  EXPECT_TRUE(parsed("10.0.4.1").same_network(parsed("10.0.7.9"), 22));
  EXPECT_FALSE(parsed("10.0.4.1").same_network(parsed("10.0.8.1"), 22));
  EXPECT_FALSE(parsed("0.0.0.0").same_network(parsed("::"), 0));
}

}  // namespace
}  // namespace systole::netlink
