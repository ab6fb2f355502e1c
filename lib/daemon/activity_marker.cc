#include "lib/daemon/activity_marker.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <string_view>

#include "lib/base/strings.h"

namespace systole::daemon {
namespace {

constexpr std::string_view kMarkerFormat = "systole-activity-1\n";

std::string marker_path(const std::string& folder) {
  return base::cat(folder, "/resources-may-be-active");
}

}  // namespace

base::Result<void> set_activity_marker(const std::string& folder) {
  const std::string path = marker_path(folder);
  const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  if (fd < 0) {
    if (errno == EEXIST) return {};
    return {base::Errc::kIo, base::cat("cannot create ", path, ": ", std::strerror(errno))};
  }
  // On a full file system the marker stays empty, which counts as well.
  [[maybe_unused]] const auto written = write(fd, kMarkerFormat.data(), kMarkerFormat.size());
  close(fd);
  return {};
}

base::Result<void> clear_activity_marker(const std::string& folder) {
  const std::string path = marker_path(folder);
  if (unlink(path.c_str()) == 0 || errno == ENOENT) return {};
  return {base::Errc::kIo, base::cat("cannot remove ", path, ": ", std::strerror(errno))};
}

bool has_activity_marker(const std::string& folder) {
  struct stat info = {};
  return lstat(marker_path(folder).c_str(), &info) == 0 || errno != ENOENT;
}

}  // namespace systole::daemon
