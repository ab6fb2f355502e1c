#pragma once

#include <string_view>

#include "lib/model/fence_method.h"

namespace systole::crmd::facts {

using model::fence_method;
using model::FenceMethod;

/// What the commands tell a user whose cluster has no fence device. It is one line without a final
/// period.
inline constexpr std::string_view kFencingChoices =
    "Two nodes need only a third machine as a witness ('systole fence add witness HOST'). "
    "Without IPMI or a power switch, use the hypervisor's agent for virtual machines (such as "
    "'systole fence add pve', virsh or vmware_rest), or a quorum device with a watchdog "
    "('systole cluster create --qdevice HOST', then 'systole fence add sbd')";

}  // namespace systole::crmd::facts
