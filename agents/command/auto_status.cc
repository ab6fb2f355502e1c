#include "agents/command/auto_status.h"

#include <algorithm>
#include <array>
#include <vector>

#include "agents/native/common/small_file.h"
#include "lib/base/log.h"

namespace systole::command {
namespace {

/// In the order of AutoStatus::Evidence.
constexpr std::array<std::string_view, 4> kEvidenceNames = {"none", "failed-when-stopped", "words",
                                                            "exit-code"};

constexpr int kLsbStopped = 3;

bool mentions(const std::string& text, std::string_view words) {
  return base::to_lower(text).find(words) != std::string::npos;
}

/// An init script may pass on the output of `systemctl status`.
bool output_says_running(const Answer& answer) {
  return text_says_running(answer.out) || mentions(answer.out, "active: active");
}

}  // namespace

bool text_says_running(const std::string& text) {
  if (mentions(text, "not running")) return false;
  return mentions(text, "running") || text.find("OK") != std::string::npos;
}

AutoStatus::AutoStatus(const native::Call& call) : path_(call.state_file("status")) {
  const std::string text = native::read_file(path_).value_or("");
  const std::vector<std::string_view> words = base::split(text, " \n");
  if (!text.starts_with("version 1\n") || words.size() != 4) return;
  for (std::size_t at = 0; at < kEvidenceNames.size(); ++at) {
    if (words[2] == kEvidenceNames[at]) evidence_ = static_cast<Evidence>(at);
  }
  stopped_code_ = base::parse_integer<int>(words[3]).value_or(0);
}

bool AutoStatus::is_stopped_code(int code) const {
  // Heartbeat's scripts pass on the codes of OCF agents.
  return code != 0 && (code <= kLsbStopped || code == stopped_code_ ||
                       code == static_cast<int>(native::Exit::kNotRunning));
}

bool AutoStatus::is_proven() const {
  return evidence_ == Evidence::kWords || evidence_ == Evidence::kExitCode;
}

bool AutoStatus::is_refusal(const Answer& answer) {
  return answer.problem.exit == native::Exit::kInstalled ||
         base::to_lower(answer.summary).starts_with("usage");
}

bool AutoStatus::shows_stopped(const Answer& answer) {
  if (!answer.problem.ok() || answer.code == 0 || is_refusal(answer)) return false;
  // With other words, the same codes can mean that the action is not implemented.
  if (answer.summary.empty()) return answer.code == kLsbStopped;
  constexpr std::array kWords = {"not running", "stopped", "dead", "inactive", "active: failed"};
  return std::ranges::any_of(kWords, [&](const char* words) {
    return mentions(answer.summary, words) || mentions(answer.out, words);
  });
}

base::Result<void> AutoStatus::save(Evidence evidence) {
  evidence_ = evidence;
  return native::replace_file(
      path_, base::cat("version 1\n", kEvidenceNames[static_cast<std::size_t>(evidence)], " ",
                       stopped_code_, "\n"));
}

base::Result<void> AutoStatus::begin(const Answer& stopped) {
  stopped_code_ = stopped.code;
  return save(stopped.code != 0 ? Evidence::kFailedWhenStopped : Evidence::kNone);
}

base::Result<void> AutoStatus::forget() {
  evidence_ = Evidence::kNone;
  return native::remove_file(path_);
}

native::Outcome AutoStatus::judge(const Answer& answer, State remembered) {
  using native::Exit;
  const bool has_failed =
      !answer.problem.ok() || (answer.code != 0 && !is_stopped_code(answer.code));
  if (answer.problem.exit == Exit::kGeneric || (is_proven() && has_failed)) {
    return answer.failure("script");
  }
  const bool passes = answer.succeeded() && !is_refusal(answer);
  const bool code_counts =
      evidence_ == Evidence::kFailedWhenStopped || evidence_ == Evidence::kExitCode;
  // The output can quote the service's log, so only its first line may contradict the exit code.
  if (passes &&
      (code_counts ? !mentions(answer.summary, "not running") : output_says_running(answer))) {
    if (is_proven() || remembered == State::kStopped) return {};
    const base::Result<void> saved = save(code_counts ? Evidence::kExitCode : Evidence::kWords);
    if (!saved) base::log(base::LogLevel::kWarning, saved.error().message, ", ignoring");
    return {};
  }
  if (is_proven() || remembered == State::kStopped || shows_stopped(answer)) {
    return {Exit::kNotRunning, answer.summary};
  }
  if (remembered == State::kStarted) return {};
  const bool says_stopped = (answer.code != 0 && !has_failed) ||
                            mentions(answer.summary, "not running") ||
                            mentions(answer.summary, "stopped");
  if (says_stopped && !is_refusal(answer)) return {Exit::kNotRunning, answer.summary};
  return {Exit::kGeneric, "The start did not finish"};
}

}  // namespace systole::command
