#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "agents/native/lvs/table/config.h"
#include "agents/native/lvs/table/health.h"

namespace systole::lvs {

/// One run of a check that is in progress. Destroying it cancels the run.
class Probe {
 public:
  /// Called at most once, from the event loop. It may destroy the probe.
  using Done = std::function<void(Verdict)>;

  Probe() = default;
  Probe(const Probe&) = delete;
  Probe& operator=(const Probe&) = delete;
  virtual ~Probe() = default;

  /// The result if check_timeout ends the run now.
  virtual Verdict at_timeout() const { return {Outcome::kFailed, "timed out"}; }
};

/// A run that has begun, or its result if that is known at once.
using StartedProbe = std::variant<std::unique_ptr<Probe>, Verdict>;

/// check_expect is searched for in this many leading bytes of an answer.
inline constexpr std::size_t kLongestAnswer = std::size_t{256} * 1024;

/// Whether `answer` matches check_expect; true if that is not set. A zero byte counts as a space,
/// so that text can be found in a binary answer.
bool matches_expectation(const Check& check, std::string_view answer);

/// The failure of an answer that does not match.
Verdict unexpected_answer(std::string_view answer);

/// The verdict for an errno. A lack of descriptors, memory or local ports is inconclusive: taking
/// every server out would turn the director's shortage into an outage.
Verdict verdict_for_error(int number);

/// The start of the first line of a server's text, in a form that is safe to log and display.
std::string excerpt(std::string_view text);

}  // namespace systole::lvs
