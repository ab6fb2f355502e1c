#include "agents/native/mirror/watcher/disk_follower.h"

#include "agents/native/mirror/control/drbd_tools.h"
#include "agents/native/mirror/control/resource_text.h"
#include "agents/native/mirror/control/settings.h"
#include "agents/native/mirror/disk/memory.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr Seconds kBetweenDiskLooks{2};
constexpr Seconds kAfterFailedCheck{60};
constexpr Seconds kCheckTimeout{120};

}  // namespace

DiskFollower::DiskFollower(daemon::EventLoop& loop, std::string mirror, std::string peer)
    : mirror_(std::move(mirror)),
      peer_(std::move(peer)),
      untested_driver_(read_driver().untested_name()),
      runner_(loop) {}

void DiskFollower::follow(const Observation& seen) {
  if (seen.now < next_look_) return;
  next_look_ = seen.now + kBetweenDiskLooks;
  finding_ = read_finding(mirror_);
  // In maintenance, the administrator may be editing the file. Without a link, a takeover may be
  // under way, which must not wait for the root file system.
  const bool may_take_over = !seen.drbd.is_linked() && !seen.drbd.is_ahead();
  if (seen.cluster.is_in_maintenance || (may_take_over && !checked_.empty()) ||
      runner_.running() > 0 || seen.now < next_check_) {
    return;
  }
  std::string circumstances = base::cat(static_cast<int>(seen.drbd.disk), peer_disk_,
                                        process::read_file("/proc/partitions").value_or(""),
                                        process::read_file(resource_path(mirror_)).value_or(""));
  if (circumstances == checked_) return;
  checked_ = std::move(circumstances);
  const auto fail = [this](const base::Error& error) {
    base::log(base::LogLevel::kWarning, mirror_, ": ", error.message, ", ignoring");
    checked_.clear();
    next_check_ = next_look_ + kAfterFailedCheck;
  };
  const process::Command command =
      tool_command({std::string(kProgramPath), "disk", "check", mirror_, peer_, peer_disk_});
  const auto started = runner_.start(command, {.timeout = kCheckTimeout},
                                     [command, fail](const process::Outcome& outcome) {
                                       if (const auto output = output_of(command, outcome); !output)
                                         fail(output.error());
                                     });
  if (!started) fail(started.error());
}

void DiskFollower::complete(model::MirrorReport& report) const {
  report.disk = finding_.disk;
  if (!finding_.disk_fault.empty()) report.disk_fault = finding_.disk_fault;
  report.found_disks = finding_.found_disks;
  report.untested_driver = untested_driver_;
}

}  // namespace systole::mirror
