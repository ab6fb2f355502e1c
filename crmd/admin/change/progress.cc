#include "crmd/admin/change/progress.h"

#include <algorithm>
#include <thread>

#include "lib/base/strings.h"
#include "lib/client/controller_client.h"
#include "policy/plan.h"
#include "policy/render/view_messages.h"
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
/// While the DC is busy, we plan at most this often to find out for whom. An agent's attribute can
/// reach the CIB after its result, so it takes two such plans in a row to end the wait.
constexpr std::chrono::milliseconds kBetweenPlans{250};
/// An action is named when so many plans in a row have had it as the next one.
constexpr int kPlansBeforeNotice = 6;

/// The actions that are in flight or planned, by whether they are those of Wait::own.
struct OpenWork {
  std::string next_own;  ///< "the start of web on node1"; empty if there is none
  ResourceIds others;
};

OpenWork find_open_work(const OperationLog& log, const model::TransitionGraph& graph,
                        const policy::view::View& view, const Wait& wait) {
  OpenWork open;
  const auto add = [&](const Operation& each) {
    const std::string id = each.configured_id();
    if (wait.own && !wait.own->contains(id)) {
      open.others.insert(id);
    } else if (open.next_own.empty()) {
      open.next_own = base::cat("the ", each.name == "stonith" ? "fencing" : each.name, " of ",
                                id.empty() ? "" : id + " on ", each.node);
    }
  };
  for (const auto& each : log.pending()) add(each.second);
  const bool is_in_flight = !open.next_own.empty();
  for (const model::Synapse& synapse : graph.synapses) {
    const model::GraphAction& action = synapse.action;
    if (action.kind == model::GraphActionKind::kPseudo) continue;
    add({action.resource ? std::string(action.resource->id) : "", std::string(action.node),
         std::string(action.operation)});
  }
  for (const policy::view::PlannedAction& action : view.planned_actions) {
    if (is_in_flight || open.next_own.empty() || !action.wait ||
        open.others.contains(Operation{action.resource.value_or(""), "", ""}.configured_id()))
      continue;
    open.next_own = base::cat("this action: ", policy::render::action_message(action));
    break;
  }
  return open;
}

class Observer {
 public:
  Observer(const facts::Source& source, xml::Element cib, const Wait& wait)
      : source_(source), wait_(wait), log_(cib), epoch_(cib.attribute_or("epoch", "")) {}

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
      const std::string id = operation.configured_id();
      if (wait_.own && !wait_.own->contains(id) && cib->root().attribute("epoch") != epoch_) {
        changed_by_others_.insert(id);
      } else if (wait_.report) {
        wait_.report(operation);
      }
    }
    if (!may_be_idle && Clock::now() < next_plan_) return std::optional<policy::view::View>();
    const auto snapshot = cib_model::read_snapshot(cib->root(), source_.read_options());
    if (!snapshot) return snapshot.error();
    const policy::Plan plan = policy::plan(*snapshot);
    std::optional view(policy::view::build_view(plan));
    OpenWork open = find_open_work(log_, plan.graph, *view, wait_);
    // The DC of another machine's cluster cannot be asked, so we judge by the CIB alone.
    if (may_be_idle && (cib_->is_here() || (open.next_own.empty() && open.others.empty()))) {
      open_ = {};
      return view;
    }
    const Clock::time_point end = Clock::now();
    if (end < next_plan_) return std::optional<policy::view::View>();
    next_plan_ = end + std::max<Clock::duration>(kBetweenPlans, kPausePerQueryTime * (end - start));
    return is_done_despite(std::move(open)) ? view : std::nullopt;
  }

  const ResourceIds& others() const { return open_.others; }
  const ResourceIds& changed_by_others() const { return changed_by_others_; }
  const OperationLog& log() const { return log_; }
  Clock::duration pause() const {
    return std::clamp<Clock::duration>(kPausePerQueryTime * query_time_, kShortestPause,
                                       kLongestPause);
  }

 private:
  bool is_done_despite(OpenWork open) {
    repeats_ = open.next_own == open_.next_own ? repeats_ + 1 : 1;
    open_ = std::move(open);
    if (open_.next_own.empty()) return repeats_ > 1 && !open_.others.empty();
    if (repeats_ == kPlansBeforeNotice && wait_.say)
      wait_.say(base::cat("Waiting for ", open_.next_own, "."));
    return false;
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
  const std::string epoch_;
  ResourceIds changed_by_others_;
  Clock::duration query_time_{};
  Clock::time_point next_plan_ = Clock::now() + kBetweenPlans;
  OpenWork open_;
  int repeats_ = 0;  ///< of OpenWork::next_own
};

}  // namespace

Scope scope_of(const Preview& preview) {
  const prediction::Prediction& changed = preview.prediction;
  const auto snapshot = cib_model::read_snapshot(preview.cib.root(), preview.read_options);
  const auto unchanged = snapshot ? prediction::predict(*snapshot) : prediction::Prediction();
  Scope scope{edited_resources(preview), {}};
  const ResourceIds retried = retried_in(changed);
  for (const prediction::Step& step : changed.steps) {
    if (!happens_anyway(step, unchanged) &&
        (step.interrupts || !retried.contains(step.configured_id)))
      scope.own.insert(step.configured_id);
  }
  for (const prediction::Step& step : unchanged.steps) {
    if (!step.action.blocked) scope.busy.insert(step.configured_id);
  }
  const OperationLog log(preview.cib.root());
  for (const auto& [key, each] : log.pending()) {
    const bool is_on_edited_node =
        std::ranges::count(preview.changes, each.node, &ObjectChange::id) > 0;
    (is_on_edited_node ? scope.own : scope.busy).insert(each.configured_id());
  }
  // The end of a maintenance begins with probes, which are no steps.
  ResourceIds unmanaged;
  for (const policy::view::Resource& each : unchanged.before.resources) {
    if (!each.managed) unmanaged.insert(each.id);
  }
  for (const policy::view::Resource& each : changed.before.resources) {
    if (each.managed && unmanaged.contains(each.id)) scope.own.insert(each.configured_id);
  }
  scope.own =
      with_relatives(with_relatives(std::move(scope.own), unchanged.before), changed.before);
  scope.busy = with_relatives(std::move(scope.busy), changed.before);
  std::erase_if(scope.busy, [&](const std::string& id) { return scope.own.contains(id); });
  return scope;
}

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
  settling.others = observer.others();
  settling.changed_by_others = observer.changed_by_others();
  return settling;
}

}  // namespace systole::crmd::change
