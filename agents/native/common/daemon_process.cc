#include "agents/native/common/daemon_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::native {
namespace {

using process::UniqueFd;

constexpr int kPidPollMilliseconds = 10;

/// Runs in the child. process::spawn() is not used, because the lock must be held from before the
/// fork: a stop after an interrupted start could otherwise miss a daemon that is just beginning.
[[noreturn]] void become_daemon(int listener, int pid_file, const DaemonProcess& daemon,
                                std::string_view argument) {
  const std::string pid = base::cat(getpid(), "\n");
  // The copies lie above the final numbers, so that no dup2() overwrites a source.
  const int listener_copy = fcntl(listener, F_DUPFD, kDaemonPidFile + 1);
  const int pid_copy = fcntl(pid_file, F_DUPFD, kDaemonPidFile + 1);
  const int null = open("/dev/null", O_RDWR);
  if (write(pid_file, pid.data(), pid.size()) < 0 || setsid() < 0 || chdir("/") != 0) _exit(1);
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(null, standard);
  if (dup2(listener_copy, kDaemonSocket) < 0 || dup2(pid_copy, kDaemonPidFile) < 0) {
    _exit(1);
  }
  closefrom(kDaemonPidFile + 1);
  execl(daemon.file.c_str(), std::string(daemon.program).c_str(), std::string(argument).c_str(),
        nullptr);
  _exit(1);
}

base::Error pid_file_error(std::string_view verb, const DaemonProcess& daemon) {
  const int number = errno;
  return system_error(base::cat(verb, " ", daemon.title, "'s PID file"), number);
}

bool try_lock(const UniqueFd& file) {
  return flock(file.get(), LOCK_EX | LOCK_NB) == 0;
}

/// A pidfd of the process that holds the lock; none once the lock is ours. The lock proves that
/// the number in the file has not been given to another process.
base::Result<UniqueFd> find_holder(const DaemonProcess& daemon, const UniqueFd& pid_file,
                                   base::Milliseconds patience) {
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
  return {base::Errc::kTimeout,
          base::cat("cannot find ", daemon.title, " that has locked its PID file")};
}

bool signal_and_wait(const UniqueFd& process, int signal, base::Milliseconds limit) {
  syscall(SYS_pidfd_send_signal, process.get(), signal, nullptr, 0);
  pollfd exited{.fd = process.get(), .events = POLLIN, .revents = 0};
  return poll(&exited, 1, static_cast<int>(limit.count())) == 1;
}

}  // namespace

base::Result<void> start_daemon(const DaemonProcess& daemon, std::string_view argument,
                                const std::function<base::Result<UniqueFd>()>& listen) {
  const std::string& path = daemon.pid_path;
  const UniqueFd pid_file(open(path.c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!pid_file) return pid_file_error("create", daemon);
  if (!try_lock(pid_file)) {
    if (errno == EWOULDBLOCK) return {};
    return pid_file_error("lock", daemon);
  }
  if (ftruncate(pid_file.get(), 0) != 0) {
    return pid_file_error("clear", daemon);
  }
  const auto listener = listen();
  if (!listener) return listener.error();
  const pid_t child = fork();
  if (child < 0) return system_error(base::cat("start ", daemon.title), errno);
  if (child == 0) become_daemon(listener->get(), pid_file.get(), daemon, argument);
  return {};
}

base::Result<void> stop_daemon(const DaemonProcess& daemon, const std::string& socket_path,
                               base::Milliseconds grace) {
  const std::string& path = daemon.pid_path;
  const UniqueFd pid_file(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  if (!pid_file) {
    if (errno == ENOENT) return {};
    return pid_file_error("open", daemon);
  }
  const auto holder = find_holder(daemon, pid_file, grace);
  if (!holder) return holder.error();
  if (*holder && !signal_and_wait(*holder, SIGTERM, grace) &&
      !signal_and_wait(*holder, SIGKILL, grace)) {
    return {base::Errc::kTimeout, base::cat(daemon.title, " did not exit after SIGKILL")};
  }
  auto removed = remove_file(socket_path);
  return removed ? remove_file(path) : removed;
}

bool take_daemon_descriptors() {
  return fcntl(kDaemonSocket, F_SETFD, FD_CLOEXEC) == 0 &&
         fcntl(kDaemonPidFile, F_SETFD, FD_CLOEXEC) == 0;
}

}  // namespace systole::native
