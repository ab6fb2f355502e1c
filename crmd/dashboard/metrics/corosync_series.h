#pragma once

#include <memory>
#include <string>

#include "lib/base/result.h"

namespace systole::crmd::dashboard {

/// Reads the ha_cluster_corosync_* series and the state of the links from the local Corosync. The
/// caller must be root or in the group haclient. It belongs to one thread at a time.
class CorosyncSeries {
 public:
  CorosyncSeries();
  ~CorosyncSeries();
  CorosyncSeries(const CorosyncSeries&) = delete;
  CorosyncSeries& operator=(const CorosyncSeries&) = delete;

  /// Connects if necessary. It blocks without a limit if Corosync hangs.
  base::Result<std::string> read();

 private:
  class Connection;
  /// It stays open between scrapes, because connecting takes longer than all the queries.
  std::unique_ptr<Connection> connection_;
};

}  // namespace systole::crmd::dashboard
