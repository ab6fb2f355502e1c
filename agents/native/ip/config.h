#pragma once

#include <chrono>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agents/native/common/call.h"
#include "lib/base/result.h"
#include "lib/netlink/addresses.h"
#include "lib/netlink/links.h"

namespace systole::native::ip {

std::span<const Parameter> parameters();

/// The parameters that say which address the resource is. Monitor and stop need only these.
struct Identity {
  netlink::IpAddress address;
  std::string nic{};  ///< without a label; empty if the routes decide
  std::optional<int> prefix_length{};
};
/// Fails only if `ip` contains no address. It reads what it can of invalid values.
base::Result<Identity> read_identity(const Call& call);

/// All other parameters that need more than the checks of their type.
struct Config {
  Identity identity;
  std::string label{};  ///< what follows the interface's name and the colon
  std::optional<netlink::IpAddress> broadcast{};  ///< if empty, the last address of the network
  uint32_t preferred_seconds = netlink::kForever;
  std::optional<netlink::MacAddress> vmac{};
  std::vector<netlink::IpAddress> arp_targets{};
};
base::Result<Config> read_config(const Call& call);

/// The name of the macvlan interface for an address. All nodes derive the same name, and stop finds
/// the interface without any state.
std::string vmac_interface(const netlink::IpAddress& address);

}  // namespace systole::native::ip
