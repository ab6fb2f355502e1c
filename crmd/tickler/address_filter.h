#pragma once

#include <linux/filter.h>

#include <cstdint>
#include <vector>

#include "crmd/tickler/core/connection.h"

namespace systole::tickler {

inline constexpr sock_filter kDropPacket = {BPF_RET | BPF_K, 0, 0, 0};

/// Lets a packet socket receive only the first `size` bytes of the packets for some addresses.
/// `code` drops other kinds of packets, and loads the last 32 bits of the packet's address. Only
/// these are compared, so packets for other addresses can pass. Sets errno if it returns false.
bool attach_address_filter(int socket, std::vector<sock_filter> code,
                           const std::vector<Address>& addresses, std::uint32_t size);

}  // namespace systole::tickler
