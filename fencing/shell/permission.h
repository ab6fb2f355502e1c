#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "fencing/core/effect.h"
#include "lib/xml/element.h"

namespace systole::fencing {

/// Whether `user` may have node `target` fenced, or say that it is down. Where access control is in
/// force, that is who may write what the cluster knows of the node: its `node_state`, or the status
/// section where it has none. An empty target stands for the status section. `cib` is the root of
/// the CIB; null while none has been read, when nobody knows who may do what. May ask name services
/// for the user's groups.
bool may_fence(xml::Element cib, const std::string& user, std::string_view target);

/// Takes the parameters, which hold passwords, from the devices of which `user` may not know them.
/// Where access control is in force, who may know them can read in the CIB all that gives the
/// device's parameters; of a device that is not in the CIB nobody can. `cib` and the user's groups
/// are as in may_fence().
void hide_parameters(xml::Element cib, const std::string& user, std::vector<QueryRow>& rows);

/// Whether the user may read the device and all of its parameters in the CIB.
bool may_read_device(xml::Element cib, const std::string& user, std::string_view id);

}  // namespace systole::fencing
