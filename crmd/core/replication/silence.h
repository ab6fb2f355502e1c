#pragma once

#include <set>

#include "crmd/core/replication/agreement_state.h"

/// Controllers that are members of the group and say nothing: their process hangs, or everything on
/// their node does but Corosync. An agreement, and the coordinator, wait for what each member says.
///
/// After a bound those that are waited for are left out: the next round is one of the others, who
/// from then on hear them as little as if they had left the group. Their nodes are members of
/// Corosync without a controller, and are treated so. A controller that reads that it was left out
/// ends and is started again. The supervisor of a node finds a controller that hangs earlier; this
/// is for nodes on which it hangs too.
namespace systole::crmd {

/// Begins to wait for the members: a view, a round or the report of members began.
void watch_silence(const AgreementContext& state);

/// The bound is over. `reporting` are the members whose report is awaited.
void on_silence(const AgreementContext& state, const std::set<NodeNumber>& reporting);

/// What a controller multicasts every few seconds while it is starved or works through a backlog.
/// It is an answer to nobody, which earlier releases ignore.
message::Pong sign_of_life();
bool is_sign_of_life(const Message& message);

/// Starts the bound again if this node waits for `sender`, for at most base::kSlowDaemonLimit.
void on_sign_of_life(const AgreementContext& state, NodeNumber sender,
                     const std::set<NodeNumber>& reporting);

/// This controller was left out.
void leave_as_silent(const AgreementContext& state);

/// How long this node waits for a member before it leaves that member out.
Milliseconds patience(const Agreement& agreement, NodeNumber self);
/// Begins a round without these members.
void leave_out(const AgreementContext& state, std::set<NodeNumber> silent);

}  // namespace systole::crmd
