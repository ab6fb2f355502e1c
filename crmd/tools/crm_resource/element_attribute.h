#pragma once

#include <optional>
#include <string>

#include "crmd/tools/crm_resource/context.h"
#include "lib/base/result.h"

/// The XML attributes of a resource's own element, such as class and description (--element).
namespace systole::crmd::crm_resource {

/// The value as the CIB has it; templates are not expanded.
std::optional<std::string> element_attribute(const Context& context, const std::string& name);

/// Sets the attribute, or deletes it if there is no value. kUsage for the id and for a name that
/// XML does not allow.
base::Result<void> change_element_attribute(Context& context, const std::string& name,
                                            const std::optional<std::string>& value);

}  // namespace systole::crmd::crm_resource
