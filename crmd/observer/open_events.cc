#include "crmd/observer/open_events.h"

#include <fcntl.h>
#include <sys/fanotify.h>
#include <sys/vfs.h>

#include <cerrno>
#include <cstring>

#include "crmd/survey/node/disk.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

/// FAN_MODIFY is left out, because it would cost something for each line of a log.
constexpr std::uint64_t kOpenMask = FAN_OPEN | FAN_CLOSE_WRITE;
/// Only notices with handles can report these.
constexpr std::uint64_t kNameMask = FAN_CREATE | FAN_MOVED_TO;

std::string path_of_descriptor(int fd) {
  return read_link(base::cat("/proc/self/fd/", fd));
}

}  // namespace

base::Result<OpenEvents> OpenEvents::open() {
  constexpr unsigned kFlags = FAN_CLASS_NOTIF | FAN_CLOEXEC | FAN_NONBLOCK;
  constexpr unsigned kFileFlags = O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_LARGEFILE;
  OpenEvents events;
  events.with_handles_ =
      process::UniqueFd(fanotify_init(kFlags | FAN_REPORT_DFID_NAME, kFileFlags));
  events.with_descriptors_ = process::UniqueFd(fanotify_init(kFlags, kFileFlags));
  if (!events.with_descriptors_) return process::system_error("use fanotify", errno);
  return events;
}

bool OpenEvents::mark(const WatchedMounts& mounts) {
  bool is_complete = true;
  targets_.clear();
  for (const std::string& target : mounts.targets) {
    const auto add = [&](const process::UniqueFd& group, std::uint64_t mask) {
      return fanotify_mark(group.get(), FAN_MARK_ADD | FAN_MARK_FILESYSTEM, mask, AT_FDCWD,
                           target.c_str()) == 0;
    };
    struct statfs status {};
    if (statfs(target.c_str(), &status) == 0 && add(with_handles_, kOpenMask | kNameMask)) {
      targets_.emplace(std::pair(status.f_fsid.__val[0], status.f_fsid.__val[1]), target);
    } else if (target != "/" || mounts.is_root_lent || !add(with_descriptors_, kOpenMask)) {
      is_complete = false;
    }
  }
  return is_complete;
}

void OpenEvents::unmark() {
  for (const int fd : fds())
    fanotify_mark(fd, FAN_MARK_FLUSH | FAN_MARK_FILESYSTEM, 0, AT_FDCWD, "/");
}

void OpenEvents::unmark_reads(const WatchedMounts& mounts) {
  for (const std::string& target : mounts.targets) {
    for (const int fd : fds())
      fanotify_mark(fd, FAN_MARK_REMOVE | FAN_MARK_FILESYSTEM, FAN_OPEN, AT_FDCWD, target.c_str());
  }
}

void OpenEvents::read(const Wants& wants, const Take& take) {
  constexpr int kMostReads = 8;
  for (const int fd : fds()) {
    int reads = 0;
    while (reads < kMostReads && read_from(fd, wants, take)) ++reads;
  }
}

/// Returns whether more may be waiting.
bool OpenEvents::read_from(int fd, const Wants& wants, const Take& take) {
  // The size also limits the descriptors that one read() creates.
  alignas(fanotify_event_metadata) std::array<char, 8192> buffer;
  const ssize_t size = ::read(fd, buffer.data(), buffer.size());
  fanotify_event_metadata event{};
  for (ssize_t at = 0; at < size; at += event.event_len) {
    // Notices with names are aligned to only four bytes.
    std::memcpy(&event, buffer.data() + at, sizeof event);
    const process::UniqueFd file(event.fd);
    if (event.pid <= 0 || !wants(event.pid)) continue;
    const std::string path = path_of(event, buffer.data() + at + event.metadata_len);
    const bool writes = (event.mask & (FAN_CLOSE_WRITE | kNameMask)) != 0;
    if (path.starts_with('/')) take(path, writes ? Access::kWrite : Access::kRead);
  }
  return size > std::ssize(buffer) / 2;
}

std::string OpenEvents::path_of(const fanotify_event_metadata& event, char* record) const {
  if (event.fd >= 0) return path_of_descriptor(event.fd);
  if (event.event_len <= event.metadata_len) return "";
  const auto* info = reinterpret_cast<const fanotify_event_info_fid*>(record);
  const auto target = targets_.find({info->fsid.val[0], info->fsid.val[1]});
  if (info->hdr.info_type != FAN_EVENT_INFO_TYPE_DFID_NAME || target == targets_.end()) return "";
  auto* handle = reinterpret_cast<file_handle*>(record + sizeof *info);
  // A descriptor that stayed open would keep the mount busy.
  const process::UniqueFd mount(::open(target->second.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  const process::UniqueFd folder(open_by_handle_at(mount.get(), handle, O_PATH | O_CLOEXEC));
  const std::string path = folder ? path_of_descriptor(folder.get()) : "";
  if (path.empty()) return "";
  return base::cat(path, path == "/" ? "" : "/",
                   record + sizeof *info + sizeof *handle + handle->handle_bytes);
}

}  // namespace systole::observer
