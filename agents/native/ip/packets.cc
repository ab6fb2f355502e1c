#include "agents/native/ip/packets.h"

#include <algorithm>
#include <array>
#include <initializer_list>

namespace systole::native::ip {
namespace {

using Octets = std::span<const uint8_t>;
using Ipv6Octets = std::array<uint8_t, 16>;

constexpr netlink::MacAddress kEveryone = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff};
constexpr Ipv6Octets kAllNodes = {0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};
/// Hardware type Ethernet, protocol IPv4, and the lengths of their addresses.
constexpr std::array<uint8_t, 6> kArpHeader = {0, 1, 8, 0, 6, 4};
constexpr uint8_t kArpRequest = 1;
constexpr uint8_t kArpReply = 2;
constexpr size_t kArpSenderAddress = 14;
constexpr size_t kIpv6HeaderSize = 40;
constexpr uint8_t kIcmpv6 = 58;
constexpr uint8_t kSolicitation = 135;
constexpr uint8_t kAdvertisement = 136;
constexpr uint8_t kRouterFlag = 0x80;
constexpr uint8_t kOverrideFlag = 0x20;
/// The type and the length of the options that carry a MAC address.
constexpr std::array<uint8_t, 2> kSourceMacOption = {1, 1};
constexpr std::array<uint8_t, 2> kTargetMacOption = {2, 1};

std::vector<uint8_t> joined(std::initializer_list<Octets> pieces) {
  std::vector<uint8_t> bytes;
  for (const Octets piece : pieces) {
    for (const uint8_t byte : piece) bytes.push_back(byte);
  }
  return bytes;
}

Packet arp_packet(uint8_t operation, const Station& sender, const netlink::IpAddress& target) {
  // Linux treats a reply as gratuitous only if both of its MAC addresses are the same.
  const netlink::MacAddress target_mac =
      operation == kArpReply ? sender.mac : netlink::MacAddress{};
  return {kEveryone, joined({kArpHeader, std::array<uint8_t, 2>{0, operation}, sender.mac,
                             sender.address.bytes(), target_mac, target.bytes()})};
}

uint16_t internet_checksum(Octets bytes) {
  uint32_t sum = 0;
  for (size_t n = 0; n < bytes.size(); ++n) sum += n % 2 == 0 ? bytes[n] << 8 : bytes[n];
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  return static_cast<uint16_t>(~sum);
}

Packet icmpv6_packet(Octets source, const Ipv6Octets& group, std::vector<uint8_t> message) {
  const auto length = static_cast<uint8_t>(message.size());
  const uint16_t sum = internet_checksum(
      joined({source, group, std::array<uint8_t, 4>{0, length, 0, kIcmpv6}, message}));
  message[2] = static_cast<uint8_t>(sum >> 8);
  message[3] = static_cast<uint8_t>(sum);
  // Receivers drop neighbour discovery packets whose hop limit is not 255.
  const std::array<uint8_t, 8> header = {0x60, 0, 0, 0, 0, length, kIcmpv6, 255};
  return {{0x33, 0x33, group[12], group[13], group[14], group[15]},
          joined({header, source, group, message})};
}

Packet solicitation(Octets source, const netlink::IpAddress& target, Octets options) {
  Ipv6Octets group = {0xff, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0xff};
  std::ranges::copy(target.bytes().last(3), group.end() - 3);
  return icmpv6_packet(source, group,
                       joined({std::array<uint8_t, 8>{kSolicitation}, target.bytes(), options}));
}

Packet advertisement(const Station& station) {
  const uint8_t flags = station.router ? kOverrideFlag | kRouterFlag : kOverrideFlag;
  return icmpv6_packet(station.address.bytes(), kAllNodes,
                       joined({std::array<uint8_t, 8>{kAdvertisement, 0, 0, 0, flags},
                               station.address.bytes(), kTargetMacOption, station.mac}));
}

bool has_at(Octets packet, size_t offset, Octets expected) {
  return packet.size() >= offset + expected.size() &&
         std::ranges::equal(packet.subspan(offset, expected.size()), expected);
}

}  // namespace

Packet collision_probe(const Station& station) {
  if (station.address.is_ipv6()) return solicitation(Ipv6Octets{}, station.address, {});
  return arp_packet(kArpRequest, {netlink::IpAddress(), station.mac}, station.address);
}

Packet request_for(const Station& station, const netlink::IpAddress& target) {
  if (!target.is_ipv6()) return arp_packet(kArpRequest, station, target);
  return solicitation(station.address.bytes(), target, joined({kSourceMacOption, station.mac}));
}

std::vector<Packet> announcement(const Station& station,
                                 std::span<const netlink::IpAddress> targets) {
  std::vector<Packet> packets;
  if (station.address.is_ipv6()) {
    packets.push_back(advertisement(station));
  } else {
    packets.push_back(arp_packet(kArpRequest, station, station.address));
    packets.push_back(arp_packet(kArpReply, station, station.address));
  }
  for (const netlink::IpAddress& target : targets) packets.push_back(request_for(station, target));
  return packets;
}

bool claims(std::span<const uint8_t> packet, const netlink::IpAddress& address) {
  if (!address.is_ipv6()) {
    return has_at(packet, 2, Octets(kArpHeader).subspan(2)) &&
           has_at(packet, kArpSenderAddress, address.bytes());
  }
  return has_at(packet, 6, std::array<uint8_t, 2>{kIcmpv6, 255}) &&
         has_at(packet, kIpv6HeaderSize, std::array<uint8_t, 1>{kAdvertisement}) &&
         has_at(packet, kIpv6HeaderSize + 8, address.bytes());
}

std::string mac_text(const netlink::MacAddress& mac) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const uint8_t byte : mac) {
    if (!text.empty()) text += ':';
    text += kDigits[byte >> 4];
    text += kDigits[byte & 15];
  }
  return text;
}

}  // namespace systole::native::ip
