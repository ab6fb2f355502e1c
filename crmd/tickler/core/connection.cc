#include "crmd/tickler/core/connection.h"

#include <algorithm>
#include <iterator>

#include "lib/base/check.h"

namespace systole::tickler {
namespace {

constexpr std::array<std::uint8_t, 12> kMappedPrefix = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff};

}  // namespace

Address::Address(std::span<const std::uint8_t> bytes) {
  CHECK(bytes.size() == 4 || bytes.size() == bytes_.size());
  std::ranges::copy(kMappedPrefix, bytes_.begin());
  std::ranges::copy_backward(bytes, bytes_.end());
}

bool Address::is_ipv4() const {
  return std::equal(kMappedPrefix.begin(), kMappedPrefix.end(), bytes_.begin());
}

std::span<const std::uint8_t> Address::bytes() const {
  return std::span(bytes_).subspan(is_ipv4() ? kMappedPrefix.size() : 0);
}

Connections sorted(std::vector<Connection> connections) {
  std::sort(connections.begin(), connections.end());
  connections.erase(std::unique(connections.begin(), connections.end()), connections.end());
  connections.resize(std::min(connections.size(), kMostConnections));
  return connections;
}

Connections united(const Connections& some, const Connections& others) {
  Connections result;
  result.reserve(std::max(some.size(), others.size()));
  std::set_union(some.begin(), some.end(), others.begin(), others.end(),
                 std::back_inserter(result));
  result.resize(std::min(result.size(), kMostConnections));
  return result;
}

Connections without(const Connections& all, const Connections& others) {
  Connections result;
  std::set_difference(all.begin(), all.end(), others.begin(), others.end(),
                      std::back_inserter(result));
  return result;
}

}  // namespace systole::tickler
