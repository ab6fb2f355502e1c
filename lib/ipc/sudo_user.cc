#include "lib/ipc/sudo_user.h"

#include <unistd.h>

#include <cstdlib>

#include "lib/base/printable.h"

namespace systole::ipc {

std::string own_sudo_user() {
  const char* name = std::getenv("SUDO_USER");
  return name != nullptr && ::geteuid() == 0 ? checked_sudo_user(name) : "";
}

std::string checked_sudo_user(std::string_view reported) {
  constexpr std::size_t kLongestName = 255;
  const bool is_name = reported.size() <= kLongestName && base::printable(reported) == reported;
  return is_name && reported != "root" ? std::string(reported) : "";
}

}  // namespace systole::ipc
