#pragma once

#include <map>
#include <set>
#include <string>

#include "fencing/core/state.h"

namespace systole::fencing {

// Fencing without a fence device: sbd on each node resets it through a watchdog when it loses
// quorum, when its cluster software fails, or when sbd itself does.
//
// The device "watchdog" turns that into a result. Any fencer but the target's can run it. It has
// the target told to reset itself, if that can hear it, and waits. What shows that the target has
// ended is that it comes back in another incarnation, or that it has been away for the time of
// `stonith-watchdog-timeout`, during all of which this partition had quorum: the target was in none
// that has, and sbd has reset it. As long as Corosync counts it as a member nothing is proven, and
// neither is its absence where both sides may have quorum (two_node, lowered expected votes).
//
// sbd learns of a loss of quorum from the CIB. While its watcher does not follow the CIB, the
// node's fencer therefore announces a watchdog time of zero, as for a node without sbd.
//
// That time is measured by each executor anew. A node that was stopped and goes on would find its
// time to be over before it hears that it was thought lost itself; so the end of the time is sent
// through the group, and counts only if nothing has changed when it comes back.

bool is_watchdog(const Device& device);

/// How long the fencer waits for a lost node whose sbd has the timeout `watchdog`. Zero if the node
/// has no watchdog or the property turns watchdog fencing off.
milliseconds time_until_reset(base::WatchdogTimeout property, milliseconds watchdog,
                              milliseconds device_sync_timeout);

/// Puts the device "watchdog" into a configuration, or out of it, as the property, this node's
/// watchdog and a resource of that name want it.
void configure_watchdog(Configuration& configuration, milliseconds own_watchdog);

/// Whether the device may be asked to do `action` on `target` here; an empty target stands for any.
bool covers_target(const State& state, const Device& device, const std::string& target,
                   Action action);

/// Sets how long it may take for `target`.
void set_watchdog_time(const State& state, const std::string& target, DeviceOffer& offer);

/// In place of an agent, for every action.
void start_watchdog_run(Context& context, const Run& run);
void on_watchdog_due(Context& context, RunId id);

void on_end_order(Context& context, NodeNumber sender, const EndMessage& message);
void on_quorum(Context& context, const QuorumChanged& event);
void on_fencers_changed(Context& context, const std::set<NodeNumber>& lost);
/// A fencer says in which incarnation its node is.
void on_incarnation(Context& context, NodeNumber node, const Incarnation& incarnation);
/// A fencer passes on what nodes that are away have announced to it.
void on_absent_incarnations(Context& context, const std::map<NodeNumber, Incarnation>& absent);

/// This node's incarnation as the other fencers are to know it.
Incarnation announced_incarnation(const State& state);
/// Tells the other fencers if that changes what they may count on.
void on_sbd_changed(Context& context, bool follows);

/// Logs it if `target` cannot be fenced by watchdog because of its sbd.
void explain_missing_watchdog(Context& context, const std::string& target, Action action);

}  // namespace systole::fencing
