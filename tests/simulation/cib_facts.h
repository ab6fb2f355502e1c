#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/ids.h"
#include "lib/xml/element.h"
#include "tests/simulation/blueprint.h"

/// What a CIB says about the parts of a blueprint. These functions rely on the ids that the
/// simulated administrator uses, and share no code with the planner. `cib` is the root element, and
/// `node` is the id of a node in the CIB.
namespace systole::simulation {

/// The value of the nvpair with this id in the configuration; empty if there is none.
std::string_view value_of(xml::Element cib, std::string_view id);
/// Whether a primitive has exactly this id.
bool is_configured(xml::Element cib, std::string_view primitive);
/// The id under which a primitive of the blueprint is configured; empty if it is not.
std::string configured_id(xml::Element cib, const std::string& primitive);
bool is_in_effect(xml::Element cib, const Blueprint& blueprint,
                  const Blueprint::Constraint& constraint);
/// Whether the nodes section has an entry with this id.
bool has_node(xml::Element cib, base::NodeNumber number);
bool is_granted(xml::Element cib);
/// Whether the cluster or the node is in maintenance.
bool is_in_maintenance(xml::Element cib, std::string_view node);
/// Whether the cluster, the node or the resource is in maintenance.
bool is_in_maintenance(xml::Element cib, std::string_view node,
                       const Blueprint::Resource& resource);
int capacity_of(xml::Element cib, std::string_view node);

/// Null if the status has no entry for the node.
xml::Element state_of(xml::Element cib, std::string_view node);
/// The ids of the resources that are blocked on the node, because it was not fenced for their stop.
std::vector<std::string> spared_stops(xml::Element cib, std::string_view node);
/// Whether the status says that the node has stopped cleanly with running services.
bool has_kept_services(xml::Element cib, std::string_view node);
/// The last operation of a primitive on a node. Null if there is none, or only a pending probe.
xml::Element last_operation(xml::Element cib, std::string_view node, const std::string& primitive);
/// Whether there is a last operation, or a failure without one.
bool has_result(xml::Element cib, std::string_view node, const std::string& primitive);
/// Whether the last operation of one of the resource's primitives on the node has failed. Even
/// after a probe, the manager must then assume that the resource is active there.
bool has_failed(xml::Element cib, std::string_view node, const Blueprint::Resource& resource);

}  // namespace systole::simulation
