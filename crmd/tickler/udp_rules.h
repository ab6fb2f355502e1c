#pragma once

#include <set>
#include <string>
#include <string_view>

#include "lib/netlink/ip_address.h"

/// Scripts for `nft --file` that give UDP answers the source that their client has asked
/// (decision 0077).
///
/// A socket that listens on all addresses answers from the node's own address, unless its program
/// takes care. The rules remember who has asked at a service address, and correct the source of the
/// packets to that client. They change no request, and need no connection tracking.
namespace systole::tickler {

/// Its family is inet.
inline constexpr std::string_view kUdpTable = "systole_udp";

/// Creates the table, or replaces its rules and keeps the remembered clients.
std::string udp_rules(const std::set<netlink::IpAddress>& addresses);

/// Forgets the clients of one address of the table.
std::string udp_client_removal(const netlink::IpAddress& address);

/// Deletes the table if it exists.
std::string udp_table_removal();

/// The chain that has a rule only in the table for these addresses. A saved firewall can bring back
/// the table of earlier ones.
std::string udp_marker_chain(const std::set<netlink::IpAddress>& addresses);

}  // namespace systole::tickler
