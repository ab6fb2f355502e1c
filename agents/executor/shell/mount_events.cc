#include "agents/executor/shell/mount_events.h"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <utility>
#include <vector>

#include "lib/base/strings.h"

namespace systole::executor {
namespace {

constexpr const char* kMountInfo = "/proc/self/mountinfo";

/// The kernel writes a blank, tab, newline or backslash as a backslash and three octal digits.
std::string unescape_mount_point(std::string_view text) {
  std::string path;
  while (!text.empty()) {
    if (text[0] == '\\' && text.size() >= 4) {
      path.push_back(static_cast<char>((text[1] - '0') * 64 + (text[2] - '0') * 8 + text[3] - '0'));
      text.remove_prefix(4);
    } else {
      path.push_back(text[0]);
      text.remove_prefix(1);
    }
  }
  return path;
}

}  // namespace

MountPoints parse_mount_points(std::string_view mountinfo) {
  MountPoints points;
  for (const std::string_view line : base::split(mountinfo, "\n")) {
    // The fields are: mount id, parent id, device, root, mount point, options ("rw,...").
    const std::vector<std::string_view> fields = base::split(line, " ");
    if (fields.size() < 6) continue;
    points[unescape_mount_point(fields[4])] +=
        base::cat(fields[0], " ", fields[2], " ", fields[5].substr(0, 2), ";");
  }
  return points;
}

base::Result<std::unique_ptr<MountEvents>> MountEvents::subscribe(daemon::EventLoop& loop,
                                                                  Changed changed) {
  std::unique_ptr<MountEvents> events(new MountEvents(std::move(changed)));
  events->file_ = process::UniqueFd(open(kMountInfo, O_RDONLY | O_CLOEXEC));
  if (!events->file_) {
    return {base::Errc::kIo, base::cat("cannot open ", kMountInfo, ": ", strerror(errno))};
  }
  // The file is always readable. The kernel signals a change as an error condition, once.
  base::Result<daemon::Watch> watch = loop.watch(
      events->file_.get(), {}, [self = events.get()](daemon::Readiness) { self->compare(); });
  if (!watch) return watch.error();
  events->watch_ = std::move(*watch);
  events->known_ = events->read_table();
  return events;
}

MountPoints MountEvents::read_table() const {
  std::string text;
  std::array<char, 16384> buffer{};
  lseek(file_.get(), 0, SEEK_SET);
  while (true) {
    const ssize_t size = read(file_.get(), buffer.data(), buffer.size());
    if (size <= 0) return parse_mount_points(text);
    text.append(buffer.data(), static_cast<std::size_t>(size));
  }
}

void MountEvents::compare() {
  const MountPoints before = std::exchange(known_, read_table());
  for (const auto& [point, mounts] : before) {
    const auto now = known_.find(point);
    if (now == known_.end() || now->second != mounts) changed_(point);
  }
}

}  // namespace systole::executor
