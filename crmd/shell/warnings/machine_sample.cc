#include "crmd/shell/warnings/machine_sample.h"

#include <sys/statvfs.h>
#include <unistd.h>

#include <array>

#include "lib/base/strings.h"
#include "lib/daemon/kill_record.h"
#include "lib/daemon/log_sink.h"
#include "lib/model/overdue_monitor.h"
#include "lib/process/file.h"
#include "lib/process/fresh_marker.h"
#include "lib/process/thread_activity.h"

namespace systole::crmd {
namespace {

using model::Impairment;

constexpr int kMemoryStallPercent = 20;
constexpr std::chrono::seconds kBlockedLog{5};
/// Less than model::kImpairmentRecordInterval, so that a kill is recorded once.
constexpr std::chrono::minutes kKillShown{4};
constexpr std::uint64_t kLeastRunSpace = std::uint64_t{1} << 20U;
/// A connection to Corosync takes three rings of 1 MiB.
constexpr std::uint64_t kLeastSharedMemory = std::uint64_t{4} << 20U;

struct SupervisedDaemon {
  std::string_view name;
  Impairment killed;
  Impairment hung;
};
constexpr std::array<SupervisedDaemon, 3> kSupervisedDaemons = {{
    {"controller", Impairment::kControllerKilled, Impairment::kControllerHung},
    {"executor", Impairment::kExecutorKilled, Impairment::kExecutorHung},
    {"fencer", Impairment::kFencerKilled, Impairment::kFencerHung},
}};

bool lacks_room(const std::string& path, std::uint64_t bytes) {
  struct statvfs room {};
  if (statvfs(path.c_str(), &room) != 0) return false;
  // A total of zero means that there is no limit.
  return (room.f_blocks != 0 && room.f_bavail * room.f_frsize < bytes) ||
         (room.f_files != 0 && room.f_favail == 0);
}

}  // namespace

int stalled_percent(std::string_view pressure) {
  constexpr std::string_view kKey = "full avg10=";
  const std::size_t at = pressure.find(kKey);
  if (at == std::string_view::npos) return 0;
  pressure.remove_prefix(at + kKey.size());
  return base::parse_integer<int>(pressure.substr(0, pressure.find('.'))).value_or(0);
}

MachineSample sample_machine(const std::string& run) {
  MachineSample sample;
  const auto note = [&sample](Impairment impairment, bool holds) {
    if (holds) sample.evident.insert(impairment);
  };
  for (const pid_t thread : {getpid(), gettid()}) {
    const base::ThreadActivity activity = process::thread_activity(thread);
    sample.ran += activity.ran;
    sample.waited += activity.waited;
    note(Impairment::kNoDescriptors, activity.state == base::ThreadActivity::State::kUnknown);
  }
  const std::string pressure = process::read_file("/proc/pressure/memory").value_or("");
  note(Impairment::kMemoryPressure, stalled_percent(pressure) >= kMemoryStallPercent);
  note(Impairment::kRunFull, lacks_room(run, kLeastRunSpace));
  note(Impairment::kSharedMemoryFull, lacks_room("/dev/shm", kLeastSharedMemory));
  note(Impairment::kMonitorOverdue,
       process::is_marker_fresh(base::cat(run, "/", model::kOverdueMonitorMarker),
                                model::kOverdueMonitorLifetime));
  const daemon::BlockedLogs blocked = daemon::blocked_logs(kBlockedLog);
  note(Impairment::kLogFileBlocked, blocked.file);
  note(Impairment::kSyslogBlocked, blocked.syslog);
  for (const SupervisedDaemon& each : kSupervisedDaemons) {
    note(each.killed, daemon::was_killed(run, each.name, daemon::KillCause::kSignal, kKillShown));
    note(each.hung, daemon::was_killed(run, each.name, daemon::KillCause::kHang, kKillShown));
  }
  return sample;
}

}  // namespace systole::crmd
