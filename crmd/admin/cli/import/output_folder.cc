#include "crmd/admin/cli/import/output_folder.h"

#include <sys/stat.h>

#include <filesystem>

#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::import_command {
namespace {

struct OutputFile {
  std::string path;
  std::string text;
  mode_t mode;
};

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
    const auto replaced =
        process::replace_file(file.path, file.text, {.mode = file.mode, .sync = true});
    if (!replaced) return replaced.error();
    written.push_back(file.path);
  }
  return written;
}

}  // namespace systole::crmd::import_command
