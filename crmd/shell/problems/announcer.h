#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/shell/problems/announcements.h"
#include "lib/base/duration.h"

namespace systole::policy::view {
struct View;
}

namespace systole::crmd::problems {

/// A problem has begun or ended.
struct News {
  std::string task;  ///< with "-ended" for an all-clear; empty if only the history gets it
  bool has_ended = false;
  std::string node{};  ///< empty for a problem of no particular node
  std::string text{};
  std::vector<std::string> unavailable{};  ///< see history::Notice
};

/// Follows the status, and decides when a problem or its absence has lasted long enough. It has no
/// clock and does no input or output.
class Announcer {
 public:
  /// Returns what is due at `now`, a monotonic time, and enters it into `announced`.
  std::vector<News> review(const policy::view::View& view, base::Milliseconds now,
                           Announcements& announced);

  /// When something becomes due if the status stays the same.
  std::optional<base::Milliseconds> next_review() const;

 private:
  /// The deadlines by key and Announcement::version, so that another node's entry voids them.
  std::map<std::pair<Key, std::int64_t>, base::Milliseconds> waiting_;
};

}  // namespace systole::crmd::problems
