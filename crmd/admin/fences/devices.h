#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crmd/admin/change/editing.h"

/// The fence devices of `systole fence add` in a configuration.
namespace systole::crmd::fences {

struct DevicePlan {
  std::string id;
  std::string agent;  ///< "fence_ipmilan"
  std::vector<std::string> targets;
  change::Parameters parameters;  ///< without pcmk_host_list
  /// It has one target, which must not run it.
  bool avoids_target = false;
};

/// The id of a configured device that has the same agent, is wired alike, and is meant for the
/// same nodes.
std::optional<std::string> find_same_device(xml::Element configuration, const DevicePlan& device,
                                            const ocf::Metadata& metadata);

/// How put_device() would change which machine or outlet an existing device switches, such as
/// "ip from 192.0.2.5 to 192.0.2.6". Empty if it would not.
std::string rewiring(xml::Element configuration, const DevicePlan& device,
                     const ocf::Metadata& metadata);

/// `wanted`, with a number from 2 up if that id is in use.
std::string unused_device_id(xml::Element configuration, const std::string& wanted);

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

}  // namespace systole::crmd::fences
