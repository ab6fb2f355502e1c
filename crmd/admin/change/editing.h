#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/ocf/agent.h"
#include "lib/ocf/metadata.h"
#include "lib/xml/element.h"

/// Small edits of a `<configuration>`, from which commands build their changes. An edit that has
/// been made before changes nothing.
namespace systole::crmd::change {

inline constexpr std::string_view kMeta = "meta_attributes";
inline constexpr std::string_view kInstance = "instance_attributes";
inline constexpr std::string_view kProperties = "cluster_property_set";

using Parameters = std::map<std::string, std::string, std::less<>>;

/// The primitive, group, clone or bundle with this id. Errors: kNotFound.
base::Result<xml::Element> find_resource(xml::Element configuration, std::string_view id);

/// `root` and all elements below it, in document order.
std::vector<xml::Element> elements_in(xml::Element root);

/// Whether any element of the document that `inside` belongs to has this id.
bool has_id(xml::Element inside, std::string_view id);

/// Appends an element with the id `wanted`, which gets a number if the document has it already.
xml::Element append_with_id(xml::Element parent, std::string_view tag, const std::string& wanted);

// These work on the sets of `owner` that have the tag `set_tag` and no rule.
std::optional<std::string_view> value_of(xml::Element owner, std::string_view set_tag,
                                         std::string_view name);
void set_value(xml::Element owner, std::string_view set_tag, std::string_view name,
               std::string_view value);
/// A set that becomes empty is removed too.
void remove_value(xml::Element owner, std::string_view set_tag, std::string_view name);

/// Sets a cluster property, also under its other spelling if the configuration has that.
void set_property(xml::Element configuration, std::string_view name, std::string_view value);

/// Whether `owner`, which may be null, itself has the target-role Stopped.
bool is_disabled(xml::Element owner);
void disable_resource(xml::Element resource);

/// "Promoted", or "Master" for an older schema. `configuration` is inside its CIB.
std::string_view promoted_role(xml::Element configuration);

ocf::AgentName agent_of(xml::Element primitive);

/// Appends a primitive with a monitor, and with the timeouts that `metadata` advises.
xml::Element append_primitive(xml::Element parent, const std::string& id,
                              const ocf::AgentName& agent, const ocf::Metadata& metadata);

/// Removes a resource with its members, and every reference to them.
void remove_resource(xml::Element configuration, xml::Element resource);

}  // namespace systole::crmd::change
