#pragma once

#include <string>

#include "fencing/core/state.h"

namespace systole::fencing {

/// The monitor of a fence device. An agent's own monitor only shows that the device answers, so
/// this one asks for the state of a running target instead (trust.h). A device with several
/// targets is asked for one after the other, one in each monitor.
///
/// The result of the last monitor is repeated while a fencing needs the device, and while its
/// logins are spaced out (logins.h).

void start_monitor(Context& context, LocalDevice& local, Token token, milliseconds timeout);

void monitor_finished(Context& context, const Run& run, const ActionResult& result);

/// Ends the monitors of the device, because a fencing is about to ask it.
void interrupt_monitors(Context& context, const std::string& device);

/// A device with a fault is asked again until it works, also on a node that does not monitor it.
void plan_recheck(Context& context);
void on_recheck_due(Context& context);

/// Of two nodes, only one monitors a shared device, but each must be able to use it. This asks the
/// devices that this node does not monitor for the state of its peer. The shell calls for it now
/// and then.
void survey_devices(Context& context);

}  // namespace systole::fencing
