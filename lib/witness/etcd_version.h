#pragma once

#include <string_view>

namespace systole::witness {

/// What an etcd with one member needs, for messages.
inline constexpr std::string_view kDurableEtcdVersions = "3.4.21, 3.5.5 or a later release";

/// Whether an etcd of this version, such as "3.4.23", can lose an acknowledged write in a crash if
/// it has only one member (issue 14370 of etcd). False if the text is not a version.
bool loses_writes_alone(std::string_view version);

}  // namespace systole::witness
