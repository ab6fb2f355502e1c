#include "crmd/cli/import/output_folder.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd::import_command {
namespace {

struct OutputFile {
  std::string path;
  std::string text;
  mode_t mode;
};

bool write_whole(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t count = write(fd, text.data(), text.size());
    if (count < 0 && errno != EINTR) return false;
    if (count > 0) text.remove_prefix(static_cast<std::size_t>(count));
  }
  return true;
}

/// A new file replaces the old one, so that the old one's permissions or links do not matter.
base::Result<void> replace_output_file(const OutputFile& file) {
  std::string temporary = file.path + ".XXXXXX";
  const process::UniqueFd fd(mkstemp(temporary.data()));
  if (fd && write_whole(fd.get(), file.text) && fchmod(fd.get(), file.mode) == 0 &&
      fsync(fd.get()) == 0 && std::rename(temporary.c_str(), file.path.c_str()) == 0) {
    return {};
  }
  const std::string reason = std::generic_category().message(errno);
  if (fd) unlink(temporary.c_str());
  return {base::Errc::kIo, base::cat("cannot write ", file.path, ": ", reason)};
}

}  // namespace

base::Result<std::vector<std::string>> write_output_folder(const std::string& folder,
                                                           const importer::Converted& converted,
                                                           ExistingFiles existing) {
  const std::filesystem::path directory(folder);
  std::vector<OutputFile> files = {{directory / "cib.xml", converted.cib, 0600}};
  if (!converted.corosync_conf.empty()) {
    files.push_back({directory / "corosync.conf", converted.corosync_conf, 0644});
  }
  files.push_back({directory / "report.txt", importer::report_text(converted.report), 0644});
  for (const OutputFile& file : files) {
    struct stat status {};
    if (existing == ExistingFiles::kReplace || lstat(file.path.c_str(), &status) != 0) continue;
    return {base::Errc::kExists,
            base::cat(file.path, " exists; choose another folder, or replace it with --force")};
  }
  std::error_code error;
  std::filesystem::create_directories(directory, error);
  if (error) return {base::Errc::kIo, base::cat("cannot create ", folder, ": ", error.message())};
  std::vector<std::string> written;
  for (const OutputFile& file : files) {
    if (auto replaced = replace_output_file(file); !replaced) return replaced.error();
    written.push_back(file.path);
  }
  return written;
}

}  // namespace systole::crmd::import_command
