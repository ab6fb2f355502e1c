#include "agents/remote/session_store.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <random>
#include <string_view>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::remoted {
namespace {

constexpr std::string_view kSessionFormat = "systole-remote-session 1\n";
constexpr std::string_view kBootFormat = "systole-remote-boot 1\n";

}  // namespace

base::Result<void> prepare_state_folder(const std::string& folder, const std::string& boot) {
  const std::string path = folder + "/boot";
  const std::string current = base::cat(kBootFormat, boot);
  const std::string found = process::read_file(path).value_or("");
  if (found == current) return {};
  if (found.starts_with(kBootFormat)) {
    std::error_code error;
    std::filesystem::remove_all(folder, error);
    if (error) return process::system_error("remove " + folder, error.value());
  } else if (!found.empty()) {
    return {base::Errc::kVersion, path + " was written by a newer release"};
  }
  if (mkdir(folder.c_str(), S_IRWXU) != 0 && errno != EEXIST) {
    return process::system_error("create " + folder, errno);
  }
  return process::replace_file(path, current);
}

SessionStore::SessionStore(const std::string& folder) : path_(folder + "/session") {
  const std::string found = process::read_file(path_).value_or("");
  if (found.starts_with(kSessionFormat)) name_ = found.substr(kSessionFormat.size());
}

void SessionStore::begin() {
  std::random_device random;
  name_ = base::cat(random(), "-", random(), "-", random());
  const base::Result<void> saved = process::replace_file(path_, base::cat(kSessionFormat, name_));
  if (saved) return;
  base::log(base::LogLevel::kWarning, saved.error().message,
            "; the cluster will treat a crash of this daemon as a failure of the node");
  forget();
}

void SessionStore::forget() {
  name_.clear();
  unlink(path_.c_str());
}

}  // namespace systole::remoted
