#pragma once

#include <string>
#include <vector>

#include "crmd/core/membership/membership_state.h"
#include "lib/xml/element.h"

/// The entries of `<nodes>`. One name is one node: fencing goes by name, so a second entry with the
/// name of a healthy node would have that node fenced.
namespace systole::crmd {

/// The `node` elements of the configuration.
std::vector<xml::Element> node_entries(const Replica& replica);

bool is_remote_entry(xml::Element entry);

/// Asks the group to delete the element at this XPath.
void request_deletion(const Step& state, const std::string& path);

/// Gives each entry the id and the spelling by which the group knows its name, and
/// removes further entries of that name or id. Attributes and utilization stay with the name. The
/// change shows as the cluster's, by way of `node`.
void correct_node_entries(const MembershipContext& state, const std::string& node, const Now& now);

}  // namespace systole::crmd
