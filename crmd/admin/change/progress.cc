#include "crmd/admin/change/progress.h"

#include <algorithm>
#include <thread>

#include "lib/client/controller_client.h"
#include "policy/plan.h"
#include "policy/view/build_view.h"

namespace systole::crmd::change {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kShortestPause{50};
constexpr std::chrono::milliseconds kLongestPause{1000};
constexpr std::chrono::milliseconds kPingTimeout{2000};
/// A query of a large CIB keeps the controller from the work that we are waiting for, so we pause
/// several times as long as the last query took.
constexpr int kPausePerQueryTime = 4;

class Observer {
 public:
  Observer(const facts::Source& source, xml::Element cib, const Wait& wait)
      : source_(source), wait_(wait), log_(cib) {}

  /// Reads the cluster once. Returns its state if it has settled.
  base::Result<std::optional<policy::view::View>> poll() {
    if (!cib_) {
      auto opened = facts::connect(source_.cib);
      if (!opened) return opened.error();
      cib_ = *std::move(opened);
    }
    // The DC's answer follows all earlier changes, so the CIB that we read afterwards has them.
    const bool may_be_idle = !cib_->is_here() || dc_is_idle();
    const auto start = Clock::now();
    const auto cib = read_whole_cib(*cib_);
    query_time_ = Clock::now() - start;
    if (!cib) {
      cib_.reset();
      return cib.error();
    }
    for (const Operation& operation : log_.update(cib->root())) {
      if (wait_.report) wait_.report(operation);
    }
    if (!may_be_idle) return std::optional<policy::view::View>();
    const auto snapshot = cib_model::read_snapshot(cib->root(), source_.read_options());
    if (!snapshot) return snapshot.error();
    const policy::Plan plan = policy::plan(*snapshot);
    // The DC of another machine's cluster cannot be asked, so we judge by the CIB alone.
    if (!cib_->is_here() && (log_.has_pending() || has_work(plan.graph))) {
      return std::optional<policy::view::View>();
    }
    return std::optional(policy::view::build_view(plan));
  }

  const OperationLog& log() const { return log_; }
  Clock::duration pause() const {
    return std::clamp<Clock::duration>(kPausePerQueryTime * query_time_, kShortestPause,
                                       kLongestPause);
  }

 private:
  static bool has_work(const model::TransitionGraph& graph) {
    return std::any_of(graph.synapses.begin(), graph.synapses.end(), [](const model::Synapse& one) {
      return one.action.kind != model::GraphActionKind::kPseudo;
    });
  }

  bool dc_is_idle() {
    if (!controller_) {
      auto connected = client::ControllerClient::connect(source_.cib.client_name);
      if (!connected) return false;
      controller_ = *std::move(connected);
    }
    const auto health = controller_->ping("", kPingTimeout);
    if (!health) controller_.reset();
    return health && health->state == "S_IDLE";
  }

  const facts::Source& source_;
  const Wait& wait_;
  std::unique_ptr<client::CibClient> cib_;
  std::unique_ptr<client::ControllerClient> controller_;
  OperationLog log_;
  Clock::duration query_time_{};
};

}  // namespace

Settling wait_until_settled(const facts::Source& source, xml::Element cib, const Wait& wait) {
  const Clock::time_point start = Clock::now();
  Observer observer(source, cib, wait);
  Settling settling;
  for (;;) {
    auto state = observer.poll();
    settling.read_error = state ? "" : state.error().message;
    if (state) settling.final_state = *std::move(state);
    const auto elapsed =
        std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - start);
    settling.is_abandoned = wait.abandons && wait.abandons(observer.log().all());
    if (settling.final_state || settling.is_abandoned || elapsed >= wait.timeout) break;
    std::this_thread::sleep_for(observer.pause());
  }
  settling.operations = observer.log().all();
  return settling;
}

}  // namespace systole::crmd::change
