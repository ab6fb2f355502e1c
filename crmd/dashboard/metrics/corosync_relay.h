#pragma once

#include <optional>
#include <string>

#include "crmd/dashboard/actions/channel.h"
#include "lib/base/result.h"

/// Corosync has no read-only access: each of its clients can read the cluster's messages with their
/// passwords. The dashboard's account therefore gets the series from systole-corosync-metrics,
/// which systemd starts for each connection to kRelaySocket.
///
///   server: kRelayProtocol        relay: kSeries TEXT, or kRefused REASON
namespace systole::crmd::dashboard {

inline constexpr const char* kRelaySocket = "/run/systole-corosync-metrics.socket";
inline constexpr const char* kRelayProtocol = "systole-corosync-metrics 1";
inline constexpr const char* kSeries = "series";

/// The server's end. It belongs to one thread at a time.
class CorosyncRelay {
 public:
  /// The text of CorosyncSeries::read(). Connects if necessary, and blocks for up to a minute.
  base::Result<std::string> read();

 private:
  std::optional<Channel> channel_;
};

}  // namespace systole::crmd::dashboard
