#pragma once

#include <string_view>

#include "agents/native/common/call.h"
#include "agents/native/common/outcome.h"
#include "lib/base/result.h"

/// The file in which `check` and `script` remember a resource on this node. Version 1 is the line
/// "version 1" and a line with the state. A file of an earlier release has only the second line.
namespace systole::command {

/// The file exists from the moment a start has an effect until a stop has succeeded.
enum class State { kStopped, kStarting, kStarted };

/// Fails if the file cannot be read or has another version. The caller must then leave it alone,
/// and must not report the resource as stopped.
base::Result<State> read_state(const native::Call& call, std::string_view agent);

/// Runs an action only if read_state() succeeds.
template <const std::string_view& Agent, native::Outcome (*Run)(const native::Call&)>
native::Outcome if_readable(const native::Call& call) {
  const base::Result<State> state = read_state(call, Agent);
  return state ? Run(call) : native::Outcome{native::Exit::kGeneric, state.error().message};
}

/// kStopped removes the file.
base::Result<void> write_state(const native::Call& call, std::string_view agent, State state);

}  // namespace systole::command
