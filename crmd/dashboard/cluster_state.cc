#include "crmd/dashboard/cluster_state.h"

#include "policy/render/view_json.h"

namespace systole::crmd::dashboard {

SharedState evaluate(xml::Element cib, const facts::Source& source, const ViewObserver& observer,
                     const facts::FailedFencings& failed_fencings) {
  const bool is_partial = source.is_partial(cib);
  auto snapshot = source.read_snapshot(cib, is_partial);
  if (!snapshot) return snapshot.error();
  auto state = std::make_shared<ClusterState>(ClusterState{*std::move(snapshot)});
  const policy::Plan plan = policy::plan(state->snapshot);
  const policy::view::View view = facts::status_view(
      plan, cib, is_partial, [&] { return failed_fencings; }, source.corosync_file());
  state->is_partial = is_partial;
  state->is_quorate = view.cluster.quorate;
  state->status_json = policy::render::view_json(view);
  state->recheck_by = plan.graph.recheck_by;
  observer(cib, plan, view);
  return {std::move(state)};
}

SharedState evaluate_past(const std::string& time) {
  const auto source = facts::source_at(time);
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  return evaluate(cib->document.root(), *source, [](auto&&...) {});
}

}  // namespace systole::crmd::dashboard
