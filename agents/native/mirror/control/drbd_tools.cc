#include "agents/native/mirror/control/drbd_tools.h"

#include <unistd.h>

#include "lib/base/strings.h"
#include "lib/process/child.h"
#include "lib/process/file.h"
#include "lib/process/find_program.h"

namespace systole::mirror {
namespace {

constexpr const char* kProcFile = "/proc/drbd";

}  // namespace

process::Command tool_command(std::vector<std::string> argv) {
  const std::string path =
      argv.front().starts_with('/') ? argv.front() : process::find_program(argv.front());
  argv.front() = path.empty() ? "/sbin/" + argv.front() : path;
  return {.argv = std::move(argv),
          .environment = {"PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C",
                          "DRBD_DONT_WARN_ON_VERSION_MISMATCH=1"}};
}

base::Result<std::string> output_of(const process::Command& command,
                                    const process::Outcome& outcome) {
  if (outcome.end == process::End::kExited && outcome.code == 0) return outcome.out.text();
  const std::string line = base::join(command.argv, " ");
  if (outcome.end == process::End::kTimedOut) return {base::Errc::kTimeout, line + " timed out"};
  return {base::Errc::kIo, base::cat(line, " failed: ", base::trim(outcome.err.text()))};
}

base::Result<std::string> run_tool(std::vector<std::string> argv, base::Milliseconds timeout) {
  const process::Command command = tool_command(std::move(argv));
  const auto outcome = process::run(command, {.timeout = timeout});
  return outcome ? output_of(command, *outcome) : outcome.error();
}

bool is_module_loaded() {
  return access(kProcFile, F_OK) == 0;
}

Driver read_driver() {
  return parse_driver(process::read_file(kProcFile).value_or(""));
}

base::Result<std::optional<DrbdState>> read_drbd(std::int64_t minor) {
  const auto text = process::read_file(kProcFile);
  if (!text && text.error().code != base::Errc::kNoSuchFile) return text.error();
  std::optional<DrbdState> state = model::parse_proc_drbd(text.value_or(""), minor);
  if (state && state->link == Link::kVerifying) {
    const auto sectors = process::read_file(base::cat("/sys/block/drbd", minor, "/size"));
    state->size_kib =
        base::parse_integer<std::int64_t>(base::trim(sectors.value_or(""))).value_or(0) / 2;
  }
  return state;
}

}  // namespace systole::mirror
