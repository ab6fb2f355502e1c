#include "lib/witness/state_folder.h"

#include <fcntl.h>
#include <unistd.h>
#include <cerrno>
#include <filesystem>

#include "lib/process/file.h"
#include "lib/process/unique_fd.h"

namespace systole::witness {
namespace {

base::Result<void> flush_folder(const std::filesystem::path& folder) {
  const process::UniqueFd fd(open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (fd ? fsync(fd.get()) == 0 : errno == ENOENT) return {};
  return process::system_error("flush " + folder.string(), errno);
}

}  // namespace

base::Result<void> store_state(const std::string& path, std::string_view text) {
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  std::error_code ignored;
  base::Result<void> done;
  if (std::filesystem::create_directories(folder, ignored))
    done = flush_folder(folder.parent_path());
  if (done) done = process::replace_file(path, text, {.sync = true});
  return done ? flush_folder(folder) : done;
}

base::Result<void> erase_state(const std::string& path) {
  if (unlink(path.c_str()) != 0 && errno != ENOENT)
    return process::system_error("delete " + path, errno);
  return flush_folder(std::filesystem::path(path).parent_path());
}

}  // namespace systole::witness
