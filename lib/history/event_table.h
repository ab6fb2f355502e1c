#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "lib/history/database.h"
#include "lib/history/record.h"

/// The stored events. Call these functions inside Database::transaction(), which reports errors.
namespace systole::history {

/// Hours since 1970.
using Hour = std::int64_t;
Hour hour_of(Time time);
Time start_of(Hour hour);

/// Adds an event, or replaces another record of it as replaces() says. Returns whether anything
/// changed.
bool store_record(Database& database, const Record& record);

/// Calls `take` for the selected records, from the oldest or from the newest, until it returns
/// false. The selection's limit is left to `take`.
void scan_records(Database& database, const Selection& selection,
                  const std::function<bool(const Record&)>& take);

/// For each hour with events, a value that is equal on nodes that have the same records for it.
std::map<Hour, std::uint64_t> hour_digests(Database& database);
/// 0 for an hour without events.
std::uint64_t hour_digest(Database& database, Hour hour);

void delete_events_before(Database& database, Time time);

}  // namespace systole::history
