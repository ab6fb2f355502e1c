#pragma once

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace systole::netlink {

using Bytes = std::span<const uint8_t>;

/// The size of the fixed header of a generic netlink message, for Reply::attributes().
constexpr size_t kGenericHeaderSize = 4;

/// A request to the kernel. It consists of a fixed header, which depends on the type, and of
/// attributes. The buffer grows as needed.
class Request {
 public:
  /// `flags` are NLM_F_CREATE, NLM_F_DUMP and the like. The socket adds NLM_F_REQUEST and
  /// NLM_F_ACK.
  template <typename Header>
  Request(uint16_t type, uint16_t flags, const Header& header)
      : Request(type, flags, &header, sizeof header) {}

  /// A generic netlink request. `family` comes from Socket::generic_family().
  static Request generic(uint16_t family, uint8_t command, uint8_t version, uint16_t flags = 0);

  /// Adds an integer or a C struct. The size of T must be the size that the kernel expects.
  template <typename T>
  requires std::is_trivially_copyable_v<T>
  void put(uint16_t type, const T& value) {
    put_bytes(type, {reinterpret_cast<const uint8_t*>(&value), sizeof value});
  }
  /// REQUIRES: less than 64,000 bytes.
  void put_bytes(uint16_t type, Bytes value);
  /// Adds the text with a terminating zero.
  void put_string(uint16_t type, std::string_view value);

  /// Attributes added before end_nested() go inside this one. The result is for end_nested().
  size_t begin_nested(uint16_t type);
  void end_nested(size_t begun);

  /// The whole message with its netlink header.
  Bytes bytes() const;

 private:
  Request(uint16_t type, uint16_t flags, const void* header, size_t size);

  std::vector<uint8_t> buffer_;
};

/// A view of a list of attributes. It is valid as long as the Reply that it came from.
/// An attribute that is missing or too short is reported as absent.
class Attributes {
 public:
  explicit Attributes(Bytes bytes) : bytes_(bytes) {}

  std::optional<Bytes> bytes(uint16_t type) const;
  std::optional<std::string> string(uint16_t type) const;
  /// An empty list if the attribute is missing.
  Attributes nested(uint16_t type) const { return Attributes(bytes(type).value_or(Bytes())); }

  template <typename T>
  requires std::is_trivially_copyable_v<T> std::optional<T> get(uint16_t type)
  const {
    const std::optional<Bytes> found = bytes(type);
    if (!found || found->size() < sizeof(T)) return std::nullopt;
    T value;
    std::memcpy(&value, found->data(), sizeof value);
    return value;
  }

 private:
  Bytes bytes_;
};

/// One message from the kernel.
struct Reply {
  uint16_t type = 0;
  std::vector<uint8_t> payload;  ///< everything after the netlink header

  /// The fixed header. Fields beyond the end of the message are zero.
  template <typename Header>
  Header header() const {
    Header value{};
    std::copy_n(payload.data(), std::min(sizeof value, payload.size()),
                reinterpret_cast<uint8_t*>(&value));
    return value;
  }
  /// The attributes that follow a fixed header of this size.
  Attributes attributes(size_t header_size) const;
};

}  // namespace systole::netlink
