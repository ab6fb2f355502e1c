#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "lib/cib/attribute_sets.h"
#include "lib/xml/element.h"

namespace systole::fencing {

/// Of the name of an attribute that a node is not known to have: whether it may have it anyway.
using MayHave = std::function<bool(std::string_view)>;

/// Whether a <rule> of the CIB holds for a node with these attributes (#uname, #id among them);
/// nothing when it depends on more than that.
std::optional<bool> rule_holds(xml::Element rule, const cib::Values& attributes,
                               const MayHave& may_have = {});

}  // namespace systole::fencing
