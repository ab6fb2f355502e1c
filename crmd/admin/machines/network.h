#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

/// The addresses of this machine, and tests of the ports between nodes.
namespace systole::crmd::machines {

/// The usual spelling of an IPv4 or IPv6 address; nothing for other text.
std::optional<std::string> canonical_address(const std::string& text);

/// The addresses that a name or an address stands for.
std::vector<std::string> resolve(const std::string& host);

/// Whether an interface of this machine has an address of `host`.
bool is_own_address(const std::string& host);

/// A socket that does not block. Port 0 is any.
base::Result<process::UniqueFd> bind_datagrams(const std::string& address, std::uint16_t port);

/// A socket on which the kernel accepts TCP connections. It is empty if the port has a listener.
base::Result<process::UniqueFd> listen_for_connections(const std::string& address,
                                                       std::uint16_t port);

/// Opens a TCP connection and closes it again.
base::Result<void> try_connection(const std::string& from, const std::string& to,
                                  std::uint16_t port);

/// Sends the text `from` from that address.
base::Result<void> send_probe(const std::string& from, const std::string& to, std::uint16_t port);

/// The texts that have arrived so far.
std::vector<std::string> received_probes(int socket);

}  // namespace systole::crmd::machines
