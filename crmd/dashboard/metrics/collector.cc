#include "crmd/dashboard/metrics/collector.h"

#include <thread>
#include <utility>

#include "lib/base/log.h"

namespace systole::crmd::dashboard {

void Collector::start() {
  const std::scoped_lock lock(mutex_);
  if (result_.valid() && result_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) {
    return;
  }
  // The future of std::async would wait for a hanging read when the dashboard exits.
  std::packaged_task<base::Result<void>()> task(read_);
  result_ = task.get_future();
  std::thread(std::move(task)).detach();
}

bool Collector::wait(std::chrono::steady_clock::time_point deadline) {
  std::unique_lock lock(mutex_);
  const std::shared_future<base::Result<void>> result = result_;
  lock.unlock();
  const bool answered = result.wait_until(deadline) == std::future_status::ready;
  const bool succeeded = answered && result.get().ok();
  lock.lock();
  if (!succeeded && !failing_) {
    base::log(base::LogLevel::kWarning, "Cannot read metrics from ", source_, ": ",
              answered ? result.get().error().message : "it did not answer in time", ", ignoring");
  }
  failing_ = !succeeded;
  return succeeded;
}

}  // namespace systole::crmd::dashboard
