#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crmd/admin/cli/check/facts.h"
#include "lib/base/cib_duration.h"

/// The shell commands that findings suggest. They use the cluster's own tools, which are always
/// installed and also work on a file (CIB_file). Every value is quoted for the shell.
namespace systole::crmd::check_command {

using XmlAttributes = std::vector<std::pair<std::string_view, std::string>>;

using base::cib_duration;

/// The spelling of the property `name` that is in force in the CIB; `name` if it is not set.
std::string_view property_spelling(const Facts& facts, std::string_view name);

/// Sets a cluster property, under the spelling that is in force.
std::string set_property(const Facts& facts, std::string_view name, std::string_view value);
std::string set_parameter(std::string_view resource, std::string_view name, std::string_view value);

std::string xml_element(std::string_view name, const XmlAttributes& attributes,
                        std::string_view children = {});
std::string create_element(std::string_view section, std::string_view xml);
std::string modify_element(std::string_view xml);
std::string delete_element(std::string_view name, std::string_view id);

/// Change one name-value pair by its id, so that the command does not show a secret value.
std::string rename_pair(const Facts& facts, const model::AttributeSet& set, std::string_view name,
                        std::string_view new_name);
std::string delete_pair(const Facts& facts, const model::AttributeSet& set, std::string_view name);

/// `wanted`, or with a number appended if an operation or a constraint has that id.
std::string unused_id(const Facts& facts, const std::string& wanted);

}  // namespace systole::crmd::check_command
