#include "crmd/observer/file_watch.h"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>

#include <array>
#include <cerrno>
#include <utility>

#include "crmd/survey/node/processes.h"
#include "lib/daemon/threads.h"
#include "lib/model/start_condition.h"
#include "lib/process/boot_clock.h"
#include "lib/process/file.h"

namespace systole::observer {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;

/// Events gather for this long, so that a program's start does not wake the thread for each file.
constexpr milliseconds kBatchTime{1};
/// The kernel merges repeated events, so a busy server pays for many that the thread never sees.
constexpr microseconds kHiddenBatchCost{50};
/// The kernel does not reuse a process id this quickly.
constexpr milliseconds kOwnerLifetime{1000};

microseconds thread_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + microseconds(time.tv_nsec / 1000);
}

}  // namespace

base::Result<std::unique_ptr<FileWatch>> FileWatch::start() {
  auto events = OpenEvents::open();
  if (!events) return events.error();
  std::unique_ptr<FileWatch> watch(new FileWatch(*std::move(events)));
  watch->stop_ = process::UniqueFd(eventfd(0, EFD_CLOEXEC));
  if (!watch->stop_) return process::system_error("create an eventfd", errno);
  // If this fails, a start merely gets no extra budget.
  watch->permits_ = process::UniqueFd(inotify_init1(IN_CLOEXEC | IN_NONBLOCK));
  inotify_add_watch(watch->permits_.get(), std::string(model::kClaimPermits).c_str(), IN_CREATE);
  const auto started = daemon::try_to_start_thread(
      [&] { watch->thread_ = std::thread(&FileWatch::run, watch.get()); });
  if (!started) return started.error();
  return watch;
}

FileWatch::~FileWatch() {
  if (!thread_.joinable()) return;
  eventfd_write(stop_.get(), 1);
  thread_.join();
}

bool FileWatch::configure(WatchedMounts mounts, std::set<std::string> owners) {
  const std::lock_guard lock(mutex_);
  owners_ = std::move(owners);
  // Each start of a container makes a new owner, and most belong to no service.
  std::erase_if(seen_, [&](const auto& each) {
    return each.first.starts_with(kContainerOwner) && !owners_.contains(each.first);
  });
  if (mounts != mounts_) events_.unmark();
  mounts_ = std::move(mounts);
  // A file system that was mounted again has lost its mark.
  if (paused_until_ == milliseconds(0)) is_complete_ = events_.mark(mounts_);
  return is_complete_;
}

Usage FileWatch::take(const std::string& owner) {
  const std::lock_guard lock(mutex_);
  auto entry = seen_.extract(owner);
  return entry ? std::move(entry.mapped()) : Usage();
}

std::set<std::string> FileWatch::take_writes() {
  const std::lock_guard lock(mutex_);
  return std::exchange(writes_, {});
}

void FileWatch::run() {
  std::array<pollfd, 4> fds = {{{stop_.get(), POLLIN, 0},
                                {permits_.get(), POLLIN, 0},
                                {events_.fds()[0], POLLIN, 0},
                                {events_.fds()[1], POLLIN, 0}}};
  for (int timeout = -1;; std::this_thread::sleep_for(kBatchTime)) {
    if (poll(fds.data(), fds.size(), timeout) > 0 && fds[0].revents != 0) return;
    const bool starts = fds[1].revents != 0 && has_new_permit();
    const std::lock_guard lock(mutex_);
    if (starts) budget_.refill();
    read_events();
    const milliseconds now = process::time_since_boot();
    const microseconds before = std::exchange(spent_, thread_time());
    const microseconds cost = spent_ - before + kHiddenBatchCost;
    if (paused_until_ == milliseconds(0)) {
      if (!budget_.spend(cost, now)) pause(now);
    } else if (!starts && now < paused_until_) {
      if (!write_budget_.spend(cost, now)) events_.unmark();
    } else {
      is_complete_ = events_.mark(mounts_);
      paused_until_ = {};
    }
    timeout =
        paused_until_ == milliseconds(0) ? -1 : static_cast<int>((paused_until_ - now).count());
  }
}

/// A busy web server reads all the time, and its rare uploads would be found only by chance if the
/// writes paused too.
void FileWatch::pause(milliseconds now) {
  events_.unmark_reads(mounts_);
  paused_until_ = now + std::chrono::duration_cast<milliseconds>(WatchBudget::kPause);
}

bool FileWatch::has_new_permit() {
  alignas(inotify_event) std::array<char, 4096> buffer{};
  const ssize_t size = read(permits_.get(), buffer.data(), buffer.size());
  return size > 0 &&
         std::string_view(buffer.data(), size).find(model::kPermitPrefix) != std::string_view::npos;
}

void FileWatch::read_events() {
  constexpr std::size_t kMostKnownProcesses = 1000;
  if (processes_.size() > kMostKnownProcesses) processes_.clear();
  const milliseconds now = process::time_since_boot();
  std::string owner;
  events_.read(
      [&](pid_t pid) {
        owner = watched_owner(pid, now);
        return !owner.empty();
      },
      [&](const std::string& path, Access access) {
        if (access == Access::kWrite && writes_.size() < kMostWrites) writes_.insert(path);
        // What a container reads is a part of its image, or is not known to matter.
        if (access == Access::kWrite || !owner.starts_with(kContainerOwner))
          seen_[owner].note(path, access, "");
      });
}

std::string FileWatch::watched_owner(pid_t pid, milliseconds now) {
  KnownProcess& known = processes_[pid];
  if (now <= known.until) return known.owner;
  if (const auto owner = owner_of(pid)) {
    const bool is_watched =
        owners_.contains(*owner) || (!owner->empty() && is_managed_unit(*owner));
    known = {is_watched ? *owner : "", now + kOwnerLifetime};
    const std::string container = owner->empty() ? container_of(pid) : "";
    if (!container.empty()) known.owner = base::cat(kContainerOwner, container);
  } else if (known.owner.empty() || now > known.until + kOwnerLifetime) {
    known = {"", now};
  }
  return known.owner;
}

}  // namespace systole::observer
