#include "crmd/supervisor/helper_keeper.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>

#include <algorithm>
#include <utility>

#include "crmd/supervisor/process_finder.h"
#include "lib/base/end_code.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/process/pidfd.h"
#include "lib/process/spawn.h"

namespace systole::supervisor {
namespace {

constexpr std::chrono::milliseconds kFirstRestartDelay{250};
constexpr std::chrono::milliseconds kLongestRestartDelay{60'000};
constexpr int kHelperStopLimitMs = 1000;

}  // namespace

HelperKeeper::HelperKeeper(daemon::EventLoop& loop, Helper helper, ChildOptions options)
    : loop_(loop), helper_(helper), options_(std::move(options)) {
  start();
}

HelperKeeper::~HelperKeeper() {
  if (!pid_) return;
  const process::UniqueFd handle = process::open_pidfd(*pid_);
  kill(*pid_, SIGTERM);
  pollfd ended{handle.get(), POLLIN, 0};
  // Its files survive a kill, and the other nodes have the same data.
  if (poll(&ended, 1, kHelperStopLimitMs) != 1) kill(*pid_, SIGKILL);
}

void HelperKeeper::start() {
  started_ = std::chrono::steady_clock::now();
  auto command = child_command(helper_.model, options_, false);
  if (!command) return restart_later(command.error().message);
  command->argv = {base::cat(options_.folder, "/systole-", helper_.name)};
  // Records have every size, so glibc's cache of freed blocks would go on filling for hours, and
  // keep the helper from returning their pages.
  command->environment.emplace_back("GLIBC_TUNABLES=glibc.malloc.tcache_count=0");
  pid_ = find_process(command->argv.front(), child_user(helper_.model));
  if (pid_) {
    auto watch = loop_.on_process_exit(*pid_, [this] { restart_later("it has ended"); });
    if (!watch) return restart_later(watch.error().message);
    watch_ = std::move(*watch);
  } else if (auto spawned = spawn(*command); !spawned) {
    restart_later(spawned.error().message);
  }
}

base::Result<void> HelperKeeper::spawn(const process::Command& command) {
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
    base::log(base::LogLevel::kError, "The ", helper_.name, " exited with a fatal error; ",
              helper_.loss);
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

void HelperKeeper::restart_later(std::string_view why) {
  pid_.reset();
  const bool ran_long = std::chrono::steady_clock::now() - started_ > kLongestRestartDelay;
  delay_ = std::clamp(ran_long ? kFirstRestartDelay : delay_ * 2, kFirstRestartDelay,
                      kLongestRestartDelay);
  base::log(base::LogLevel::kWarning, "Starting the ", helper_.name, " again in ", delay_.count(),
            " ms: ", why);
  restart_ = loop_.call_after(delay_, [this] { start(); });
}

}  // namespace systole::supervisor
