#pragma once

#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/xml/element.h"

/// The parts of a configuration that the cluster maintains, and that a file therefore cannot remove
/// or set: the list of nodes, and properties such as dc-version. All arguments are
/// `<configuration>` elements.
namespace systole::crmd::change {

/// Sentences about a change that do not prevent it.
using Warnings = std::vector<std::string>;

/// Gives `wanted` the nodes, the maintained properties and the order of sections of `current`. A
/// node that both have keeps its id and takes its attributes from `wanted`. Errors: kNotUnique if
/// `wanted` lists a node twice, or gives a new node the id of an existing one.
base::Result<void> keep_cluster_parts(xml::Element wanted, xml::Element current,
                                      Warnings& warnings);

/// Gives `wanted` the maintained properties that `current` has.
void keep_maintained_properties(xml::Element wanted, xml::Element current);

/// Whether two configurations are equal apart from the maintained properties.
bool same_but_for_maintained_properties(xml::Element a, xml::Element b);

/// The entry of a node, whose name may be in any letter case; null if there is none.
xml::Element find_node(xml::Element configuration, std::string_view name);

bool is_maintained_property(std::string_view name);

}  // namespace systole::crmd::change
