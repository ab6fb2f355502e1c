#include "crmd/admin/cli/drill/guard.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <thread>

#include "crmd/admin/cli/drill/rehearsal.h"
#include "crmd/admin/machines/protocol.h"
#include "lib/base/strings.h"
#include "lib/process/file.h"

namespace systole::crmd::drill_command {
namespace {

/// After so many failed looks in a row, the cluster on this node is taken to be stopped.
constexpr int kMostBlindLooks = 600;

bool has_ended(int descriptor) {
  pollfd readable{descriptor, POLLIN, 0};
  return ::poll(&readable, 1, 0) > 0;
}

/// One look at the cluster. True when the guard has nothing more to do.
bool keep_watch(const facts::Source& source, const GuardOrder& order, const Scene& scene,
                bool is_orphan) {
  const Record& record = scene.record;
  if (record.time != order.drill) return is_orphan;
  // A drill that has passed has left nothing behind, so a temporary constraint is another
  // command's.
  if (record.result == model::kDrillPassed) return true;
  if (!record.is_running() && !scene.has_temporary) return true;
  if (!scene.view.cluster.quorate) return false;
  Rehearsal rehearsal(source, order.timeout, record, [](const std::string&) {});
  // After a failure here, the next look tries again.
  if (!record.is_running())
    return rehearsal.conclude(record.result, record.summary) && !scene.has_unclean_node();
  if (record.driver == order.node && !record.pending.empty()) {
    base::Result<void> done = rehearsal.fence(record.pending, {});
    if (done) done = rehearsal.move_all_home();
    while (!rehearsal.conclude(done) && read_scene(source))
      std::this_thread::sleep_for(std::chrono::seconds(1));
  } else if (scene.is_online(record.driver)) {
    // A command that has died with its node is seen some seconds before the node is.
    const bool is_abandoned = is_orphan && record.driver == order.driver &&
                              (record.fencing.empty() || order.node == order.driver);
    if (is_abandoned)
      static_cast<void>(
          rehearsal.conclude(model::kDrillInterrupted, "the command was interrupted"));
  } else if (!record.fencing.empty() && scene.is_online(record.fencing)) {
    static_cast<void>(
        rehearsal.conclude(model::kDrillFailed, wrong_victim_text(record.fencing, record.driver)));
  } else {
    static_cast<void>(rehearsal.conclude(model::kDrillInterrupted,
                                         base::cat(record.driver, " went down during the drill")));
  }
  return false;
}

[[noreturn]] void guard(int parent, const facts::Source& source, const GuardOrder& order) {
  ::setsid();
  for (const int number : {SIGHUP, SIGINT, SIGTERM}) std::signal(number, SIG_IGN);
  ::dup2(parent, STDIN_FILENO);
  if (const int null = ::open("/dev/null", O_WRONLY); null >= 0) {
    for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) ::dup2(null, stream);
  }
  ::closefrom(STDERR_FILENO + 1);
  for (int blind = 0; blind < kMostBlindLooks;
       std::this_thread::sleep_for(std::chrono::seconds(1))) {
    // In this order, an orphan has seen everything that the command wrote.
    const bool is_orphan = has_ended(STDIN_FILENO);
    const auto scene = read_scene(source);
    blind = scene ? 0 : blind + 1;
    if (scene && keep_watch(source, order, *scene, is_orphan)) break;
  }
  ::_exit(0);
}

/// Answers each line until the driver or the child has gone.
void answer_driver(int child) {
  const std::string answer = machines::encode(
      machines::answer_of(machines::Message{std::string(machines::kProtocolName), "", ""}));
  std::array<pollfd, 2> ends = {{{STDIN_FILENO, POLLIN, 0}, {child, POLLIN, 0}}};
  for (char byte = '\n'; byte != '\n' || process::write_all(STDOUT_FILENO, answer);) {
    if (::poll(ends.data(), ends.size(), -1) < 0 || ends[1].revents != 0 ||
        ::read(STDIN_FILENO, &byte, 1) != 1)
      return;
  }
}

}  // namespace

std::vector<std::string> guard_arguments(const GuardOrder& order) {
  return {"drill",    std::string(kGuardWord),         base::cat(order.drill), order.driver,
          order.node, base::cat(order.timeout.count())};
}

base::Result<int> run_guard(const facts::Source& source,
                            const std::vector<std::string>& arguments) {
  if (arguments.size() != 5) return {base::Errc::kUsage, "only a drill starts its helpers"};
  const GuardOrder order{
      base::parse_integer<std::int64_t>(arguments[1]).value_or(0), arguments[2], arguments[3],
      base::Milliseconds(base::parse_integer<std::uint32_t>(arguments[4]).value_or(0))};
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
    return process::system_error("create a socket", errno);
  }
  const pid_t child = ::fork();
  if (child < 0) return process::system_error("start a process", errno);
  if (child == 0) guard(ends[1], source, order);
  ::close(ends[1]);
  answer_driver(ends[0]);
  return 0;
}

}  // namespace systole::crmd::drill_command
