#pragma once

#include "agents/native/lvs/table/health.h"

namespace systole::health {

/// Sends several ICMP echo requests within `timeout`, and passes at the first reply. The result is
/// inconclusive without CAP_NET_RAW.
lvs::Verdict echo(const netlink::IpAddress& address, base::Milliseconds timeout);

}  // namespace systole::health
