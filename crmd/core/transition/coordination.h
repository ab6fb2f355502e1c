#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "crmd/core/transition/coordination_state.h"
#include "crmd/core/wire/event.h"
#include "crmd/core/wire/message.h"
#include "crmd/core/wire/report.h"

/// When the coordinator plans, and how it carries the plan out.
///
/// A plan is dropped when something that it depends on changes before it is there. While it is
/// carried out such a change winds it down: no further action starts but notifications of what has
/// been done. Restarts and notifications that it still owes reach the next plan through
/// owed_work.h.
///
/// The next plan does not wait for the operations in flight. Its actions that depend on unfinished
/// work are held (lib/model/holds.h), the others start at once, and another plan follows when some
/// of that work has ended. Several transitions can therefore run at a time (decision 0032).
namespace systole::crmd {

void need_plan(const TransitionContext& state, Urgency urgency);

/// Does what the coordinator can do now. Called once at the end of every step.
void coordinate(const TransitionContext& state);

/// Members changed: what is under way belongs to the past.
void pause_coordination(const TransitionContext& state);
void start_coordination(const TransitionContext& state);

/// The coordinator asked an executor to end a recurring operation.
void cancel_sent(const TransitionContext& state, const std::string& transition_key,
                 model::UnfinishedWork cancellation);

// What happened to orders; told on all members, of interest to the coordinator.
void operation_started(const TransitionContext& state, const Operation& operation);
bool awaits_operation(const TransitionContext& state, std::string_view transition_key);
/// Whether the plans of this node allow for the operation's success: it is theirs, or they keep
/// away from it.
bool expects_result(const TransitionContext& state, const std::string& transition_key);
void operation_ended(const TransitionContext& state, const report::OperationEnded& end);
void operation_refused(const TransitionContext& state, const std::string& transition_key);
/// There was no connection to the remote node. The next plan may be the same once more.
void operation_unreachable(const TransitionContext& state, const std::string& transition_key);

void on_plan_ready(const TransitionContext& state, const event::PlanReady& event);
void on_fence_finished(const TransitionContext& state, const event::FenceFinished& event);
void on_fence_observed(const TransitionContext& state, const event::FenceObserved& event);
/// A running transition waits for this fencing.
bool awaits_fencing(const Coordination& coordination, const message::Fenced& message);
/// The group was told of a fencing. Where it counts, actions that wait for it are done; else the
/// node that it was meant for has booted since, and its fencing has to be planned anew.
void fencing_told(const TransitionContext& state, const message::Fenced& message, bool counts);
void on_coordination_timer(const TransitionContext& state, const TimerId& timer);

/// S_IDLE, S_TRANSITION_ENGINE, S_NOT_DC ... `crm_resource --wait` returns on S_IDLE, so that state
/// means that no work is in flight, owed or still to be planned.
std::string coordination_state(const TransitionContext& state);

}  // namespace systole::crmd
