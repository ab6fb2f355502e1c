#pragma once

#include <optional>
#include <string>

#include "crmd/admin/change/editing.h"
#include "crmd/facts/setting_names.h"

/// One NAME=VALUE of `systole set`, and the checks of its name and value. All errors are kUsage.
namespace systole::crmd::change {

struct Assignment {
  std::string name;
  std::optional<std::string> value{};  ///< nothing removes the setting
  bool is_forced = false;              ///< no name and no value is refused
};

/// Sets or removes a value in the sets of `owner`. A value that the cluster itself reads must have
/// the right type, and a duration such as "1m30s" is written in the CIB's form.
base::Result<void> assign(xml::Element owner, std::string_view set_tag, const Assignment& wanted);

base::Result<void> check_against(const ocf::ParameterMetadata& parameter, const Assignment& wanted);

base::Result<std::string> duration_value(const Assignment& wanted);

/// Says that `owner` has no such setting, and suggests one of `known`.
base::Error unknown_name(std::string_view owner, const Assignment& wanted,
                         const facts::Names& known);

/// The cluster properties that have an effect.
facts::Names property_names();

base::Result<void> assign_property(xml::Element configuration, const Assignment& wanted);

}  // namespace systole::crmd::change
