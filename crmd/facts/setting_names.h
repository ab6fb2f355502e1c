#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// The names of the settings that the cluster itself reads, and the correction of typing errors.
namespace systole::crmd::facts {

using Names = std::vector<std::string>;

const Names& resource_meta_names();
const Names& operation_meta_names();

/// The parameters that the cluster or the agents' common code reads, and that metadata omits.
Names cluster_parameters(bool of_fence_device);

std::string with_underscores(std::string_view name);

/// The known name that `name` probably means, or nothing. Case and '-' or '_' make no difference.
std::optional<std::string> intended_name(std::string_view name, const Names& known);

}  // namespace systole::crmd::facts
