#pragma once

#include <string>
#include <string_view>

namespace systole::ocf {

/// Of the kind of unit that resources name without a suffix.
inline constexpr std::string_view kServiceSuffix = ".service";

/// "nginx.service" for "nginx"; a name that has the suffix of a kind of unit stays as it is
/// (systemd.unit(5)). Empty for a name that no unit can have.
std::string unit_name(std::string_view type);

/// "srv-data.mount" for "/srv/data".
std::string mount_unit(std::string_view directory);

}  // namespace systole::ocf
