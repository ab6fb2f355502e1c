#include <signal.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include <cstdio>

#include "crmd/recorder/recorder.h"
#include "crmd/recorder/settings.h"
#include "crmd/recorder/storage.h"
#include "lib/base/end_code.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/client/cib_client.h"
#include "lib/cluster/cmap.h"
#include "lib/cluster/corosync_group.h"
#include "lib/daemon/process_setup.h"
#include "lib/process/priority.h"

namespace systole::recorder {
namespace {

using base::EndCode;
using base::log;
using base::LogLevel;

constexpr int kNiceness = 10;
constexpr int kExitUsage = 64;

/// A new membership forms when the token and then the consensus timeout have passed
/// (corosync.conf(5)). Zero if Corosync does not say.
history::Milliseconds detection_time(const cluster::Cmap& cmap) {
  history::Milliseconds sum{};
  for (const char* key : {"runtime.config.totem.token", "runtime.config.totem.consensus"}) {
    const auto value = cmap.number(key);
    if (!value || !*value) return {};
    sum += history::Milliseconds(**value);
  }
  return sum;
}

EndCode fail(const base::Error& error) {
  log(LogLevel::kError, "The recorder cannot run: ", error.message);
  return error.code == base::Errc::kVersion ? EndCode::kFatal : EndCode::kError;
}

EndCode run() {
  process::keep_priority_from_children();
  // No failover depends on the recorder.
  process::restore_priority();
  daemon::set_up_process("systole-recorder");
  if (auto dropped = daemon::become_daemon_user(); !dropped) return fail(dropped.error());
  umask(0077);
  // The services and the other daemons come first; the controller keeps the feed meanwhile.
  setpriority(PRIO_PROCESS, 0, kNiceness);
  Recorder::Settings settings{
      .limits = limits_from_environment(), .detection_time = {}, .multicast = {}};
  const auto lock = take_lock(settings.paths.recorder_lock());
  if (!lock) return fail(lock.error());
  if (getrandom(&settings.id, sizeof settings.id, 0) < 0) {
    return fail({base::Errc::kIo, "the kernel gives no random numbers"});
  }
  settings.id |= 1U;
  const auto cmap = cluster::Cmap::open(std::chrono::seconds(10));
  if (!cmap) return fail(cmap.error());
  settings.detection_time = [&] { return detection_time(**cmap); };
  settings.query_cib = [] {
    const auto cib = client::open_cib({.client_name = "systole-recorder"});
    return cib ? (*cib)->query() : cib.error();
  };

  daemon::EventLoop loop;
  std::unique_ptr<cluster::Group> group;
  settings.multicast = [&](std::string bytes) {
    // What is lost here is copied after the next inventory.
    if (group) (void)group->multicast(std::move(bytes)).ok();
  };
  Recorder recorder(loop, std::move(settings));
  const auto on_term = loop.on_signal(SIGTERM, [&] { loop.stop(); });
  if (!on_term) return fail(on_term.error());
  if (auto started = recorder.start(); !started) return fail(started.error());
  EndCode code = EndCode::kOk;
  auto joined = cluster::CorosyncGroup::join(
      loop, peer::kGroup,
      {.on_view =
           [&](const cluster::View& view) {
             if (!view.joined.empty()) recorder.on_peer_joined();
           },
       .on_message = [&](const cluster::Member&,
                         const std::string& bytes) { recorder.on_peer_message(bytes); }},
      [&](const base::Error& error) {
        code = fail(error);
        loop.stop();
      });
  if (!joined) return fail(joined.error());
  group = std::move(*joined);
  loop.run();
  return code;
}

}  // namespace
}  // namespace systole::recorder

int main(int argc, char** argv) {
  if (argc == 1) return static_cast<int>(systole::recorder::run());
  std::fprintf(stderr, "%s takes no arguments; pacemakerd starts it\n", argv[0]);
  return systole::recorder::kExitUsage;
}
