#include "crmd/shell/storage/conflict_files.h"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <system_error>

#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"

namespace systole::crmd {

std::string ConflictFiles::unused_path() const {
  const std::time_t now = std::time(nullptr);
  for (unsigned number = 1;; ++number) {
    std::string path = base::cat(directory_, "/conflict-", now, "-", number, ".xml");
    std::error_code ignored;
    if (!std::filesystem::exists(path, ignored)) return path;
  }
}

base::Result<void> ConflictFiles::flush() {
  while (!unsaved_.empty()) {
    if (auto saved = cib::replace_file(unused_path(), unsaved_.front()); !saved) return saved;
    unsaved_.erase(unsaved_.begin());
  }
  return {};
}

base::Result<std::vector<std::string>> ConflictFiles::list() const {
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory_, error), end; !error && entry != end;
       entry.increment(error)) {
    const std::string name = entry->path().filename();
    // A name with a space is an administrator's copy.
    if (name.starts_with("conflict-") && name.ends_with(".xml") &&
        name.find(' ') == std::string::npos) {
      paths.push_back(entry->path());
    }
  }
  if (error)
    return {base::Errc::kIo, base::cat("cannot list '", directory_, "': ", error.message())};
  std::sort(paths.begin(), paths.end());
  return paths;
}

}  // namespace systole::crmd
