#pragma once

#include "agents/native/lvs/checks/probe.h"
#include "lib/daemon/event_loop.h"

namespace systole::lvs {

/// connect(2) for either address family.
int connect_to(int fd, const ipvs::Endpoint& target);

/// Begins a TCP or UDP check: connect, send check_send, and wait for check_expect. A UDP check
/// without check_expect fails only if the server's host reports an error, such as a closed port.
/// `check` must outlive the probe.
StartedProbe start_socket_probe(daemon::EventLoop& loop, const Check& check, Probe::Done done);

}  // namespace systole::lvs
