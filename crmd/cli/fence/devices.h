#pragma once

#include <string>
#include <vector>

#include "crmd/cli/plan/editing.h"

/// The fence devices of `systole fence add` in a configuration.
namespace systole::crmd::fence_command {

struct DevicePlan {
  std::string id;
  std::string agent;  ///< "fence_ipmilan"
  std::vector<std::string> targets;
  plan_command::Parameters parameters;  ///< without pcmk_host_list
  /// It has one target, which must not run it.
  bool avoids_target = false;
};

/// Adds the device, or gives the one with its id these parameters and keeps its others. Errors:
/// kExists if the id belongs to something else.
base::Result<void> put_device(xml::Element configuration, const DevicePlan& device,
                              const ocf::Metadata& metadata);

/// After put_device() for all of them: an error if one would switch the same machine for two nodes.
base::Result<void> check_devices(xml::Element configuration, const std::vector<DevicePlan>& devices,
                                 const ocf::Metadata& metadata);

/// Turns fencing on if the configuration has turned it off.
void enable_fencing(xml::Element configuration);

/// Takes a node out of all host lists and fencing levels. A device without another target goes.
void remove_target(xml::Element configuration, const std::string& node);

}  // namespace systole::crmd::fence_command
