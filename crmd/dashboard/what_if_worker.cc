#include "crmd/dashboard/what_if_worker.h"

#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <csignal>
#include <ctime>
#include <utility>

#include "crmd/dashboard/metrics/exposition.h"
#include "crmd/what_if/analysis.h"
#include "crmd/what_if/report_json.h"
#include "lib/base/strings.h"

namespace systole::crmd::dashboard {
namespace {

/// After an analysis the thread rests for this many times its processor time. A cluster that never
/// stops changing therefore costs a tenth of one core at most.
constexpr int kRestFactor = 9;
constexpr std::chrono::minutes kCorosyncLifetime{1};
/// A request waits this long for the first result, which suffices for all but large clusters.
constexpr std::chrono::seconds kFirstAnswerTime{2};
constexpr int kLowestPriority = 19;

std::chrono::nanoseconds thread_time() {
  timespec time{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

base::Error not_ready() {
  return {base::Errc::kBusy, "the failures are being analyzed; try again shortly"};
}

std::string what_if_series(const what_if::Report& report) {
  std::string text;
  Family family(
      text, "systole_single_points_of_failure", MetricType::kGauge,
      "Single failures that would leave a resource down, as systole what-if counts them.");
  family.add({}, static_cast<double>(report.single_points_of_failure()));
  return text;
}

}  // namespace

WhatIfWorker::WhatIfWorker(Settings settings)
    : settings_(std::move(settings)), answer_(not_ready()) {
  // The thread inherits the mask. Signals must reach the event loop, and not this thread.
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  thread_ = std::thread([this] { work(); });
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

WhatIfWorker::~WhatIfWorker() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void WhatIfWorker::observe(xml::Element cib, const model::Snapshot& snapshot) {
  std::string version =
      base::cat(cib.attribute_or("admin_epoch", ""), ".", cib.attribute_or("epoch", ""));
  if (fencing_ && version == configuration_version_ && fencing_->has_faults_of(cib)) return;
  configuration_version_ = std::move(version);
  fencing_ = std::make_shared<const facts::FenceRoutes>(cib, facts::cluster_nodes(snapshot),
                                                        settings_.source.sbd().value_or({}).value);
}

void WhatIfWorker::update(const SharedState& state) {
  const std::lock_guard lock(mutex_);
  if (state && fencing_) {
    input_ = Input{*state, fencing_};
    input_is_new_ = true;
    if (!answer_) answer_ = not_ready();
    wake_.notify_all();
    return;
  }
  // After a reconnection, the same version may be that of another configuration.
  fencing_.reset();
  input_.reset();
  if (!state) answer_ = state.error();
}

WhatIfWorker::SharedAnswer WhatIfWorker::current() {
  const std::lock_guard lock(mutex_);
  if (input_ && !corosync_is_due_ && Clock::now() - corosync_read_ >= kCorosyncLifetime) {
    corosync_is_due_ = true;
    wake_.notify_all();
  }
  return answer_;
}

Response WhatIfWorker::answer() {
  {
    std::unique_lock lock(mutex_);
    wake_.wait_for(lock, kFirstAnswerTime, [this] {
      return stopping_ || answer_ || answer_.error().code != base::Errc::kBusy;
    });
  }
  const SharedAnswer answer = current();
  return answer ? Response{.body = (*answer)->json} : error_response(503, answer.error().message);
}

std::string WhatIfWorker::metrics() {
  const SharedAnswer answer = current();
  return answer ? (*answer)->metrics : std::string();
}

WhatIfWorker::SharedAnswer WhatIfWorker::analyze(
    const Input& input, const std::optional<corosync_conf::Settings>& corosync) {
  what_if::Options options;
  options.progress = [this](std::size_t /*done*/, std::size_t /*total*/) {
    const std::lock_guard lock(mutex_);
    return !stopping_;
  };
  const auto report = what_if::analyze(input.state->snapshot, *input.fencing, corosync, options);
  if (!report) return report.error();
  return std::make_shared<const Answer>(Answer{report_json(*report), what_if_series(*report)});
}

void WhatIfWorker::work() {
  // On Linux this affects only the calling thread.
  setpriority(PRIO_PROCESS, static_cast<id_t>(gettid()), kLowestPriority);
  std::optional<corosync_conf::Settings> corosync;
  Clock::time_point rested = Clock::now();
  std::unique_lock lock(mutex_);
  while (true) {
    wake_.wait(lock,
               [this] { return stopping_ || (input_ && (input_is_new_ || corosync_is_due_)); });
    const auto begin = answer_ ? std::max(rested, Clock::now() + settings_.delay) : rested;
    if (wake_.wait_until(lock, begin, [this] { return stopping_; })) return;
    if (!input_) continue;
    const Input input = *input_;
    const bool is_new = std::exchange(input_is_new_, false);
    corosync_is_due_ = false;
    corosync_read_ = Clock::now();
    lock.unlock();

    const auto before = std::exchange(corosync, settings_.source.corosync().value_or({}).value);
    const std::chrono::nanoseconds started = thread_time();
    std::optional<SharedAnswer> answer;
    if (is_new || before != corosync) answer = analyze(input, corosync);
    rested = Clock::now() + kRestFactor * (thread_time() - started);

    lock.lock();
    if (!answer || !input_ || stopping_) continue;
    if (*answer && answer_ && (**answer)->json == (*answer_)->json) continue;
    answer_ = *std::move(answer);
    wake_.notify_all();
    lock.unlock();
    settings_.changed();
    lock.lock();
  }
}

}  // namespace systole::crmd::dashboard
