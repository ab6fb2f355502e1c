#include "agents/native/filesystem/namespaces.h"

#include <fcntl.h>
#include <pthread.h>
#include <sched.h>
#include <sys/stat.h>
#include <cerrno>
#include <set>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/proc.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

/// /proc/PID/mountinfo would leave out what lies outside of the root of that process.
void* read_from_inside(void* argument) {
  Namespace& space = *static_cast<Namespace*>(argument);
  if (unshare(CLONE_FS) == 0 && enter_namespace(space)) space.table = read_mounts().value_or({});
  return nullptr;
}

class Collector {
 public:
  explicit Collector(Mounts own) {
    spaces_.push_back({link_text("/proc/self/ns/mnt"), "", std::move(own)});
    seen_.insert(spaces_.front().name);
  }

  void add(const std::string& name, const std::string& path) {
    if (!name.starts_with("mnt:[") || seen_.contains(name)) return;
    Namespace space{name, path, {}};
    // Unlike std::thread, this does not throw on a node that has run out of processes.
    pthread_t thread{};
    if (pthread_create(&thread, nullptr, read_from_inside, &space) != 0) return;
    pthread_join(thread, nullptr);
    // If the process has just ended, another one may still lead to the namespace.
    if (space.table.empty()) return;
    seen_.insert(name);
    spaces_.push_back(std::move(space));
  }

  void add_link(const std::string& path) { add(link_text(path), path); }

  Namespaces take() { return std::move(spaces_); }

 private:
  Namespaces spaces_;
  std::set<std::string> seen_;
};

}  // namespace

base::Result<Namespaces> read_namespaces(Search search) {
  const base::Result<Mounts> own = read_mounts();
  if (!own) return own.error();
  Collector collector(*own);
  for (const int pid : ids_in("/proc")) {
    const std::string process = base::cat("/proc/", pid);
    for (const int thread : ids_in(process + "/task")) {
      collector.add_link(base::cat(process, "/task/", thread, "/ns/mnt"));
    }
    if (search == Search::kQuick) continue;
    for (const int file : ids_in(process + "/fd")) {
      collector.add_link(base::cat(process, "/fd/", file));
    }
  }
  for (const Mount& mount : *own) {
    if (mount.type == "nsfs") collector.add(mount.root, mount.target);
  }
  return collector.take();
}

base::Result<void> enter_namespace(const Namespace& space) {
  // The path may lead to another file by now, and merely opening a device can have an effect.
  const process::UniqueFd place(open(space.path.c_str(), O_PATH | O_CLOEXEC));
  struct statx status {};
  struct statx own {};
  constexpr int kFlags = AT_EMPTY_PATH | AT_STATX_DONT_SYNC;
  if (!place || statx(place.get(), "", kFlags, STATX_INO, &status) != 0 ||
      statx(AT_FDCWD, "/proc/self/ns/mnt", kFlags, STATX_INO, &own) != 0 ||
      status.stx_dev_major != own.stx_dev_major || status.stx_dev_minor != own.stx_dev_minor ||
      base::cat("mnt:[", status.stx_ino, "]") != space.name) {
    return system_error("enter " + space.name, ESRCH);
  }
  const process::UniqueFd file = open_in_proc(base::cat("self/fd/", place.get()));
  if (!file || setns(file.get(), CLONE_NEWNS) != 0)
    return system_error("enter " + space.name, errno);
  return {};
}

}  // namespace systole::native::filesystem
