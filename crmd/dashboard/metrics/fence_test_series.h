#pragma once

#include <map>
#include <optional>
#include <string>

#include "lib/base/result.h"
#include "lib/history/source.h"

namespace systole::crmd::dashboard {

/// The latest fence test and the latest successful one of each node. Unlike the counters, these
/// gauges include the tests from before the dashboard started.
class FenceTestSeries {
 public:
  /// The caller passes the events from `start` on to note().
  explicit FenceTestSeries(history::Time start) : unread_before_(history::Position{start}) {}

  /// Takes events of any kind, in any order.
  void note(const history::Event& event);

  /// Reads a bounded part of the history before `start`, newest first, so that a long history
  /// delays no single scrape. It does nothing once it has reached the beginning.
  base::Result<void> read_older(history::Source& source);

  std::string text() const;

 private:
  struct Target {
    history::Time tested;
    bool succeeded = false;
    std::optional<history::Time> last_success;
  };

  std::optional<history::Position> unread_before_;
  std::map<std::string, Target> targets_;
};

}  // namespace systole::crmd::dashboard
