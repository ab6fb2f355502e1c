#include "agents/native/mirror/watcher/event_feed.h"

#include <fcntl.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "agents/native/mirror/control/drbd_tools.h"
#include "lib/base/log.h"
#include "lib/process/file.h"

namespace systole::mirror {
namespace {

constexpr std::chrono::seconds kRestartPause{5};

}  // namespace

EventFeed::EventFeed(daemon::EventLoop& loop, std::string mirror, std::function<void()> wake)
    : loop_(loop), mirror_(std::move(mirror)), wake_(std::move(wake)) {
  start();
}

EventFeed::~EventFeed() {
  end_child();
}

base::Result<void> EventFeed::spawn() {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) return process::system_error("create a pipe", errno);
  pipe_ = process::UniqueFd(ends[0]);
  const process::UniqueFd output(ends[1]);
  fcntl(pipe_.get(), F_SETFL, O_NONBLOCK);
  const auto input = process::open_input("");
  const auto child =
      input ? process::spawn(tool_command({"drbdsetup", "events2", mirror_}),
                             {.in = input->get(), .out = output.get(), .err = output.get()})
            : input.error();
  if (!child) return child.error();
  child_ = child->pid;
  auto watch = loop_.watch(pipe_.get(), {.readable = true}, [this](daemon::Readiness) {
    read_pipe();
    wake_();
  });
  if (!watch) return watch.error();
  watch_ = *std::move(watch);
  return {};
}

void EventFeed::start() {
  const base::Result<void> started = spawn();
  if (started) return;
  base::log(base::LogLevel::kWarning, mirror_,
            ": cannot follow DRBD's events: ", started.error().message);
  end_child();
  restart_ = loop_.call_after(kRestartPause, [this] { start(); });
}

void EventFeed::end_child() {
  watch_.cancel();
  pipe_.reset();
  partial_line_.clear();
  if (child_ == 0) return;
  kill(child_, SIGKILL);
  waitpid(std::exchange(child_, 0), nullptr, 0);
}

void EventFeed::read_pipe() {
  std::array<char, 4096> buffer{};
  while (pipe_) {
    const ssize_t count = read(pipe_.get(), buffer.data(), buffer.size());
    if (count < 0) return;
    partial_line_.append(buffer.data(), static_cast<std::size_t>(count));
    const std::size_t complete = partial_line_.rfind('\n') + 1;
    for (const auto line : base::split(std::string_view(partial_line_).substr(0, complete), "\n")) {
      read_event(line, events_);
    }
    partial_line_.erase(0, complete);
    if (count > 0) continue;
    end_child();
    restart_ = loop_.call_after(kRestartPause, [this] { start(); });
  }
}

DrbdEvents EventFeed::collect() {
  read_pipe();
  return events_;
}

}  // namespace systole::mirror
