#pragma once

namespace systole::crmd::machines {

/// `systole cluster serve`: answers the requests of protocol.h on the standard streams until the
/// input ends, and returns the exit code. It does whatever the caller asks, with the caller's own
/// privileges. A request that has begun is completed even if the connection is lost.
int serve();

}  // namespace systole::crmd::machines
