#pragma once

#include <string>
#include <string_view>

namespace systole::ocf {

/// Under systemd, an init script passes `status` to the unit that was generated from it, and that
/// unit stays active when its daemon dies. Returns whether the script's own `status` must therefore
/// confirm the answer: the script has such an action, and its generated unit has no process.
bool needs_own_status(const std::string& script);

/// A command for `sh -c` that asks the unit and then the script itself. $0 is the script.
inline constexpr std::string_view kBothStatuses =
    R"("$0" "$@" status && SYSTEMCTL_SKIP_REDIRECT=1 exec "$0" "$@" status)";

}  // namespace systole::ocf
