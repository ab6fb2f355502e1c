#pragma once

#include <string>
#include <vector>

#include "crmd/admin/fences/devices.h"

namespace systole::crmd::fence_command {

/// Turns the words of `systole fence add AGENT` into devices. A word is NODE=VALUE or
/// PARAMETER=VALUE. Each node that is named gets a device of its own, and VALUE is the address of
/// that device, or the node's plug if the parameters have the address. Without such words, one
/// device serves all `nodes`. Errors: kUsage, also for a secret.
base::Result<std::vector<fences::DevicePlan>> plan_devices(const std::string& agent,
                                                           const ocf::Metadata& metadata,
                                                           const std::vector<std::string>& words,
                                                           const std::vector<std::string>& nodes);

/// The name under which the agent takes a password; empty if it takes none.
std::string password_parameter(const ocf::Metadata& metadata);

/// Whether the device has a user name, but no other way to log in than a password.
bool needs_password(const fences::DevicePlan& device, const ocf::Metadata& metadata);

/// The password in a file that an editor or `echo` has written. Errors: kInvalidArgument.
base::Result<std::string> password_in(std::string_view text);

}  // namespace systole::crmd::fence_command
