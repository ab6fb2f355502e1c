#include "crmd/facts/failed_fencings.h"

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>

#include "lib/client/fencer_client.h"
#include "lib/history/cancelled_fencing.h"
#include "lib/model/execution.h"
#include "lib/text/masking.h"

namespace systole::crmd::facts {
namespace {

using policy::view::FailedFencing;

constexpr std::chrono::seconds kFencerLimit{3};
constexpr std::size_t kEventsBeforePast = 2000;

/// Keeps the latest attempt to fence each node, and the latest to unfence it.
class LatestAttempts {
 public:
  void add(FailedFencing attempt, bool succeeded, std::int64_t nanoseconds) {
    Attempt& known = attempts_[{attempt.node, attempt.action == "on"}];
    if (std::tie(attempt.time, nanoseconds) < std::tie(known.fencing.time, known.nanoseconds)) {
      return;
    }
    known = {std::move(attempt), succeeded, nanoseconds};
  }

  FailedFencings failures() const {
    FailedFencings failures;
    for (const auto& [key, attempt] : attempts_) {
      if (attempt.succeeded) continue;
      failures.push_back(attempt.fencing);
      failures.back().reason = text::mask_text(attempt.fencing.reason);
    }
    return failures;
  }

 private:
  struct Attempt {
    FailedFencing fencing;
    bool succeeded = false;
    std::int64_t nanoseconds = 0;
  };

  std::map<std::pair<std::string, bool>, Attempt> attempts_;
};

std::string failure_reason(const client::FencerResult& result) {
  if (!result.reason.empty()) return result.reason;
  const auto status = model::execution_status(result.status);
  if (!status || status == model::ExecutionStatus::kDone)
    return "the fence agent reported an error";
  return std::string(model::describe(*status));
}

FailedFencings failed_fencings_before(const Source& source, history::Time time) {
  const auto opened = source.open_history();
  if (!opened) return {};
  const auto events = (*opened)->events({.end = {time + history::Milliseconds(1)},
                                         .subset = history::Subset::kSignificant,
                                         .limit = kEventsBeforePast,
                                         .newest = true});
  if (!events) return {};
  LatestAttempts attempts;
  for (const history::Event& event : *events) {
    const auto* fencing = event.as<history::Fencing>();
    if (fencing == nullptr) continue;
    attempts.add({fencing->target, fencing->action, fencing->reason,
                  std::chrono::floor<std::chrono::seconds>(event.time)},
                 fencing->succeeded || history::is_cancelled(*fencing), 0);
  }
  return attempts.failures();
}

}  // namespace

FailedFencings failed_fencings_in(const std::vector<client::FenceEvent>& history) {
  constexpr int kDone = 2;
  constexpr int kFailed = 4;
  LatestAttempts attempts;
  for (const client::FenceEvent& event : history) {
    if (event.state != kDone && event.state != kFailed) continue;
    attempts.add({event.target, event.action, failure_reason(event.result),
                  policy::view::Time(std::chrono::seconds(event.date))},
                 event.state == kDone, event.date_nanoseconds);
  }
  return attempts.failures();
}

FailedFencings read_failed_fencings(const Source& source) {
  if (source.past) return failed_fencings_before(source, *source.past);
  if (!source.is_local()) return {};
  daemon::EventLoop loop;
  std::optional<FailedFencings> failures;
  const auto take = [&](const base::Result<std::vector<client::FenceEvent>>& history) {
    failures = history ? failed_fencings_in(*history) : FailedFencings();
  };
  client::FencerClient fencer(loop, "systole", {.on_connected = [&] { fencer.history("", take); }});
  fencer.start();
  loop.run_until([&] { return failures.has_value(); }, kFencerLimit);
  return failures.value_or(FailedFencings());
}

}  // namespace systole::crmd::facts
