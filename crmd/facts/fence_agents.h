#pragma once

#include <cstdint>
#include <string_view>

namespace systole::crmd::facts {

/// How a fence agent fences. The agents' metadata says that only in prose.
enum class FenceMethod : std::uint8_t {
  /// It cuts the power from outside the node, like a power switch or a hypervisor. Unknown agents
  /// count as this.
  kExternalPower,
  kOnBoard,   ///< a management controller, which loses power together with its node
  kStorage,   ///< sbd's disk, a SCSI reservation or a port of a SAN switch
  kWatchdog,  ///< it waits until the node has reset itself
  kKdump,     ///< it succeeds only if the node has crashed and runs its kdump kernel
  kPing,      ///< it fences nothing, and succeeds if the node that runs it has a network
};

/// `agent` is a name such as "fence_ipmilan" or "external/ipmi".
FenceMethod fence_method(std::string_view agent);

/// What the commands tell a user whose cluster has no fence device. It is one line without a final
/// period.
inline constexpr std::string_view kFencingChoices =
    "Without IPMI or a power switch, use the hypervisor's agent for virtual machines (such as "
    "'systole fence add pve', virsh or vmware_rest), or a quorum device with a watchdog "
    "('systole cluster create --qdevice HOST', then 'systole fence add sbd')";

}  // namespace systole::crmd::facts
