#pragma once

#include <chrono>
#include <cstdint>

#include "lib/history/database.h"

namespace systole::history {

struct Limits {
  std::chrono::days age{90};
  std::int64_t bytes = std::int64_t{256} << 20U;
};

/// The oldest time for which this database takes events.
Time oldest_kept(Database& database, const Limits& limits, Time now);

/// Deletes events and states that are older than the limit. Call it inside a transaction.
void limit_age(Database& database, const Limits& limits, Time now);

/// Deletes the oldest data until the file and its log fit the limit. States of the CIB go first
/// while they take more than half of it, so that a flood of attribute changes does not push out the
/// incidents. Call it inside a transaction.
void limit_size(Database& database, const Limits& limits);

}  // namespace systole::history
