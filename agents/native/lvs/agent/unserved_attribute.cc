#include "agents/native/lvs/agent/unserved_attribute.h"

#include "agents/native/common/small_file.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/model/balancer_report.h"
#include "lib/process/child.h"

namespace systole::lvs {
namespace {

base::Result<void> update_attribute(const native::Call& call, const std::string& option) {
  const std::string_view folder = call.variable("HA_SBIN_DIR");
  const std::string_view id = call.instance().substr(0, call.instance().find(':'));
  // A controller that hangs must not make the monitor or the stop time out.
  const auto ended =
      process::run({.argv = {base::cat(folder.empty() ? "/usr/sbin" : folder, "/attrd_updater"),
                             "--name", base::cat(model::kUnservedAttributePrefix, id), option}},
                   {.timeout = call.timeout() / 8});
  if (!ended) return ended.error();
  if (ended->end == process::End::kExited && ended->code == 0) return {};
  return {base::Errc::kIo, base::cat("attrd_updater failed: ", base::trim(ended->err.text()))};
}

base::Result<void> try_publishing(const native::Call& call,
                                  const std::vector<std::string>& services) {
  // It exists while the attribute may exist, so that a healthy monitor starts no program.
  const std::string marker = call.state_file("lvs-unserved");
  if (!services.empty()) {
    const auto marked = native::replace_file(marker, "");
    return marked ? update_attribute(call, "--update=" + base::join(services, " ")) : marked;
  }
  if (!native::read_file(marker)) return {};
  const auto deleted = update_attribute(call, "--delete");
  return deleted ? native::remove_file(marker) : deleted;
}

}  // namespace

void publish_unserved(const native::Call& call, const std::vector<std::string>& services) {
  if (const auto done = try_publishing(call, services); !done) {
    base::log(base::LogLevel::kWarning,
              "Cannot report the state of the real servers: ", done.error().message, ", ignoring");
  }
}

}  // namespace systole::lvs
