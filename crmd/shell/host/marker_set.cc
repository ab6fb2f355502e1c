#include "crmd/shell/host/marker_set.h"

#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <vector>

#include "lib/base/log.h"
#include "lib/cib/store/durable_file.h"
#include "lib/model/start_condition.h"
#include "lib/process/marker.h"

namespace systole::crmd {
namespace {

constexpr std::size_t kLargestDropIn = 1 << 20;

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

std::set<std::string> units_with_needless_condition(const std::string& folder,
                                                    const std::set<std::string>& managed) {
  const auto is_managed = [&](std::string_view unit) {
    return managed.contains(std::string(unit));
  };
  std::set<std::string> units;
  for (const std::filesystem::path& path : paths_in(folder)) {
    if (path.extension() != ".d" || is_managed(path.stem().native())) continue;
    const auto text = cib::read_file(path / model::kConditionDropIn, kLargestDropIn);
    if (text && *text && std::ranges::none_of(model::condition_owners(**text), is_managed))
      units.insert(path.stem());
  }
  return units;
}

}  // namespace systole::crmd
