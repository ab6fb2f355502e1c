#include "agents/native/health/course.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"

namespace systole::health {
namespace {

using base::Milliseconds;
using Phase = Course::Phase;

/// Timers and our own requests keep an idle service below a twentieth of the time.
constexpr int kWorkingShare = 20;
constexpr Milliseconds kQuiet = std::chrono::seconds(30);
/// A program can also hang in a loop, so work extends the limit only by this factor.
constexpr int kLimitsWhileWorking = 40;
/// A repair on another node is not noticed before the limit has passed.
constexpr Milliseconds kLongestLimit = std::chrono::minutes(30);
constexpr std::string_view kVersionLine = "version 2\n";

void note_activity(Course& course, const FailedRequest& request) {
  const Activity& activity = request.activity;
  if (course.sampled_at.count() != 0 &&
      (activity.busy - course.busy) * kWorkingShare > request.time - course.sampled_at)
    course.worked_at = request.time;
  course.sampled_at = request.time;
  course.busy = activity.busy;
}

bool is_overdue(const Course& course, const FailedRequest& request, const Tolerance& tolerance) {
  if (!request.is_unavailable && course.other_failures < tolerance.fall) return false;
  const Milliseconds waited = request.time - course.since;
  const Milliseconds limit =
      request.is_unavailable ? std::max(course.limit, tolerance.maintenance) : course.limit;
  return waited >= limit && (request.is_refused || !is_working(course, request.time) ||
                             waited >= kLimitsWhileWorking * course.limit);
}

}  // namespace

Reaction note_failure(Course& course, const FailedRequest& request, const Tolerance& tolerance) {
  note_activity(course, request);
  if (request.is_denied) return Reaction::kReport;
  ++course.failures;
  course.other_failures = request.is_unavailable ? 0 : course.other_failures + 1;
  if (course.phase == Phase::kUnproven) return Reaction::kReport;
  // The unit's own monitor recovers from a crash, and a package may have stopped the unit.
  const bool restarts = request.activity.has_stopped_unit ||
                        request.activity.last_start > std::max(course.since, request.time - kQuiet);
  if (restarts || (request.is_unavailable && course.phase == Phase::kAnswering)) {
    course.phase = Phase::kStarting;
    course.since = request.time;
  }
  if (restarts) course.failures = 0;
  if (course.failures < tolerance.fall) return Reaction::kNone;
  return course.phase == Phase::kAnswering || is_overdue(course, request, tolerance)
             ? Reaction::kFail
             : Reaction::kReport;
}

Course after_pass(const Course& course, Milliseconds now) {
  return {.since = course.phase == Phase::kAnswering ? course.since : now, .limit = course.limit};
}

bool is_working(const Course& course, Milliseconds now) {
  return course.worked_at.count() != 0 && now - course.worked_at < kQuiet;
}

Milliseconds doubled_limit(Milliseconds time) {
  return std::min(2 * time, kLongestLimit);
}

std::string to_text(const Course& course) {
  return base::cat(kVersionLine, static_cast<int>(course.phase), " ", course.since.count(), " ",
                   course.limit.count(), " ", course.failures, " ", course.other_failures, " ",
                   course.sampled_at.count(), " ", course.busy.count(), " ",
                   course.worked_at.count(), "\n");
}

std::optional<Course> parse_course(std::string_view text) {
  if (!text.starts_with(kVersionLine)) return std::nullopt;
  std::vector<std::int64_t> numbers;
  for (const std::string_view word : base::split(text.substr(kVersionLine.size()), " \n")) {
    const std::int64_t number = base::parse_integer<std::int64_t>(word).value_or(-1);
    // The upper bound keeps the products above from overflowing.
    if (number < 0 || number > std::int64_t{1} << 50) return std::nullopt;
    numbers.push_back(number);
  }
  if (numbers.size() != 8 || numbers[0] > static_cast<int>(Phase::kUnproven)) return std::nullopt;
  return Course{.phase = static_cast<Phase>(numbers[0]),
                .since = Milliseconds(numbers[1]),
                .limit = Milliseconds(numbers[2]),
                .failures = numbers[3],
                .other_failures = numbers[4],
                .sampled_at = Milliseconds(numbers[5]),
                .busy = Milliseconds(numbers[6]),
                .worked_at = Milliseconds(numbers[7])};
}

}  // namespace systole::health
