// The bytes that a tickler sends to its peers and to the clients.
#include <gtest/gtest.h>

#include <set>

#include "crmd/tickler/core/segment.h"
#include "crmd/tickler/core/update.h"
#include "tests/unit/crmd/tickler/values.h"

namespace systole::tickler {
namespace {

using namespace std::string_literals;

Update example_update() {
  return {.kind = Update::Kind::kChanges,
          .address = address("192.0.2.10"),
          .added = {from_port(0x1234)},
          .waiting_ports = {80}};
}

TEST(TicklerAddress, IsTheSame_OnADualStackSocket) {
  EXPECT_EQ(address("::ffff:192.0.2.10"), address("192.0.2.10"));
  EXPECT_TRUE(address("::ffff:192.0.2.10").is_ipv4());
  EXPECT_FALSE(address("::192.0.2.10").is_ipv4());
}

TEST(TicklerUpdate, HasTheBytesOfVersion1) {
  const std::string bytes =
      "\1\1\4\xc0\0\2\x0a"
      "\0\0\0\1\x12\x34\0\x50\xc0\0\2\x63"
      "\0\0\0\0"
      "\0\0\0\1\0\x50"s;
  EXPECT_EQ(encode(example_update()), bytes);
  EXPECT_EQ(decode_update(bytes), example_update());
}

TEST(TicklerUpdate, KeepsIpv6Connections) {
  const Update update{.address = address("2001:db8::10"),
                      .added = {{1, 443, address("2001:db8::99")}},
                      .removed = {{2, 22, address("fe80::1")}, {65535, 22, address("fe80::1")}}};
  EXPECT_EQ(decode_update(encode(update)), update);
}

TEST(TicklerUpdate, IsRefused_WithAWrongLengthOrHeader) {
  const std::string bytes = encode(example_update());
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_EQ(decode_update(bytes.substr(0, size)), std::nullopt) << size;
  EXPECT_EQ(decode_update(bytes + '\0'), std::nullopt);
  // The version, the kind, the size of an address, and the first byte of each count.
  for (const std::size_t place : {0, 1, 2, 7, 19, 23}) {
    std::string changed = bytes;
    changed[place] = 3;
    EXPECT_EQ(decode_update(changed), std::nullopt) << place;
  }
}

TEST(TicklerUpdate, IsRefused_WithAnUnsortedList) {
  Update update = example_update();
  update.removed = {from_port(2), from_port(1)};
  EXPECT_EQ(decode_update(encode(update)), std::nullopt);
  update.removed = {from_port(1), from_port(1)};
  EXPECT_EQ(decode_update(encode(update)), std::nullopt);
}

TEST(TickleAck, IsAnEmptyAckWithAValidChecksum) {
  // The words sum up to 0x1846d for the addresses, 0x1a for the protocol and the length, and 0xe694
  // for the header.
  EXPECT_EQ(tickle_ack(address("192.0.2.10"), from_port(0x1234), 0),
            (Segment{0, 80, 0x12, 0x34, 0x40, 0,    0,    0,    0x40, 0,
                     0, 0,  0x50, 0x10, 0x04, 0x00, 0x94, 0xe2, 0,    0}));
}

TEST(TickleAck, HasEachPairOfOppositeNumbers) {
  std::set<std::pair<int, int>> seen;
  for (int variant = 0; variant < kTickleVariants; ++variant) {
    const Segment segment = tickle_ack(address("192.0.2.10"), from_port(1), variant);
    seen.emplace(segment[4], segment[8]);
  }
  EXPECT_EQ(seen, (std::set<std::pair<int, int>>{
                      {0x40, 0x40}, {0x40, 0xc0}, {0xc0, 0x40}, {0xc0, 0xc0}}));
}

}  // namespace
}  // namespace systole::tickler
