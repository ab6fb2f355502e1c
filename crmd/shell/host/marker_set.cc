#include "crmd/shell/host/marker_set.h"

#include <unistd.h>

#include <cstring>
#include <filesystem>
#include <vector>

#include "lib/base/log.h"
#include "lib/model/unit_guard.h"
#include "lib/process/marker.h"

namespace systole::crmd {
namespace {

std::vector<std::filesystem::path> paths_in(const std::string& folder) {
  std::vector<std::filesystem::path> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    paths.push_back(entry->path());
  }
  return paths;
}

}  // namespace

void replace_markers(const std::string& folder, std::string_view prefix,
                     std::set<std::string> names) {
  const auto warn = [](std::string_view verb, const std::string& path) {
    base::log(base::LogLevel::kWarning, "Cannot ", verb, " ", path, ": ", std::strerror(errno),
              ", ignoring");
  };
  for (const std::filesystem::path& path : paths_in(folder)) {
    const std::string name = path.filename();
    if (!name.starts_with(prefix) || names.erase(name.substr(prefix.size())) != 0) continue;
    if (unlink(path.c_str()) != 0) warn("remove", path);
  }
  for (const std::string& name : names) {
    const std::string path = base::cat(folder, "/", prefix, name);
    if (!process::set_marker(path)) warn("create", path);
  }
}

std::set<std::string> guarded_units(const std::string& folder) {
  std::set<std::string> units;
  for (const std::filesystem::path& path : paths_in(folder)) {
    if (path.extension() == ".d" && access((path / model::kGuardDropIn).c_str(), F_OK) == 0)
      units.insert(path.stem());
  }
  return units;
}

}  // namespace systole::crmd
