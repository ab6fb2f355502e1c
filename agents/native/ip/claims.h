#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/netlink/addresses.h"
#include "lib/process/unique_fd.h"

/// Which resource holds which address. The kernel does not know that.
///
/// The file "systole-addresses" in the state directory records it. Its first line is
/// "systole-addresses 2". Each other line has the fields of a Claim:
/// "ADDRESS PREFIX_LENGTH LINK named|routed CONFIGURED_LENGTH added|adopted CREATED RESOURCE".
/// Version 1 lacks the two fields before RESOURCE.
namespace systole::native::ip {

struct Claim {
  netlink::IpAddress address;
  int prefix_length = 0;
  int link = 0;                  ///< the index of the interface
  bool names_interface = false;  ///< the resource has the parameter `nic`
  int configured_length = 0;     ///< its parameter `cidr_netmask`, or 0
  std::string resource{};
  bool is_adopted = false;  ///< something else has added the address
  uint32_t created = 0;     ///< as in the kernel's entry, or 0 until that is known

  /// Whether the entry has this address, prefix length and link. It may be a later one.
  bool has_place_of(const netlink::InterfaceAddress& entry) const;
  bool is_for(const netlink::InterfaceAddress& entry) const;
  friend bool operator==(const Claim&, const Claim&) = default;
};
using Claims = std::vector<Claim>;

/// Needs no lock. kVersion if a later release has written the file.
base::Result<Claims> read_claims(const std::string& state_directory);

/// Hold this lock from read_claims() to write_claims(), and while adding or removing an address.
base::Result<process::UniqueFd> lock_claims(
    const std::string& state_directory, std::chrono::milliseconds wait = std::chrono::seconds(5));

base::Result<void> write_claims(const std::string& state_directory, const Claims& claims);

}  // namespace systole::native::ip
