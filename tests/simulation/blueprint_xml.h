#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "tests/simulation/blueprint.h"
#include "tests/simulation/random.h"

/// The parts of a blueprint as XML text.
namespace systole::simulation {

/// Which id a primitive gets that an edit renames.
enum class Naming : std::uint8_t { kOriginal, kRenamed };

/// The content of the first configuration element. Draws the properties and the defaults.
std::string configuration_xml(const Blueprint& blueprint, Random& random);
std::string resource_xml(const Blueprint::Resource& resource, Naming naming = Naming::kOriginal);
/// The whole element, which has the other constraints of its set, too.
std::string constraint_xml(const Blueprint& blueprint, const Blueprint::Constraint& constraint,
                           Naming naming = Naming::kOriginal);
/// The constraints that name no other resource: its ticket, and its bans from remote nodes.
std::string own_constraints_xml(const Blueprint& blueprint, const Blueprint::Resource& resource);
std::string location_xml(const std::string& id, const Blueprint::Resource& resource,
                         const std::string& host, std::string_view score);
/// The entry of a node with its capacity. `node` is its id, which is the name of a remote node.
std::string capacity_xml(std::string_view node, std::string_view name, int capacity,
                         std::string_view set);

/// An nvpair element whose id is made of the id of its set and its name.
std::string nvpair(std::string_view set, std::string_view name, std::string_view value);
/// A set with one nvpair.
std::string setting(std::string_view element, std::string_view id, std::string_view name,
                    std::string_view value);
std::string with_id(std::string_view element, std::string_view id, std::string_view content);
std::string in_section(std::string_view section, std::string_view content);
/// Deletes the element when it is merged into a CIB.
std::string deletion(std::string_view element, std::string_view id);

}  // namespace systole::simulation
