#pragma once

#include <chrono>

#include "crmd/admin/machines/conf_file.h"
#include "lib/corosync_conf/settings.h"

/// Derives all timeouts from one: how long a node may be silent before it is fenced.
namespace systole::crmd::machines {

inline constexpr base::Milliseconds kUsualTolerance = std::chrono::seconds(3);
inline constexpr base::Milliseconds kLeastTolerance = std::chrono::seconds(1);
inline constexpr base::Milliseconds kMostTolerance = std::chrono::minutes(2);

struct Timeouts {
  base::Milliseconds token;
  base::Milliseconds consensus;
  base::Milliseconds ping_interval;
  base::Milliseconds ping_timeout;       ///< of a link that has a spare
  base::Milliseconds last_ping_timeout;  ///< of the link that knet uses when no other is left
  base::Milliseconds device;             ///< the quorum device's `timeout`
  base::Milliseconds device_sync;        ///< and its `sync_timeout`
  std::chrono::seconds watchdog;         ///< of sbd
  /// After this, a node that sbd fences has been reset: msgwait, or stonith-watchdog-timeout.
  std::chrono::seconds reset;
};

/// For the nodes, links and quorum device of `cluster`.
Timeouts derive_timeouts(base::Milliseconds tolerance, const corosync_conf::Settings& cluster);

/// The tolerance that a cluster has now.
base::Milliseconds tolerance_of(const corosync_conf::Settings& cluster);

/// The shortest watchdog timeout with which sbd outlasts a change of membership. It follows from
/// the timeouts that `cluster` has, which need not be those of derive_timeouts().
std::chrono::seconds watchdog_needed(const corosync_conf::Settings& cluster);

/// Whether the consensus timeout is too short for the number of nodes: two would split after a
/// pause, and more need a consensus above the token (corosync.conf(5)).
bool has_short_consensus(const corosync_conf::Settings& cluster);

/// Sets the timeouts of Corosync and of the quorum device, and nothing else. Errors:
/// kInvalidArgument if `join` or `knet_pong_count` in `conf` needs a longer tolerance.
base::Result<void> set_timeouts(ConfSection& conf, base::Milliseconds tolerance);

/// Sets only knet's timeouts, for the links that `conf` has and the tolerance of `running`.
base::Result<void> set_link_timeouts(ConfSection& conf, const corosync_conf::Settings& running);

/// Makes the changes that a new number of nodes requires: `two_node`, and another division of the
/// tolerance of `before` if the consensus timeout has become too short.
base::Result<void> adapt_to_nodelist(ConfSection& conf, const corosync_conf::Settings& before);

}  // namespace systole::crmd::machines
