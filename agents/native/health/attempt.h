#pragma once

#include "agents/native/health/target.h"
#include "agents/native/lvs/table/health.h"

namespace systole::health {

/// Checks `target` once at `address`, and waits for the result. HTTP passes with a status from 200
/// to 399, or 401. Certificates are not verified, because neither a restart nor a move repairs one.
lvs::Verdict attempt(const Target& target, const netlink::IpAddress& address,
                     base::Milliseconds timeout);

}  // namespace systole::health
