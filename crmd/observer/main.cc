#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>

#include "crmd/observer/observer.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/inspection.h"
#include "crmd/survey/node/owners.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cluster/corosync_group.h"
#include "lib/daemon/process_setup.h"
#include "lib/process/file.h"
#include "lib/process/priority.h"
#include "lib/remote/gnutls.h"

namespace systole::observer {
namespace {

constexpr int kNiceness = 10;
constexpr int kExitUsage = 64;

std::string wake_path() {
  return base::cat(folder_of(model::kReadinessFile), "/wake");
}

/// Makes the daemon's folder, and in it the pipe through which `refresh` wakes the daemon. The lock
/// on the pipe keeps a second daemon out.
base::Result<process::UniqueFd> open_wake_pipe() {
  const std::string folder(folder_of(model::kReadinessFile));
  mkdir(folder.c_str(), 0700);
  mkfifo(wake_path().c_str(), 0600);
  process::UniqueFd pipe(open(wake_path().c_str(), O_RDWR | O_NONBLOCK | O_CLOEXEC));
  if (!pipe || flock(pipe.get(), LOCK_EX | LOCK_NB) != 0 ||
      chown(folder.c_str(), 0, daemon::daemon_account().value_or(daemon::Account()).gid) != 0 ||
      chmod(folder.c_str(), 0750) != 0)
    return process::system_error("use " + wake_path(), errno);
  return pipe;
}

base::Result<void> run_daemon() {
  process::keep_priority_from_children();
  process::restore_priority();
  daemon::set_up_process("systole-observer");
  const auto pipe = open_wake_pipe();
  if (!pipe) return pipe.error();
  daemon::EventLoop loop;
  const auto on_term = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!on_term) return on_term.error();
  std::unique_ptr<cluster::Group> group;
  Observer observer(loop, [&](std::string bytes) { return group->multicast(std::move(bytes)); });
  // The services come first. Only the watch keeps its priority, or it would miss short processes.
  setpriority(PRIO_PROCESS, 0, kNiceness);
  const auto on_wake = loop.watch(pipe->get(), {.readable = true}, [&](daemon::Readiness) {
    std::array<char, 256> bytes{};
    if (read(pipe->get(), bytes.data(), bytes.size()) > 0) observer.refresh();
  });
  if (!on_wake) return on_wake.error();
  base::Result<void> result;
  auto joined = cluster::CorosyncGroup::join(
      loop, kObserverGroup,
      {.on_view = [&](const cluster::View& view) { observer.on_view(view); },
       .on_message = [&](const cluster::Member& sender,
                         const std::string& bytes) { observer.on_message(sender, bytes); }},
      [&](const base::Error& error) {
        result = error;
        loop.stop();
      });
  if (!joined) return joined.error();
  group = *std::move(joined);
  loop.run();
  observer.save();
  return result;
}

int run(const std::vector<std::string>& words) {
  // Without its digests, all files would look alike.
  if (const auto gnutls = remote::load_gnutls(); !gnutls) {
    std::fprintf(stderr, "systole-observer: %s\n", gnutls.error().message.c_str());
    return 1;
  }
  if (words.empty()) {
    const auto done = run_daemon();
    if (!done) base::log(base::LogLevel::kError, "The observer cannot run: ", done.error().message);
    return done ? 0 : 1;
  }
  if (words[0] == "owners") return print_owners({words.begin() + 1, words.end()});
  if (words[0] == "files") {
    const std::string request = process::read_all(STDIN_FILENO, "the request").value_or("");
    return process::write_all(STDOUT_FILENO, follow::ask_follower(request)) ? 0 : 1;
  }
  if (words[0] == "refresh") {
    const process::UniqueFd pipe(open(wake_path().c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC));
    return !pipe || process::write_all(pipe.get(), "\n") ? 0 : 1;
  }
  if (std::ranges::count(base::split("compare defaults describe settings", " "), words[0]) == 0) {
    std::fputs("systole-observer is an internal program; pacemakerd and systole start it\n",
               stderr);
    return kExitUsage;
  }
  const auto text = answer(words[0], process::read_all(STDIN_FILENO, "the request").value_or(""),
                           words[0] == "compare" ? read_own_node().value_or({}).address : "");
  if (!text) std::fprintf(stderr, "systole-observer: %s\n", text.error().message.c_str());
  return text && process::write_all(STDOUT_FILENO, *text) ? 0 : 1;
}

}  // namespace
}  // namespace systole::observer

int main(int argc, char** argv) {
  return systole::observer::run({argv + 1, argv + argc});
}
