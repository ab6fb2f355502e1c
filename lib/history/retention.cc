#include "lib/history/retention.h"

#include <algorithm>

#include "lib/history/event_table.h"
#include "lib/history/state_table.h"

namespace systole::history {
namespace {

/// Room for the write-ahead log and for the next transaction.
constexpr std::int64_t kLogReserve = std::int64_t{4} << 20U;

/// A stream keeps its last CIB from before `time`, because later states are restored from it.
void delete_states_before(Database& database, Time time) {
  database.run("DELETE FROM copies WHERE last < ?", {time});
  database.run(
      "DELETE FROM states WHERE stream IN (SELECT stream FROM streams WHERE last < ? AND NOT live)",
      {time});
  database.run(
      "DELETE FROM states WHERE rowid IN (SELECT states.rowid FROM "
      "(SELECT stream, max(sequence) AS kept FROM states INDEXED BY cibs "
      " WHERE is_cib = 1 AND time <= ? GROUP BY stream) AS newest "
      "JOIN states ON states.stream = newest.stream AND (sequence, is_cib) < (kept, 1))",
      {time});
}

void delete_before(Database& database, Time time) {
  delete_events_before(database, time);
  delete_states_before(database, time);
  database.run("DELETE FROM streams WHERE last < ? AND NOT live", {time});
}

/// Returns false if no state can be deleted.
bool drop_oldest_states(Database& database) {
  const auto next =
      database.number("SELECT min(time) FROM states INDEXED BY cibs WHERE is_cib = 1 AND time > ?",
                      {read_floors(database).states});
  if (!next) return false;
  database.run("UPDATE floors SET states = ?", {*next});
  delete_states_before(database, Time(Milliseconds(*next)));
  return true;
}

/// Returns false if there are no events left.
bool drop_oldest_events(Database& database, const Limits& limits) {
  // About a fiftieth of what the file can hold, so that this happens seldom.
  const std::int64_t count = std::max<std::int64_t>(limits.bytes / 8192, 16);
  const auto last = database.number(
      "SELECT max(time) FROM (SELECT time FROM events ORDER BY time LIMIT ?)", {count});
  if (!last) return false;
  database.run("UPDATE floors SET events = ?", {*last + 1});
  delete_before(database, Time(Milliseconds(*last + 1)));
  return true;
}

}  // namespace

Time oldest_kept(Database& database, const Limits& limits, Time now) {
  // The floor is after `now` only if the clock was set back.
  const Time floor = read_floors(database).events;
  return std::max<Time>(floor <= now ? floor : kEarliest, now - limits.age);
}

void limit_age(Database& database, const Limits& limits, Time now) {
  const Time oldest = std::max<Time>(now - limits.age, kEarliest);
  delete_before(database, oldest);
  database.run("UPDATE floors SET events = ?1 WHERE events < ?1 OR events > ?2", {oldest, now});
  database.run("UPDATE floors SET states = 0 WHERE states > ?", {now});
}

void limit_size(Database& database, const Limits& limits) {
  const std::int64_t target = limits.bytes - std::min(kLogReserve, limits.bytes / 2);
  while (database.used_bytes() > target) {
    const std::int64_t states = database.number("SELECT sum(length(body)) FROM states").value_or(0);
    if (states > target / 2 && drop_oldest_states(database)) continue;
    if (!drop_oldest_events(database, limits) && !drop_oldest_states(database)) return;
  }
}

}  // namespace systole::history
