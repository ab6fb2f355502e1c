#include <signal.h>

#include <cstdio>

#include "crmd/tickler/tickler.h"
#include "lib/base/log.h"
#include "lib/cluster/cmap.h"
#include "lib/cluster/corosync_group.h"
#include "lib/daemon/process_setup.h"

namespace systole::tickler {
namespace {

constexpr int kExitUsage = 64;

base::Result<base::NodeNumber> read_own_number() {
  const auto cmap = cluster::Cmap::open(std::chrono::seconds(10));
  const auto number = cmap ? (*cmap)->number("runtime.votequorum.this_node_id") : cmap.error();
  if (!number) return number.error();
  if (number->value_or(0) == 0) return {base::Errc::kNotFound, "Corosync has no id for this node"};
  return base::NodeNumber(number->value_or(0));
}

base::Result<void> run() {
  // It keeps the supervisor's priority, because a node is busy just when the tickles are due.
  daemon::set_up_process("systole-tickler");
  const auto own_node = read_own_number();
  if (!own_node) return own_node.error();
  daemon::EventLoop loop;
  const auto on_term = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!on_term) return on_term.error();
  std::unique_ptr<cluster::Group> group;
  Tickler tickler(loop, *own_node);
  base::Result<void> result;
  auto joined = cluster::CorosyncGroup::join(
      loop, kTicklerGroup,
      {.on_view = [&](const cluster::View& view) { tickler.on_view(view); },
       .on_message = [&](const cluster::Member& sender,
                         const std::string& bytes) { tickler.on_message(sender, bytes); }},
      [&](const base::Error& error) {
        result = error;
        loop.stop();
      });
  if (!joined) return joined.error();
  group = *std::move(joined);
  if (auto started = tickler.start(*group); !started) return started;
  loop.run();
  tickler.leave();
  return result;
}

}  // namespace
}  // namespace systole::tickler

int main(int argc, char** argv) {
  using systole::base::LogLevel;
  if (argc != 1) {
    std::fprintf(stderr, "%s takes no arguments; pacemakerd starts it\n", argv[0]);
    return systole::tickler::kExitUsage;
  }
  const auto done = systole::tickler::run();
  if (!done) systole::base::log(LogLevel::kError, "The tickler cannot run: ", done.error().message);
  return done ? 0 : 1;
}
