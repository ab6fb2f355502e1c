#include "crmd/shell/adapters/planner.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "lib/base/end_code.h"
#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib_model/graph_writer.h"
#include "lib/cib_model/misread_values.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/daemon/event_loop.h"
#include "lib/xml/write.h"

namespace systole::crmd {

using base::log;
using base::LogLevel;
using base::Result;

namespace {

/// Logs a value when it first appears, and not again with every plan.
void log_misread_values(xml::Element cib) {
  // Each planner has a thread of its own for files, which is the only caller.
  thread_local std::set<std::string> logged;
  const std::vector<std::string> lines = cib_model::find_misread_values(cib);
  for (const std::string& line : lines) {
    if (!logged.contains(line)) log(LogLevel::kWarning, "Malformed value in ", line);
  }
  logged = {lines.begin(), lines.end()};
}

Result<model::Snapshot> read_input(xml::Element cib, const effect::Plan& request) {
  cib_model::ReadOptions options;
  options.now = request.now;
  options.utc_offset = request.utc_offset;
  options.explicit_now = true;
  auto snapshot = cib_model::read_snapshot(cib, options);
  if (!snapshot) return snapshot;
  snapshot->limited_status = request.limited_status;
  snapshot->failure_times = request.failure_times;
  return snapshot;
}

constexpr WorkerWatch::Limits kPlanningLimits{.interval = std::chrono::seconds(4),
                                              .processor_budget = std::chrono::minutes(2)};

[[noreturn]] void hand_over() {
  log(LogLevel::kCritical,
      "The scheduler makes no progress; restarting the controller so that another node becomes the "
      "DC");
  // An orderly exit would wait for the thread that hangs.
  _exit(static_cast<int>(base::EndCode::kError));
}

}  // namespace

Planner::Planner(daemon::EventLoop& loop, std::string directory, Calculate calculate, Done done)
    : loop_(loop),
      calculate_(std::move(calculate)),
      done_(std::make_shared<Done>(std::move(done))),
      inputs_(std::move(directory)),
      watch_(loop, planning_, kPlanningLimits, hand_over) {
  // Compressing an input takes far longer than the plan, and must not slow its actions down.
  // On Linux, each thread has its own nice value.
  constexpr int kNicer = 10;
  files_.submit([] {
    const auto thread = static_cast<id_t>(gettid());
    (void)setpriority(PRIO_PROCESS, thread,
                      std::max(getpriority(PRIO_PROCESS, thread), 0) + kNicer);
  });
}

void Planner::plan(const effect::Plan& request, xml::Element cib) {
  // Reading and writing the CIB here is cheaper than a copy for the other threads.
  Job job{request, read_input(cib, request), xml::to_string(cib)};
  {
    const std::lock_guard lock(mutex_);
    const bool waiting = pending_.has_value();
    pending_.emplace(std::move(job));
    if (waiting) return;
  }
  planning_.submit([this] { plan_pending(); });
  watch_.expect_progress();
}

void Planner::plan_pending() {
  std::optional<Job> job;
  {
    const std::lock_guard lock(mutex_);
    job = std::exchange(pending_, std::nullopt);
  }
  event::PlanReady ready{job->request.id, calculate(job->snapshot)};
  const InputSeries series = ready.graph ? InputSeries::kInput : InputSeries::kError;
  loop_.post([done = std::weak_ptr(done_), ready = std::move(ready)] {
    if (const auto call = done.lock()) (*call)(ready);
  });
  save(series, std::move(job->cib), job->request.now);
}

Result<model::TransitionGraph> Planner::calculate(const Result<model::Snapshot>& snapshot) {
  if (!snapshot) return snapshot.error();
  return calculate_(*snapshot);
}

void Planner::save(InputSeries series, std::string cib, std::int64_t now) {
  const std::size_t dropped = unsaved_.add({.series = series, .cib = std::move(cib), .now = now});
  if (dropped > 0 && !behind_.exchange(true)) {
    log(LogLevel::kWarning,
        "The inputs of plans are written too slowly; of those that wait only the ", kUnsavedMax,
        " newest are kept");
  }
  // Each input has its job; where one was dropped there is nothing left to do for the last of them.
  if (dropped > 0) return;
  files_.submit([this] { save_next(); });
}

void Planner::save_next() {
  const auto input = unsaved_.take();
  if (!input) return;
  auto cib = xml::Document::parse(input->cib, {.max_bytes = input->cib.size()});
  if (cib) log_misread_values(cib->root());
  const Result<std::string> saved =
      cib ? inputs_.save(input->series, *cib, input->now) : cib.error();
  if (unsaved_.empty()) behind_ = false;
  if (!saved) {
    log(LogLevel::kWarning, "The input of the plan could not be kept: ", saved.error().message);
  } else if (!saved->empty()) {
    log(LogLevel::kInfo, "The input of the plan is kept in ", *saved);
  }
}

void Planner::calculate_for_client(std::string cib, std::int64_t now,
                                   std::function<void(Answer)> answered) {
  planning_.submit([this, cib = std::move(cib), now, answered = std::move(answered)] {
    Answer answer{cib_model::graph_text({}, xml::Layout::kCompact), ""};
    auto document = xml::Document::parse(cib);
    if (!document) {
      log(LogLevel::kError,
          "Scheduler request rejected: the input is not a valid CIB: ", document.error().message);
    } else if (auto graph = calculate(read_input(document->root(), {PlanId(), now})); !graph) {
      log(LogLevel::kError, "Scheduler request failed: ", graph.error().message);
    } else {
      answer.graph = cib_model::graph_text(*graph, xml::Layout::kCompact);
    }
    loop_.post([answered, answer = std::move(answer), alive = std::weak_ptr(done_)] {
      if (!alive.expired()) answered(answer);
    });
  });
}

}  // namespace systole::crmd
