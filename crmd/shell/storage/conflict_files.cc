#include "crmd/shell/storage/conflict_files.h"

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <system_error>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/store/durable_file.h"
#include "lib/ipc/compression.h"

namespace systole::crmd {
namespace {

/// Format 1: one bzip2 stream for each conflict file, oldest first. Each begins with a line that
/// has the file's name in an XML comment.
constexpr std::string_view kConflictArchive = "conflicts-1.xml.bz2";
constexpr std::size_t kLargestConflictFile = std::size_t{1} << 30;

}  // namespace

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
    if (const auto archived = archive_oldest(); !archived) {
      base::log(base::LogLevel::kWarning, archived.error().message, ", ignoring");
    }
  }
  return {};
}

base::Result<void> ConflictFiles::archive_oldest() const {
  auto paths = list();
  if (!paths) return paths.error();
  const std::string archive = base::cat(directory_, "/", kConflictArchive);
  std::erase(*paths, archive);
  if (paths->size() <= kMostFiles) return {};
  std::ranges::sort(*paths, {}, [](const std::string& path) {
    std::error_code ignored;
    return std::pair(std::filesystem::last_write_time(path, ignored), path);
  });
  paths->resize(paths->size() - kMostFiles);
  const auto earlier = cib::read_file(archive, kLargestConflictFile);
  if (!earlier) return earlier.error();
  std::string streams = earlier->value_or("");
  for (const std::string& path : *paths) {
    const auto text = cib::read_file(path, kLargestConflictFile);
    const auto stream =
        text ? ipc::compress(base::cat("<!-- ", path, " -->\n", text->value_or(""), "\n"))
             : text.error();
    if (!stream) return stream.error();
    streams += *stream;
  }
  if (auto saved = cib::replace_file(archive, streams); !saved) return saved;
  for (const std::string& path : *paths) {
    if (std::remove(path.c_str()) != 0) return cib::file_error("remove", path);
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
    if (name == kConflictArchive || (name.starts_with("conflict-") && name.ends_with(".xml") &&
                                     name.find(' ') == std::string::npos)) {
      paths.push_back(entry->path());
    }
  }
  if (error)
    return {base::Errc::kIo, base::cat("cannot list '", directory_, "': ", error.message())};
  std::sort(paths.begin(), paths.end());
  return paths;
}

}  // namespace systole::crmd
