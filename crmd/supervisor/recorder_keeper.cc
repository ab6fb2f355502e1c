#include "crmd/supervisor/recorder_keeper.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <algorithm>
#include <utility>

#include "crmd/supervisor/process_finder.h"
#include "lib/base/end_code.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/spawn.h"

namespace systole::supervisor {
namespace {

constexpr std::chrono::milliseconds kFirstRestartDelay{250};
constexpr std::chrono::milliseconds kLongestRestartDelay{60'000};
constexpr int kRecorderStopLimitMs = 1000;

}  // namespace

RecorderKeeper::RecorderKeeper(daemon::EventLoop& loop, ChildOptions options)
    : loop_(loop), options_(std::move(options)) {
  start();
}

RecorderKeeper::~RecorderKeeper() {
  if (!pid_) return;
  const process::UniqueFd handle(static_cast<int>(syscall(SYS_pidfd_open, *pid_, 0)));
  kill(*pid_, SIGTERM);
  pollfd ended{handle.get(), POLLIN, 0};
  // The database survives a kill, and the other nodes have the events.
  if (poll(&ended, 1, kRecorderStopLimitMs) != 1) kill(*pid_, SIGKILL);
}

void RecorderKeeper::start() {
  started_ = std::chrono::steady_clock::now();
  // It has the controller's user and environment.
  auto command = child_command(Child::kController, options_, false);
  if (!command) return restart_later(command.error().message);
  command->argv = {options_.folder + "/systole-recorder"};
  // Records have every size, so glibc's cache of freed blocks would go on filling for hours, and
  // keep the recorder from returning their pages.
  command->environment.emplace_back("GLIBC_TUNABLES=glibc.malloc.tcache_count=0");
  pid_ = find_process(command->argv.front(), child_user(Child::kController));
  if (pid_) {
    auto watch = loop_.on_process_exit(*pid_, [this] { restart_later("it has ended"); });
    if (!watch) return restart_later(watch.error().message);
    watch_ = std::move(*watch);
  } else if (auto spawned = spawn(*command); !spawned) {
    restart_later(spawned.error().message);
  }
}

base::Result<void> RecorderKeeper::spawn(const process::Command& command) {
  const process::UniqueFd null(open("/dev/null", O_RDWR | O_CLOEXEC));
  const auto spawned =
      process::spawn(command, {.in = null.get(), .out = null.get(), .err = null.get()});
  if (!spawned) return spawned.error();
  auto watch = loop_.on_child_exit(spawned->pid, [this](int status) {
    if (!WIFEXITED(status)) return restart_later(base::cat("it got signal ", WTERMSIG(status)));
    if (WEXITSTATUS(status) != static_cast<int>(base::EndCode::kFatal)) {
      return restart_later(base::cat("it exited with status ", WEXITSTATUS(status)));
    }
    pid_.reset();
    base::log(base::LogLevel::kError,
              "The recorder exited with a fatal error; this node records no history");
  });
  if (!watch) {
    kill(spawned->pid, SIGKILL);
    waitpid(spawned->pid, nullptr, 0);
    return watch.error();
  }
  pid_ = spawned->pid;
  watch_ = std::move(*watch);
  return {};
}

void RecorderKeeper::restart_later(std::string_view why) {
  pid_.reset();
  const bool ran_long = std::chrono::steady_clock::now() - started_ > kLongestRestartDelay;
  delay_ = std::clamp(ran_long ? kFirstRestartDelay : delay_ * 2, kFirstRestartDelay,
                      kLongestRestartDelay);
  base::log(base::LogLevel::kWarning, "Starting the recorder again in ", delay_.count(),
            " ms: ", why);
  restart_ = loop_.call_after(delay_, [this] { start(); });
}

}  // namespace systole::supervisor
