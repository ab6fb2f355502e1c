#include "crmd/core/reports.h"

#include <utility>
#include <variant>

#include "crmd/core/attributes/node_lifecycle.h"
#include "crmd/core/operations/node_reports.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/refusals.h"

namespace systole::crmd {
namespace {

struct Recipient {
  ControllerState& state;

  void operator()(const report::PlanNeeded& r) const {
    need_plan(state.transition_context(), r.urgency);
  }
  void operator()(const report::ConfigurationChanged& r) const {
    configuration_changed(state.storage_context(), r.before);
  }
  void operator()(const report::MembersShown& r) const {
    follow_members(state.attribute_context(), r.cause);
  }
  void operator()(const report::NodeArrived& r) const { state.coordination.arrived.insert(r.node); }
  void operator()(const report::NodeGone& r) const {
    forget_operations(state.operation_context(), r.node);
  }
  void operator()(const report::OperationStarted& r) const {
    operation_started(state.transition_context(), r.operation);
  }
  void operator()(const report::OperationEnded& r) const {
    operation_ended(state.transition_context(), r);
  }
  void operator()(const report::OperationRefused& r) const {
    operation_refused(state.transition_context(), r.transition_key);
  }
  void operator()(const report::InterlockObjects& r) const {
    on_interlock_objection(state.transition_context(), r);
  }
  void operator()(const report::OperationUnreachable& r) const {
    operation_unreachable(state.transition_context(), r.transition_key);
  }
};

}  // namespace

void pass_reports_on(ControllerState& state) {
  if (std::exchange(state.ledger.eased, false) && !state.coordination.refused.empty()) {
    need_plan(state.transition_context(), Urgency::kAfterwards);
  }
  while (!state.reports.empty()) {
    for (const Report& news : std::exchange(state.reports, {})) std::visit(Recipient{state}, news);
  }
}

}  // namespace systole::crmd
