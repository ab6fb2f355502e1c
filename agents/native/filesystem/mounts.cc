#include "agents/native/filesystem/mounts.h"

#include <libmount/libmount.h>
#include <poll.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstdlib>
#include <memory>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/proc.h"
#include "lib/base/strings.h"
#include "lib/process/unique_fd.h"

namespace systole::native::filesystem {
namespace {

using Context = std::unique_ptr<libmnt_context, decltype(&mnt_free_context)>;

constexpr int kTableReads = 20;

base::Result<void> result_of(libmnt_context* context, int status, const std::string& what) {
  std::array<char, 512> text{};
  const int code = mnt_context_get_excode(context, status, text.data(), text.size());
  if (code == MNT_EX_SUCCESS) return {};
  const std::string why =
      text[0] != '\0' ? text.data() : base::cat("the mount helper exited with ", code);
  const int number = mnt_context_get_syscall_errno(context);
  return {number == ENODEV ? base::Errc::kUnsupported : base::Errc::kIo,
          base::cat("cannot ", what, ": ", why)};
}

}  // namespace

base::Result<Mounts> read_mounts() {
  const std::string path = "/proc/thread-self/mountinfo";
  for (int attempt = 1;; ++attempt) {
    const process::UniqueFd file = open_in_proc("thread-self/mountinfo");
    if (!file) return system_error("read " + path, errno);
    // If a line were skipped, stop would miss a mount.
    base::Result<Mounts> table = mounts::read_table(file.get(), path, mounts::BadLines::kFail);
    // Kernels before 5.8 can skip lines if the table changes between two read() calls.
    pollfd changed{file.get(), POLLPRI, 0};
    if (poll(&changed, 1, 0) == 0 || attempt == kTableReads) return table;
  }
}

const Mount* find_mount(const Mounts& table, int id) {
  const auto found = std::ranges::find(table, id, &Mount::id);
  return found == table.end() ? nullptr : &*found;
}

bool is_remote_type(std::string_view type) {
  constexpr std::array<std::string_view, 10> kRemote = {"9p",   "afs",    "ceph", "cifs",  "fuse",
                                                        "gfs2", "lustre", "nfs",  "ocfs2", "smb3"};
  return std::ranges::any_of(kRemote,
                             [&](std::string_view each) { return type.starts_with(each); });
}

const Mount* containing_mount(const Mounts& table, std::string_view path) {
  // Walk down from the root as the kernel does. The longest target could be a covered mount.
  const auto is_child = [&](const Mount& mount, const Mount* parent) {
    if (parent != nullptr) return mount.parent == parent->id && mount.id != parent->id;
    return mount.id == mount.parent ||
           std::ranges::find(table, mount.parent, &Mount::id) == table.end();
  };
  for (const Mount* current = nullptr;;) {
    const Mount* next = nullptr;
    for (const Mount& mount : table) {
      if (!is_within(path, mount.target) || !is_child(mount, current)) continue;
      if (next == nullptr || mount.target.size() < next->target.size()) next = &mount;
    }
    if (next == nullptr) return current;
    current = next;
  }
}

std::string resolve_path(const std::string& path) {
  std::string resolved;
  // One step at a time, because realpath() fails as a whole on a missing or broken directory.
  for (const std::string_view step : base::split(path, "/")) {
    if (step.empty() || step == ".") continue;
    if (step == "..") {
      if (!resolved.empty()) resolved.resize(resolved.rfind('/'));
      continue;
    }
    resolved += base::cat("/", step);
    std::array<char, PATH_MAX> real{};
    if (realpath(resolved.c_str(), real.data()) != nullptr) resolved = real.data();
    if (resolved == "/") resolved.clear();
  }
  return resolved.empty() ? "/" : resolved;
}

bool is_within(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) &&
         (directory == "/" || path.size() == directory.size() || path[directory.size()] == '/');
}

base::Result<void> attach(const Config& config) {
  const std::string what = base::cat("mount ", config.device, " on ", config.directory);
  const Context context(mnt_new_context(), mnt_free_context);
  if (!context) return system_error(what, ENOMEM);
  if (mnt_context_set_source(context.get(), config.device.c_str()) != 0 ||
      mnt_context_set_target(context.get(), config.directory.c_str()) != 0 ||
      mnt_context_set_fstype(context.get(), config.type.c_str()) != 0 ||
      mnt_context_append_options(context.get(), config.options.c_str()) != 0) {
    return system_error(what, EINVAL);
  }
  mnt_context_enable_rwonly_mount(context.get(), config.read_only ? 0 : 1);
  return result_of(context.get(), mnt_context_mount(context.get()), what);
}

base::Result<void> detach(const std::string& target, int flags) {
  const Context context(mnt_new_context(), mnt_free_context);
  if (!context || mnt_context_set_target(context.get(), target.c_str()) != 0) {
    return system_error("unmount " + target, ENOMEM);
  }
  // Both would access the file system, whose server may be dead.
  mnt_context_disable_canonicalize(context.get(), 1);
  mnt_context_disable_helpers(context.get(), 1);
  mnt_context_enable_force(context.get(), flags & MNT_FORCE);
  mnt_context_enable_lazy(context.get(), flags & MNT_DETACH);
  return result_of(context.get(), mnt_context_umount(context.get()), "unmount " + target);
}

}  // namespace systole::native::filesystem
