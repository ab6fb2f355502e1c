#pragma once

#include <cstdint>
#include <string_view>

namespace systole::model {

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

}  // namespace systole::model
