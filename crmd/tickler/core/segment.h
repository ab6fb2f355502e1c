#pragma once

#include <array>
#include <cstdint>

#include "crmd/tickler/core/connection.h"

namespace systole::tickler {

/// A stateful firewall drops a segment whose sequence or acknowledgement number is ahead of the
/// connection's, but Linux's passes one that is behind in both. The true numbers are unknown, so
/// the variants combine two opposite values for each. One of the four is behind in both.
inline constexpr int kTickleVariants = 4;

/// A TCP header without options.
using Segment = std::array<std::uint8_t, 20>;

/// An empty ACK from `address` to the peer of `connection`. Its numbers are wrong, so the peer
/// answers with an ACK that has the right ones (RFC 9293, section 3.10.7.4). A kernel without the
/// connection answers that with a reset, and a kernel with the connection ignores it.
///
/// The segment must stay empty. Data would get round the peer's limit on such answers, but a peer
/// could take it for a part of the stream.
Segment tickle_ack(const Address& address, const Connection& connection, int variant);

}  // namespace systole::tickler
