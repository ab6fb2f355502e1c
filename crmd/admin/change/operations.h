#pragma once

#include <string_view>

#include "lib/base/result.h"
#include "lib/xml/element.h"

/// The everyday operations as edits of a `<configuration>`. They write what crm_standby and
/// crm_resource --move write, so those tools can undo them. Errors: kNotFound for an unknown name.
namespace systole::crmd::change {

/// Whether there is a node of any kind with this name.
bool has_node(xml::Element configuration, std::string_view node);

/// The entry in `<nodes>`, which is created for a remote or guest node. Errors: kNotFound.
base::Result<xml::Element> node_entry(xml::Element configuration, std::string_view node);

base::Result<void> put_in_standby(xml::Element configuration, std::string_view node);

base::Result<void> move_resource(xml::Element configuration, std::string_view resource,
                                 std::string_view node);

}  // namespace systole::crmd::change
