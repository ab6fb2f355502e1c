#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "agents/tester/rules.h"
#include "lib/base/duration.h"
#include "lib/model/execution.h"

namespace systole::tester {

/// One run of the agent. The texts are valid UTF-8 that XML can carry.
struct Call {
  std::string action{};
  base::Milliseconds timeout{0};
  model::ExecutionStatus status = model::ExecutionStatus::kError;
  /// Has a meaning only if the agent exited by itself.
  model::ExitCode code = model::ExitCode::kGenericError;
  base::Milliseconds run_time{0};
  /// The agent's exit reason, or the executor's explanation if the agent did not exit by itself.
  std::string exit_reason{};
  std::string out{};
  std::string err{};
  std::string log{};  ///< what the agent appended to $HA_LOGFILE

  bool exited() const { return status == model::ExecutionStatus::kDone; }
  bool exited_with(model::ExitCode wanted) const { return exited() && code == wanted; }
};

enum class Verdict { kPassed, kWarning, kFailed, kSkipped };

/// The result of one step of a test.
struct Check {
  Rule rule = Rule::kMetadata;
  std::string step{};  ///< what the tester did: "start a running service"
  Verdict verdict = Verdict::kPassed;
  std::string message{};  ///< what was wrong, or why the step was skipped
  std::optional<Call> call{};
};

enum class Ending {
  kCompleted,    ///< every check that applies has run
  kAborted,      ///< a failure made the remaining checks impossible
  kRefused,      ///< the service was running before the test, and was not touched
  kInterrupted,  ///< the tester received a signal
};

struct Report {
  std::string agent{};  ///< "ocf:heartbeat:IPaddr2"
  std::string path{};
  std::vector<Check> checks{};
  /// Warnings about the run itself, such as a service that may still be running.
  std::vector<std::string> notices{};
  Ending ending = Ending::kCompleted;

  std::size_t count(Verdict verdict) const;
  bool passed() const { return ending == Ending::kCompleted && count(Verdict::kFailed) == 0; }
};

/// "7 (not running)"
std::string describe_code(model::ExitCode code);

/// "exited with 7 (not running)", "timed out after 20000 ms"
std::string describe_end(const Call& call);

}  // namespace systole::tester
