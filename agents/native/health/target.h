#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "lib/base/result.h"

namespace systole::health {

enum class Protocol : std::uint8_t { kEcho, kTcp, kHttp, kHttps };

/// What a health check connects to.
struct Target {
  Protocol protocol = Protocol::kEcho;
  std::string host{};  ///< a name, or an address without brackets
  std::uint16_t port = 0;
  std::string path{};  ///< with the query; only for HTTP and HTTPS

  bool operator==(const Target&) const = default;
};

/// Reads http://HOST[:PORT][/PATH], the same with https, or tcp://HOST:PORT. Errors: kUsage.
base::Result<Target> parse_url(std::string_view text);

/// Also accepts a name or an address alone, which stands for an ICMP echo.
base::Result<Target> parse_host_or_url(std::string_view text);

// The values of the node attribute of ocf:systole:reach.
inline constexpr std::string_view kReachable = "reachable";
inline constexpr std::string_view kUnreachable = "unreachable";
/// Unreachable for several monitors in a row, during which another node has reached the hosts.
inline constexpr std::string_view kIsolated = "isolated";

}  // namespace systole::health
