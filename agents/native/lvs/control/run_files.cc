#include "agents/native/lvs/control/run_files.h"

#include <dirent.h>

#include <algorithm>
#include <cerrno>

#include "agents/native/common/small_file.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"

namespace systole::lvs {

RunFiles run_files_of(std::string_view state_directory, std::string_view resource) {
  // The path of a socket has at most 107 bytes.
  constexpr std::size_t kLongestStem = 64;
  const bool fits = resource.size() <= kLongestStem && resource.find('/') == std::string_view::npos;
  return {base::cat(state_directory, "/systole-lvs"),
          fits ? std::string(resource) : base::md5_hex(resource)};
}

base::Result<std::vector<RunFiles>> started_resources(const std::string& directory) {
  constexpr std::string_view kSuffix = ".claim";
  std::vector<RunFiles> found;
  DIR* listing = opendir(directory.c_str());
  if (listing == nullptr) {
    const int error = errno;
    if (error == ENOENT) return found;
    return native::system_error("read " + directory, error);
  }
  while (const dirent* entry = readdir(listing)) {
    const std::string_view name = entry->d_name;
    if (!name.ends_with(kSuffix)) continue;
    found.push_back({directory, std::string(name.substr(0, name.size() - kSuffix.size()))});
  }
  closedir(listing);
  std::ranges::sort(found, {}, &RunFiles::stem);
  return found;
}

}  // namespace systole::lvs
