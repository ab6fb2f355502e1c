#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/duration.h"

/// Decides when the failed requests of a check are a failure of its service (decision 0075). All
/// times are those of the monotonic clock.
namespace systole::health {

/// What the units, containers and guests of the service are doing.
struct Activity {
  /// How long they have used or waited for a processor or a disk, in total.
  base::Milliseconds busy{};
  base::Milliseconds last_start{};  ///< of any unit
  bool has_stopped_unit = false;    ///< a unit has stopped, or is starting or stopping
};

struct FailedRequest {
  base::Milliseconds time{};
  bool is_unavailable = false;  ///< the answer was HTTP status 503
  Activity activity{};
  /// The answer was an HTTP error that does not ask for patience. The server has started then, and
  /// its work is that of answering its clients.
  bool is_refused = false;
  bool is_denied = false;  ///< the server works, but does not serve this client
};

struct Tolerance {
  std::int64_t fall = 0;
  base::Milliseconds maintenance{};  ///< for HTTP status 503
};

/// What a check remembers on its node between two requests.
struct Course {
  enum class Phase : std::uint8_t {
    kAnswering,
    kStarting,  ///< the service has not answered since a start, or since a maintenance page
    kUnproven,  ///< the check has never passed, so its URL may be wrong
  };

  Phase phase = Phase::kAnswering;
  base::Milliseconds since{};  ///< the beginning of the phase
  /// The time that an idle service gets for a start.
  base::Milliseconds limit = std::chrono::seconds(90);
  std::int64_t failures = 0;        ///< in a row
  std::int64_t other_failures = 0;  ///< in a row, with another result than status 503
  base::Milliseconds sampled_at{};  ///< the time of `busy`; 0 if there is none
  base::Milliseconds busy{};
  base::Milliseconds worked_at{};  ///< when the service was last seen to work

  bool operator==(const Course&) const = default;
};

enum class Reaction : std::uint8_t { kNone, kReport, kFail };

/// Adds a failed request to the course.
Reaction note_failure(Course& course, const FailedRequest& request, const Tolerance& tolerance);

/// The course after a request has passed at `now`.
Course after_pass(const Course& course, base::Milliseconds now);

/// Whether the service has worked during the last few requests.
bool is_working(const Course& course, base::Milliseconds now);

/// The limit for the next start, after one that took `time` or was given up after it.
base::Milliseconds doubled_limit(base::Milliseconds time);

/// The line "version 2", and a line with the fields as numbers. Version 1 had only a count.
std::string to_text(const Course& course);
/// Nothing if the text is damaged or of another version.
std::optional<Course> parse_course(std::string_view text);

}  // namespace systole::health
