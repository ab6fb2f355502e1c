#include "agents/command/state_file.h"

#include <string>

#include "agents/native/common/small_file.h"
#include "lib/base/strings.h"

namespace systole::command {
namespace {

constexpr std::string_view kVersionLine = "version 1\n";
constexpr std::string_view kStartedLine = "started\n";

}  // namespace

base::Result<State> read_state(const native::Call& call, std::string_view agent) {
  const std::string path = call.state_file(agent);
  const base::Result<std::string> file = native::read_file(path);
  if (!file && file.error().code == base::Errc::kNoSuchFile) return State::kStopped;
  if (!file) return file.error();
  std::string_view text = *file;
  if (text.starts_with(kVersionLine)) {
    text.remove_prefix(kVersionLine.size());
  } else if (text.starts_with("version ")) {
    return {base::Errc::kProtocol,
            base::cat("The state file ", path, " has ", text.substr(0, text.find('\n')),
                      ", but this release reads only version 1")};
  }
  // A damaged file counts as an unfinished start, after which a stop cleans up.
  return text == kStartedLine ? State::kStarted : State::kStarting;
}

base::Result<void> write_state(const native::Call& call, std::string_view agent, State state) {
  const std::string path = call.state_file(agent);
  if (state == State::kStopped) return native::remove_file(path);
  return native::replace_file(
      path, base::cat(kVersionLine, state == State::kStarted ? kStartedLine : "starting\n"));
}

}  // namespace systole::command
