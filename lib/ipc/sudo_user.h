#pragma once

#include <string>
#include <string_view>

/// The person behind `sudo`. A client reports the name, and the history shows it. It must never
/// decide a permission, because root can report any name.
namespace systole::ipc {

/// The name for this process to report; empty unless another user has run it as root with sudo.
std::string own_sudo_user();

/// `reported` if it can be the name of a user other than root; otherwise empty.
std::string checked_sudo_user(std::string_view reported);

}  // namespace systole::ipc
