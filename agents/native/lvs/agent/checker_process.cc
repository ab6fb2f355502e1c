#include "agents/native/lvs/agent/checker_process.h"

#include "agents/native/common/daemon_process.h"
#include "agents/native/lvs/control/channel.h"
#include "agents/native/lvs/director/director.h"
#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

native::DaemonProcess checker_process(const RunFiles& files) {
  return {.title = "the health checker", .program = kCheckerProgram, .pid_path = files.pid()};
}

}  // namespace

base::Result<void> start_checker(const RunFiles& files, std::string_view resource) {
  return native::start_daemon(checker_process(files), resource,
                              [&] { return listen_for_requests(files); });
}

base::Result<void> stop_checker(const RunFiles& files, base::Milliseconds grace) {
  return native::stop_daemon(checker_process(files),
                             base::cat(files.directory, "/", files.socket_name()), grace);
}

}  // namespace systole::lvs
