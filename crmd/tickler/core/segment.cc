#include "crmd/tickler/core/segment.h"

#include <span>

namespace systole::tickler {
namespace {

constexpr std::uint8_t kTcpProtocol = 6;
constexpr std::uint8_t kFiveWords = 0x50;
constexpr std::uint8_t kAckFlag = 0x10;
constexpr std::size_t kChecksumOffset = 16;

/// REQUIRES: an even number of bytes.
std::uint32_t sum_of_words(std::span<const std::uint8_t> bytes) {
  std::uint32_t sum = 0;
  for (std::size_t at = 0; at < bytes.size(); at += 2) sum += bytes[at] << 8 | bytes[at + 1];
  return sum;
}

void put_word(Segment& segment, std::size_t offset, std::uint32_t value) {
  segment[offset] = static_cast<std::uint8_t>(value >> 8);
  segment[offset + 1] = static_cast<std::uint8_t>(value);
}

}  // namespace

Segment tickle_ack(const Address& address, const Connection& connection, int variant) {
  Segment segment{};
  put_word(segment, 0, connection.port);
  put_word(segment, 2, connection.peer_port);
  // The upper halves of the two numbers. Some filters drop an ACK whose number is zero.
  put_word(segment, 4, (variant & 1) != 0 ? 0xc000 : 0x4000);
  put_word(segment, 8, (variant & 2) != 0 ? 0xc000 : 0x4000);
  segment[12] = kFiveWords;
  segment[13] = kAckFlag;
  // A window of zero would stall a live connection for which the numbers happen to be right.
  put_word(segment, 14, 1024);
  // The pseudo-headers of IPv4 and IPv6 have the same sum, apart from the addresses.
  std::uint32_t sum = sum_of_words(address.bytes()) + sum_of_words(connection.peer.bytes()) +
                      kTcpProtocol + std::uint32_t{sizeof segment} + sum_of_words(segment);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  put_word(segment, kChecksumOffset, ~sum);
  return segment;
}

}  // namespace systole::tickler
