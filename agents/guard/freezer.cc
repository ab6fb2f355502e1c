#include "agents/guard/freezer.h"

#include <fcntl.h>
#include <algorithm>
#include <cerrno>
#include <filesystem>

#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::witness {

std::vector<std::string> find_unit_groups(const std::string& root,
                                          const std::vector<std::string>& units) {
  std::vector<std::string> groups;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator each(root, error), end; !error && each != end;
       each.increment(error)) {
    const std::string name = each->path().filename();
    if (std::ranges::count(units, name) > 0) groups.push_back(each->path());
    // Containers and users' managers have units of the same names below their own.
    if (!name.ends_with(".slice") && name != "unified") each.disable_recursion_pending();
  }
  return groups;
}

bool set_frozen(const std::string& group, bool is_frozen) {
  const process::UniqueFd file(open((group + "/cgroup.freeze").c_str(), O_WRONLY | O_CLOEXEC));
  return file ? process::write_all(file.get(), is_frozen ? "1" : "0") : errno == ENOENT;
}

}  // namespace systole::witness
