#include "crmd/tickler/core/update.h"

namespace systole::tickler {
namespace {

constexpr std::uint8_t kUpdateVersion = 1;
constexpr std::size_t kUpdateHeaderSize = 3;
constexpr std::size_t kCountSize = 4;
constexpr std::size_t kPortSize = 2;

void put_number(std::string& out, std::size_t value, std::size_t size) {
  while (size-- > 0) out.push_back(static_cast<char>(value >> (8 * size)));
}

void put_address(std::string& out, const Address& address) {
  for (const std::uint8_t byte : address.bytes()) out.push_back(static_cast<char>(byte));
}

/// REQUIRES: `in` has `size` bytes. The same holds for take_address().
std::size_t take_number(std::string_view& in, std::size_t size) {
  std::size_t value = 0;
  for (const char byte : in.substr(0, size)) value = value << 8 | static_cast<std::uint8_t>(byte);
  in.remove_prefix(size);
  return value;
}

/// Nothing for an IPv4 address in the place of an IPv6 address.
std::optional<Address> take_address(std::string_view& in, std::size_t size) {
  const Address address({reinterpret_cast<const std::uint8_t*>(in.data()), size});
  in.remove_prefix(size);
  return address.bytes().size() == size ? std::optional(address) : std::nullopt;
}

std::optional<Connections> take_connections(std::string_view& in, std::size_t address_size) {
  if (in.size() < kCountSize) return std::nullopt;
  const std::size_t count = take_number(in, kCountSize);
  if (count > kMostConnections || in.size() < count * (2 * kPortSize + address_size))
    return std::nullopt;
  Connections connections;
  connections.reserve(count);
  while (connections.size() < count) {
    const auto peer_port = static_cast<std::uint16_t>(take_number(in, kPortSize));
    const auto port = static_cast<std::uint16_t>(take_number(in, kPortSize));
    const std::optional<Address> peer = take_address(in, address_size);
    if (!peer) return std::nullopt;
    const Connection next{peer_port, port, *peer};
    if (!connections.empty() && next <= connections.back()) return std::nullopt;
    connections.push_back(next);
  }
  return connections;
}

std::optional<Ports> take_ports(std::string_view& in) {
  if (in.size() < kCountSize) return std::nullopt;
  const std::size_t count = take_number(in, kCountSize);
  if (in.size() / kPortSize < count) return std::nullopt;
  Ports ports;
  while (ports.size() < count) {
    const auto port = static_cast<std::uint16_t>(take_number(in, kPortSize));
    if (!ports.empty() && port <= *ports.rbegin()) return std::nullopt;
    ports.insert(ports.end(), port);
  }
  return ports;
}

}  // namespace

std::string encode(const Update& update) {
  std::string out;
  put_number(out, kUpdateVersion, 1);
  put_number(out, static_cast<std::size_t>(update.kind), 1);
  put_number(out, update.address.bytes().size(), 1);
  put_address(out, update.address);
  for (const Connections* list : {&update.added, &update.removed}) {
    put_number(out, list->size(), kCountSize);
    for (const Connection& each : *list) {
      put_number(out, each.peer_port, kPortSize);
      put_number(out, each.port, kPortSize);
      put_address(out, each.peer);
    }
  }
  put_number(out, update.waiting_ports.size(), kCountSize);
  for (const std::uint16_t port : update.waiting_ports) put_number(out, port, kPortSize);
  return out;
}

std::optional<Update> decode_update(std::string_view bytes) {
  if (bytes.size() < kUpdateHeaderSize || take_number(bytes, 1) != kUpdateVersion)
    return std::nullopt;
  const auto kind = static_cast<Update::Kind>(take_number(bytes, 1));
  const std::size_t size = take_number(bytes, 1);
  if (kind > Update::Kind::kNotHeld || (size != 4 && size != 16) || bytes.size() < size)
    return std::nullopt;
  const std::optional<Address> address = take_address(bytes, size);
  std::optional<Connections> added = take_connections(bytes, size);
  std::optional<Connections> removed = take_connections(bytes, size);
  std::optional<Ports> ports = take_ports(bytes);
  if (!address || !added || !removed || !ports || !bytes.empty()) return std::nullopt;
  return Update{kind, *address, *std::move(added), *std::move(removed), *std::move(ports)};
}

}  // namespace systole::tickler
