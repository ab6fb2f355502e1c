#pragma once

#include <string>
#include <vector>

#include "crmd/admin/change/cluster_parts.h"
#include "lib/base/result.h"
#include "lib/xml/element.h"

/// The maintenance that `systole maintenance` begins. It is the usual attribute, and its `<nvpair>`
/// is marked by an id that starts with "systole-maintenance-1-". Somebody is working by hand then,
/// so a file that does not know of it must not end it. All elements are `<configuration>`.
namespace systole::crmd::change {

/// `name` is a node, a resource with its companions, or empty for the cluster. A maintenance that
/// exists already gets no mark. Errors: kNotFound.
base::Result<void> set_maintenance(xml::Element configuration, const std::string& name, bool on);

/// Gives `wanted`, which comes from a file, each marked maintenance of `current` for which it has
/// no value. A maintenance that the file itself begins gets no mark, even if the file has one.
void keep_marked_maintenance(xml::Element wanted, xml::Element current, Warnings& warnings);

/// Removes each marked maintenance, and returns their subjects, such as "node node1".
std::vector<std::string> remove_marked_maintenance(xml::Element configuration);

}  // namespace systole::crmd::change
