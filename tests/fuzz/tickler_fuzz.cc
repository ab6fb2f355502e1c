// The messages of the ticklers, and what the lists make of them. Also the ARP and neighbour
// discovery packets in which a tickler looks for a conflict.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "agents/native/ip/packets.h"
#include "crmd/tickler/core/lists.h"
#include "crmd/tickler/core/segment.h"
#include "tests/fuzz/fuzz_target.h"

namespace tickler = systole::tickler;

std::vector<std::string> systole::fuzz::seeds() {
  std::vector<std::string> seeds;
  for (const std::size_t size : {4, 16}) {
    const tickler::Address address(std::vector<std::uint8_t>(size, 10));
    seeds.push_back(encode(tickler::Update{.kind = tickler::Update::Kind::kChanges,
                                           .address = address,
                                           .added = {{1, 80, address}, {2, 80, address}},
                                           .removed = {{3, 22, address}},
                                           .waiting_ports = {22, 80}}));
  }
  return seeds;
}

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  for (const std::string_view address : {"10.10.10.10", "a0a:a0a:a0a:a0a:a0a:a0a:a0a:a0a"}) {
    const auto parsed = systole::netlink::IpAddress::parse(address);
    if (!parsed) __builtin_trap();
    systole::native::ip::claims({data, size}, *parsed);
  }
  const auto update = tickler::decode_update(bytes);
  if (!update) return 0;
  if (encode(*update) != bytes) __builtin_trap();
  tickler::Lists lists;
  lists.receive(systole::base::NodeNumber(2), *update, {});
  lists.hold(update->address, {});
  lists.note_listeners(update->address, {}, tickler::kListenerPatience);
  auto due = lists.take_due(tickler::kListenerPatience);
  if (due[update->address] != update->added) __builtin_trap();
  for (const tickler::Connection& each : update->added) tickle_ack(update->address, each, 0);
  for (const tickler::Update& own : lists.take_updates()) {
    if (tickler::decode_update(encode(own)) != own) __builtin_trap();
  }
  return 0;
}
