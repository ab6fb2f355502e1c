#include "lib/process/find_program.h"

#include <unistd.h>

#include <cstdlib>

#include "lib/base/strings.h"

namespace systole::process {

std::string find_program(std::string_view name) {
  const char* variable = std::getenv("PATH");
  const std::string folders = base::cat(variable == nullptr ? "" : variable, ":/usr/sbin");
  for (const std::string_view folder : base::split(folders, ":")) {
    std::string path = base::cat(folder, "/", name);
    if (path.starts_with('/') && ::access(path.c_str(), X_OK) == 0) return path;
  }
  return "";
}

}  // namespace systole::process
