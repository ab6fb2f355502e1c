#include "crmd/dashboard/metrics/metrics.h"

#include <malloc.h>
#include <unistd.h>

#include <chrono>
#include <mutex>
#include <utility>

#include "crmd/dashboard/metrics/collector.h"
#include "crmd/dashboard/metrics/corosync_relay.h"
#include "crmd/dashboard/metrics/corosync_series.h"
#include "crmd/dashboard/metrics/exposition.h"
#include "crmd/dashboard/metrics/health_series.h"
#include "crmd/dashboard/metrics/history_series.h"
#include "crmd/dashboard/metrics/last_change.h"
#include "crmd/dashboard/metrics/pacemaker_series.h"
#include "crmd/facts/source.h"
#include "lib/ipc/credentials.h"

namespace systole::crmd::dashboard {
namespace {

/// How long a scrape waits for its sources. Prometheus gives up after 10 seconds by default.
constexpr std::chrono::seconds kSourceLimit{2};

/// Series that one thread replaces and others read.
class SharedText {
 public:
  void set(std::string text) {
    auto fresh = std::make_shared<const std::string>(std::move(text));
    const std::scoped_lock lock(mutex_);
    text_.swap(fresh);
  }

  std::shared_ptr<const std::string> get() const {
    const std::scoped_lock lock(mutex_);
    return text_;
  }

 private:
  mutable std::mutex mutex_;
  std::shared_ptr<const std::string> text_ = std::make_shared<const std::string>();
};

template <typename Reader>
Collector::Read reader_with(const std::shared_ptr<SharedText>& out) {
  return [out, series = std::make_shared<Reader>()]() -> base::Result<void> {
    auto text = series->read();
    if (!text) return text.error();
    out->set(std::move(*text));
    return {};
  };
}

/// Corosync admits a process whose primary group is haclient.
Collector::Read corosync_reader(const std::shared_ptr<SharedText>& out) {
  return getegid() == ipc::daemon_gid() ? reader_with<CorosyncSeries>(out)
                                        : reader_with<CorosyncRelay>(out);
}

Collector::Read history_reader(const std::shared_ptr<SharedText>& out) {
  const auto series = std::make_shared<HistorySeries>(history::current_time());
  out->set(series->text());
  return [out, series]() -> base::Result<void> {
    const history::Time now = history::current_time();
    const auto source = facts::Source().open_history();
    if (!source) return source.error();
    auto result = series->read(**source, now);
    out->set(series->text());
    // A read sorts a copy of all kept events. glibc would keep the memory of the largest copy.
    malloc_trim(0);
    return result;
  };
}

}  // namespace

struct Metrics::State {
  SharedText cib_text;  ///< empty while the CIB is unavailable
  std::shared_ptr<SharedText> corosync_text = std::make_shared<SharedText>();
  std::shared_ptr<SharedText> history_text = std::make_shared<SharedText>();
  std::shared_ptr<LastChange> last_change = std::make_shared<LastChange>();
  Collector controller{"the controller", [change = last_change] { return change->confirm(); }};
  Collector corosync{"Corosync", corosync_reader(corosync_text)};
  Collector history{"the history", history_reader(history_text)};
};

Metrics::Metrics() : state_(std::make_unique<State>()) {}
Metrics::~Metrics() = default;

void Metrics::update(xml::Element cib, const policy::Plan& plan, const policy::view::View& view) {
  std::string text;
  append_pacemaker_series(text, cib, *plan.status);
  append_health_series(text, view);
  state_->last_change->follow(cib);
  state_->cib_text.set(std::move(text));
}

void Metrics::unavailable() {
  state_->cib_text.set({});
}

std::string Metrics::render() {
  const auto deadline = std::chrono::steady_clock::now() + kSourceLimit;
  state_->controller.start();
  state_->corosync.start();
  state_->history.start();
  const bool change_known = state_->controller.wait(deadline);
  const bool corosync_up = state_->corosync.wait(deadline);
  const bool history_up = state_->history.wait(deadline);
  const auto cib_text = state_->cib_text.get();

  std::string out;
  Family scrapes(out, "ha_cluster_scrape_success", MetricType::kGauge,
                 "Whether the series of the collector could be read.");
  scrapes.add_flag({{"collector", "corosync"}}, corosync_up);
  scrapes.add_flag({{"collector", "pacemaker"}}, !cib_text->empty());
  Family(out, "systole_history_up", MetricType::kGauge,
         "Whether the history is being recorded and could be read.")
      .add_flag({}, history_up);
  // An old gauge would be wrong, but an old counter is merely late.
  if (corosync_up) out += *state_->corosync_text->get();
  out += *state_->history_text->get();
  if (change_known && !cib_text->empty()) out += state_->last_change->text();
  out += *cib_text;
  return out;
}

}  // namespace systole::crmd::dashboard
