#pragma once

#include <corosync/cmap.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/result.h"
#include "lib/cluster/network_facts.h"

namespace systole::cluster {

/// Some releases of Corosync keep only 32 bits of the token's arrival time. The age that they
/// report is too large by 2^32 ms for each 49.7 days of uptime.
std::chrono::milliseconds token_age(std::uint64_t reported);

/// Follows Corosync's statistics map. The calls that ask Corosync block while it is paused, so do
/// not use this on an event loop.
///
/// There are two connections. Corosync reports the age of the token every 1.5 s, which would wake
/// an idle node too often, so these reports queue on a connection that nobody waits for.
class Statistics {
 public:
  /// What has queued up since the last call of take_news().
  struct News {
    std::vector<TokenSample> samples;  ///< oldest first
    bool changed = false;              ///< a link, the list of links or the ring has changed
  };

  /// Does not wait for a Corosync that is busy or not running.
  static base::Result<std::unique_ptr<Statistics>> open();
  ~Statistics();
  Statistics(const Statistics&) = delete;
  Statistics& operator=(const Statistics&) = delete;

  /// Readable when News::changed would be true.
  int fd() const;

  /// Does not ask Corosync. An error means that Corosync is gone.
  base::Result<News> take_news();

  /// How many messages Corosync has retransmitted, as of the last take_news(). Zero until that
  /// number first changes.
  std::uint64_t retransmissions() const { return retransmissions_; }

  /// The links to all other nodes; none unless the transport is knet. kBusy while Corosync is busy.
  base::Result<std::vector<LinkCounters>> links();

 private:
  using LinkId = std::pair<std::uint32_t, std::uint32_t>;  ///< the node id and the link number

  Statistics() = default;
  base::Result<void> track(cmap_handle_t handle, const std::string& key, int events);
  base::Result<void> list_links();
  void note(std::string_view key, int event, const cmap_notify_value& value);

  cmap_handle_t urgent_ = 0;
  cmap_handle_t queued_ = 0;
  News news_;
  std::uint64_t retransmissions_ = 0;
  bool links_listed_ = false;
  /// Every link that is tracked, and whether it is still configured.
  std::map<LinkId, bool> links_;
};

/// Reads the timeouts and the members over a connection of its own. kBusy while Corosync is busy.
base::Result<RingFacts> read_ring_facts();

}  // namespace systole::cluster
