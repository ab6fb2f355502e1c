#pragma once

#include <cstdint>

#include "lib/base/duration.h"
#include "lib/netlink/ip_address.h"

namespace systole::native {

enum class PingSize : std::uint8_t { kSmall, kPathMtu };

struct PingResult {
  enum class End : std::uint8_t { kAnswered, kNoSocket, kNoRoute, kNotSent, kSilent };
  End end = End::kAnswered;
  int error = 0;  ///< the errno, for the three ends that have one
};

/// Sends several ICMP echo requests within `timeout`, until one is answered. It needs CAP_NET_RAW.
PingResult ping(const netlink::IpAddress& address, base::Milliseconds timeout, PingSize size);

}  // namespace systole::native
