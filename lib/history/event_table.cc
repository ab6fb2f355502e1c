#include "lib/history/event_table.h"

#include <algorithm>
#include <chrono>
#include <limits>

namespace systole::history {
namespace {

// Indexed by whether only configuration changes are wanted, and then by the direction.
constexpr const char* kScans[2][2] = {
    {"SELECT time, id, subset, from_dc, body FROM events "
     "WHERE (time, id) >= (?, ?) AND (time, id) < (?, ?) AND subset >= ? ORDER BY time, id",
     "SELECT time, id, subset, from_dc, body FROM events "
     "WHERE (time, id) >= (?, ?) AND (time, id) < (?, ?) AND subset >= ? "
     "ORDER BY time DESC, id DESC"},
    {"SELECT time, id, subset, from_dc, body FROM events INDEXED BY configuration_events "
     "WHERE (time, id) >= (?, ?) AND (time, id) < (?, ?) AND subset = 2 AND ? ORDER BY time, id",
     "SELECT time, id, subset, from_dc, body FROM events INDEXED BY configuration_events "
     "WHERE (time, id) >= (?, ?) AND (time, id) < (?, ?) AND subset = 2 AND ? "
     "ORDER BY time DESC, id DESC"},
};

void read_record(const Rows& rows, Record& record) {
  record.position = {rows.time(0), EventId(rows.bits(1))};
  record.subset = static_cast<Subset>(rows.number(2));
  record.from_dc = rows.number(3) != 0;
  record.body = rows.bytes(4);
}

void toggle_in_digest(Database& database, const Record& record) {
  const Hour hour = hour_of(record.position.time);
  database.run("INSERT OR REPLACE INTO hours VALUES (?, ?)",
               {hour, hour_digest(database, hour) ^ fingerprint(record)});
}

std::optional<Record> find_record(Database& database, EventId id) {
  Rows rows =
      database.query("SELECT time, id, subset, from_dc, body FROM events WHERE id = ?", {id});
  if (!rows.next()) return std::nullopt;
  Record record;
  read_record(rows, record);
  return record;
}

std::int64_t signed_id(EventId id) {
  return static_cast<std::int64_t>(
      std::min<std::uint64_t>(id.value(), std::numeric_limits<std::int64_t>::max()));
}

}  // namespace

Hour hour_of(Time time) {
  return std::chrono::floor<std::chrono::hours>(time.time_since_epoch()).count();
}

Time start_of(Hour hour) {
  return Time(std::chrono::hours(std::clamp<Hour>(hour, 0, hour_of(kLatest))));
}

bool store_record(Database& database, const Record& record) {
  const Position& position = record.position;
  if (position.time < kEarliest || position.time >= kLatest) return false;
  if (const std::optional<Record> stored = find_record(database, position.id)) {
    if (!replaces(record, *stored)) return false;
    database.run("DELETE FROM events WHERE id = ?", {position.id});
    toggle_in_digest(database, *stored);
  }
  database.run("INSERT INTO events VALUES (?, ?, ?, ?, ?)",
               {position.time, position.id, static_cast<int>(record.subset), record.from_dc ? 1 : 0,
                record.body});
  toggle_in_digest(database, record);
  return true;
}

void scan_records(Database& database, const Selection& selection,
                  const std::function<bool(const Record&)>& take) {
  const char* sql = kScans[selection.subset == Subset::kConfiguration ? 1 : 0]  //
                          [selection.newest ? 1 : 0];
  Rows rows =
      database.query(sql, {selection.begin.time, signed_id(selection.begin.id), selection.end.time,
                           signed_id(selection.end.id), static_cast<int>(selection.subset)});
  Record record;
  while (rows.next()) {
    read_record(rows, record);
    if (!take(record)) return;
  }
}

std::map<Hour, std::uint64_t> hour_digests(Database& database) {
  std::map<Hour, std::uint64_t> digests;
  Rows rows = database.query("SELECT hour, digest FROM hours WHERE digest != 0");
  while (rows.next()) digests.emplace(rows.number(0), rows.bits(1));
  return digests;
}

std::uint64_t hour_digest(Database& database, Hour hour) {
  return static_cast<std::uint64_t>(
      database.number("SELECT digest FROM hours WHERE hour = ?", {hour}).value_or(0));
}

void delete_events_before(Database& database, Time time) {
  if (database.run("DELETE FROM events WHERE time < ?", {time}) == 0) return;
  const Hour hour = hour_of(time);
  database.run("DELETE FROM hours WHERE hour < ?", {hour});
  std::uint64_t digest = 0;
  scan_records(database, {.begin = {time}, .end = {start_of(hour + 1)}}, [&](const Record& record) {
    digest ^= fingerprint(record);
    return true;
  });
  database.run("INSERT OR REPLACE INTO hours VALUES (?, ?)", {hour, digest});
}

}  // namespace systole::history
