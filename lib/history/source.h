#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/history/event.h"

namespace systole::history {

/// The times that the history can hold: from 1970 until about the year 6400.
inline constexpr Time kEarliest{};
inline constexpr Time kLatest{Milliseconds(std::int64_t{1} << 47U)};

/// A place in the timeline, which is ordered by time and then by id.
struct Position {
  Time time;
  EventId id{};

  auto operator<=>(const Position&) const = default;
  /// The first position after this one.
  Position next() const { return {time, EventId(id.value() + 1)}; }
};

inline Position position_of(const Event& event) {
  return {event.time, event.id};
}

/// Which events to read. The numbers are stored.
enum class Subset : std::uint8_t {
  kAll = 0,
  kSignificant = 1,  ///< all but notifications, and the routine monitors of release 0.2
  kConfiguration = 2,
  kNetwork = 3,  ///< changes of links, and near misses
};

struct Selection {
  Position begin{kEarliest};
  Position end{kLatest};  ///< exclusive
  Subset subset = Subset::kAll;
  /// With more events in the range, the oldest ones are returned, or the newest if `newest` is set.
  std::size_t limit = std::numeric_limits<std::size_t>::max();
  bool newest = false;
};

/// A time range that includes both of its ends.
struct Period {
  Time begin;
  Time end;

  auto operator<=>(const Period&) const = default;
};

/// The periods in which some node was recording: ascending, and without overlaps.
using Coverage = std::vector<Period>;

/// A history that can be read. open_source.h opens the one of this node.
class Source {
 public:
  virtual ~Source() = default;

  /// In ascending order. Events of kinds that a later release has added are left out.
  virtual base::Result<std::vector<Event>> events(const Selection& selection) = 0;

  virtual base::Result<Coverage> coverage() = 0;

  /// The CIB as it was at `time`, with secrets masked. kNotFound if it was not recorded.
  virtual base::Result<std::string> state_at(Time time) = 0;
};

/// The wall clock.
Time current_time();

}  // namespace systole::history
