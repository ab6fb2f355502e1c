#include "agents/native/filesystem/fsck.h"

#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>
#include <array>
#include <cerrno>
#include <csignal>
#include <thread>
#include "agents/native/common/small_file.h"
#include "agents/native/filesystem/device.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"

namespace systole::native::filesystem {
namespace {

/// Lower exit codes of fsck mean that it has corrected all errors.
constexpr int kFsckUncorrected = 4;
constexpr std::chrono::milliseconds kFsckPollPause(20);
/// The label of a mirror begins with this; see doc/internals/formats.md.
constexpr std::string_view kMirrorLabelPrefix = "sy1:";

/// Leaves the child's exit status to be collected.
bool ends_before(pid_t child, std::chrono::steady_clock::time_point deadline) {
  for (;; std::this_thread::sleep_for(kFsckPollPause)) {
    siginfo_t ended{};
    const int result = waitid(P_PID, static_cast<id_t>(child), &ended, WEXITED | WNOHANG | WNOWAIT);
    if (result != 0 || ended.si_pid != 0) return true;
    if (std::chrono::steady_clock::now() >= deadline) return false;
  }
}

}  // namespace

Outcome run_fsck(const Config& disk,
                 std::optional<std::chrono::steady_clock::time_point> deadline) {
  std::string program = "fsck." + disk.type;
  std::string automatic = "-p";
  std::string device = disk.device;
  const std::array<char*, 4> words = {program.data(), automatic.data(), device.data(), nullptr};
  pid_t child = 0;
  const int error = posix_spawnp(&child, words[0], nullptr, nullptr, words.data(), environ);
  if (error != 0) return {Exit::kInstalled, system_error("run " + program, error).message};
  // On SIGTERM, e2fsck stops at a safe point and leaves the file system flagged.
  const bool is_cancelled = deadline && !ends_before(child, *deadline) && kill(child, SIGTERM) == 0;
  int status = 0;
  if (waitpid(child, &status, 0) < 0) return failed(system_error("wait for " + program, errno));
  if (WIFEXITED(status) && WEXITSTATUS(status) < kFsckUncorrected) return {};
  if (is_cancelled) {
    base::log(base::LogLevel::kWarning, "The check of ", device,
              " needs a longer start timeout; mounting the file system with its errors");
    return {};
  }
  return {Exit::kGeneric,
          base::cat("The check of ", device, " failed; run ", program, " on it by hand")};
}

void remove_empty_lost_and_found(const Config& disk) {
  const std::string path = disk.directory + "/lost+found";
  if (disk.read_only || access(path.c_str(), F_OK) != 0) return;
  if (probe_value(disk.device, "LABEL").starts_with(kMirrorLabelPrefix)) rmdir(path.c_str());
}

}  // namespace systole::native::filesystem
