#include "agents/native/lvs/agent/checker_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "agents/native/common/small_file.h"
#include "agents/native/lvs/control/channel.h"
#include "agents/native/lvs/director/director.h"
#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

using process::UniqueFd;

constexpr int kPidPollMilliseconds = 10;

/// Runs in the child. process::spawn() is not used, because the lock must be held from before the
/// fork: a stop after an interrupted start could otherwise miss a checker that is just beginning.
[[noreturn]] void become_checker(int listener, int pid_file, std::string_view resource) {
  const std::string pid = base::cat(getpid(), "\n");
  // The copies lie above the final numbers, so that no dup2() overwrites a source.
  const int listener_copy = fcntl(listener, F_DUPFD, kPidFileDescriptor + 1);
  const int pid_copy = fcntl(pid_file, F_DUPFD, kPidFileDescriptor + 1);
  const int null = open("/dev/null", O_RDWR);
  if (write(pid_file, pid.data(), pid.size()) < 0 || setsid() < 0 || chdir("/") != 0) _exit(1);
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null, standard);
  if (dup2(listener_copy, kListenerDescriptor) < 0 || dup2(pid_copy, kPidFileDescriptor) < 0) {
    _exit(1);
  }
  closefrom(kPidFileDescriptor + 1);
  execl("/proc/self/exe", std::string(kCheckerProgram).c_str(), std::string(resource).c_str(),
        nullptr);
  _exit(1);
}

bool try_lock(const UniqueFd& file) {
  return flock(file.get(), LOCK_EX | LOCK_NB) == 0;
}

/// A pidfd of the process that holds the lock; none once the lock is ours. The lock proves that
/// the number in the file has not been given to another process.
base::Result<UniqueFd> find_holder(const UniqueFd& pid_file, base::Milliseconds patience) {
  for (auto waited = base::Milliseconds(0); waited < patience;
       waited += base::Milliseconds(kPidPollMilliseconds)) {
    std::array<char, 16> text{};
    const bool has_text = pread(pid_file.get(), text.data(), text.size() - 1, 0) > 0;
    const auto pid = base::parse_integer<pid_t>(base::trim(text.data()));
    UniqueFd holder(has_text && pid ? static_cast<int>(syscall(SYS_pidfd_open, *pid, 0)) : -1);
    if (try_lock(pid_file)) return UniqueFd();
    if (holder) return holder;
    poll(nullptr, 0, kPidPollMilliseconds);
  }
  return {base::Errc::kTimeout, "cannot find the health checker that has locked its PID file"};
}

bool signal_and_wait(const UniqueFd& process, int signal, base::Milliseconds limit) {
  syscall(SYS_pidfd_send_signal, process.get(), signal, nullptr, 0);
  pollfd exited{.fd = process.get(), .events = POLLIN, .revents = 0};
  return poll(&exited, 1, static_cast<int>(limit.count())) == 1;
}

}  // namespace

base::Result<void> start_checker(const RunFiles& files, std::string_view resource) {
  const std::string path = files.pid();
  const UniqueFd pid_file(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!pid_file) return native::system_error("create the health checker's PID file", errno);
  if (!try_lock(pid_file)) {
    if (errno == EWOULDBLOCK) return {};
    return native::system_error("lock the health checker's PID file", errno);
  }
  if (ftruncate(pid_file.get(), 0) != 0) {
    return native::system_error("clear the health checker's PID file", errno);
  }
  const auto listener = listen_for_requests(files);
  if (!listener) return listener.error();
  const pid_t child = fork();
  if (child < 0) return native::system_error("start the health checker", errno);
  if (child == 0) become_checker(listener->get(), pid_file.get(), resource);
  return {};
}

base::Result<void> stop_checker(const RunFiles& files, base::Milliseconds grace) {
  const std::string path = files.pid();
  const UniqueFd pid_file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!pid_file) {
    if (errno == ENOENT) return {};
    return native::system_error("open the health checker's PID file", errno);
  }
  const auto checker = find_holder(pid_file, grace);
  if (!checker) return checker.error();
  if (*checker && !signal_and_wait(*checker, SIGTERM, grace) &&
      !signal_and_wait(*checker, SIGKILL, grace)) {
    return {base::Errc::kTimeout, "the health checker did not exit after SIGKILL"};
  }
  auto removed = native::remove_file(base::cat(files.directory, "/", files.socket_name()));
  return removed ? native::remove_file(path) : removed;
}

}  // namespace systole::lvs
