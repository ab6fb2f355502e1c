#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/history/incidents.h"
#include "lib/history/source.h"

namespace systole::history {

enum class View : std::uint8_t { kIncidents, kEvents, kChanges, kAvailability };

/// "incidents", "events", "changes" or "availability".
std::string_view view_name(View view);
std::optional<View> view_named(std::string_view name);

struct Query {
  View view = View::kIncidents;
  std::optional<Time> since{};  ///< absent: from the beginning of the history
  std::optional<Time> until{};  ///< absent: up to the newest event
  std::string resource{};       ///< a primitive, group, clone or bundle; empty: all
  std::string node{};           ///< empty: all
  /// The newest so many incidents, events or changes are returned. 0: all.
  std::size_t limit = 0;
  /// Report::next of an earlier page, which makes this query return the older entries.
  std::optional<Position> cursor{};
};

/// The downtime of one resource or group, or of its promoted role, in the period of a query.
struct Availability {
  std::string resource;
  bool promoted_role = false;
  /// The part of the period in which the resource was configured and its state was known. It begins
  /// with the first start.
  Milliseconds observed{};
  Milliseconds unplanned{};
  Milliseconds planned{};
  Milliseconds longest{};              ///< of the unplanned outages
  std::size_t outages = 0;             ///< unplanned ones
  bool down = false;                   ///< at the end of the period
  Milliseconds unknown{};              ///< the time in which nobody could tell whether it ran
  std::vector<std::string> members{};  ///< of a group, which is down while any of them is

  /// The share of the observed time without unplanned downtime, from 0 to 1. It is 0 if all
  /// the time is unknown.
  double ratio() const;
};

/// The answer to a query. Only the list of its view is filled; lists are ascending.
struct Report {
  View view = View::kIncidents;
  Period period{};                       ///< that this page covers
  std::optional<Time> recorded_since{};  ///< absent if the history is empty
  std::vector<Incident> incidents{};
  std::vector<Event> events{};  ///< of kEvents and kChanges
  std::vector<Availability> availability{};
  std::vector<Period> gaps{};      ///< parts of `period` of which this history has no record
  std::optional<Position> next{};  ///< present if there are older entries
  /// The end of the last recording. For a gap after it, other nodes may have a record.
  Time recorded_until{};
};

/// Errors are those of the source, and kNotFound for a resource or node that is unknown.
base::Result<Report> run_query(Source& source, const Query& query, Time now = current_time());

/// A cursor as text, for URLs and command lines.
std::string cursor_text(const Position& position);
base::Result<Position> parse_cursor(std::string_view text);

}  // namespace systole::history
