#include "lib/history/state_table.h"

#include <algorithm>

#include "lib/cib/apply_changes.h"
#include "lib/cib/editor.h"
#include "lib/history/compression.h"
#include "lib/xml/child_index.h"

namespace systole::history {
namespace {

Time end_of(const Rows& rows, int last, int live, std::optional<Time> now) {
  return now && rows.number(live) != 0 ? std::max(*now, rows.time(last)) : rows.time(last);
}

/// Returns false once a patch is after `time`.
base::Result<bool> apply_row(xml::Document& cib, std::string_view text, Time time) {
  const auto patches = decode<std::vector<TimedPatch>>(text);
  if (!patches) return patches.error();
  for (const TimedPatch& patch : *patches) {
    if (patch.time > time) return false;
    const auto patchset = xml::Document::parse(patch.patchset);
    if (!patchset) return patchset.error();
    if (auto applied = apply_stored_patch(cib, patchset->root()); !applied) return applied.error();
  }
  return true;
}

}  // namespace

Floors read_floors(Database& database) {
  Rows rows = database.query("SELECT events, max(events, states) FROM floors");
  return rows.next() ? Floors{rows.time(0), rows.time(1)} : Floors{};
}

std::vector<Stream> read_streams(Database& database, std::optional<Time> now) {
  std::vector<Stream> streams;
  Rows rows = database.query("SELECT stream, node, first, last, live FROM streams");
  while (rows.next()) {
    streams.push_back(
        {rows.bits(0), std::string(rows.bytes(1)), {rows.time(2), end_of(rows, 3, 4, now)}});
  }
  return streams;
}

void merge_stream(Database& database, const Stream& stream) {
  database.run(
      "INSERT INTO streams (stream, node, first, last) VALUES (?, ?, ?, ?) ON CONFLICT DO "
      "UPDATE SET last = excluded.last WHERE last < excluded.last",
      {stream.id, stream.node, stream.period.begin, stream.period.end});
}

std::vector<Holding> read_holdings(Database& database, std::optional<Time> now) {
  const Time floor = read_floors(database).states;
  std::vector<Holding> holdings;
  Rows rows = database.query(
      "SELECT stream, first, last, live FROM streams WHERE sequence IS NOT NULL "
      "UNION ALL SELECT stream, first, last, 0 FROM copies");
  while (rows.next()) {
    const Period period{std::max(rows.time(1), floor), end_of(rows, 2, 3, now)};
    if (period.begin <= period.end) holdings.push_back({rows.bits(0), period});
  }
  return holdings;
}

void add_copy(Database& database, const Holding& copy) {
  database.run("INSERT INTO copies VALUES (?, ?, ?)",
               {copy.stream, copy.period.begin, copy.period.end});
}

void store_state(Database& database, const StateRow& row) {
  database.run("INSERT OR IGNORE INTO states VALUES (?, ?, ?, ?, ?)",
               {row.stream, row.sequence, row.is_cib ? 1 : 0, row.time, row.body});
}

void scan_states(Database& database, const Holding& wanted, std::uint64_t after,
                 const std::function<bool(const StateRow&)>& take) {
  const auto first = database.number(
      "SELECT sequence FROM states INDEXED BY cibs WHERE stream = ? AND is_cib = 1 AND time <= ? "
      "ORDER BY time DESC, sequence DESC LIMIT 1",
      {wanted.stream, wanted.period.begin});
  if (!first) return;
  // A CIB contains the patches of its own sequence number, so the scan starts behind those.
  Rows rows = database.query(
      "SELECT sequence, is_cib, time, body FROM states WHERE stream = ? "
      "AND (sequence, is_cib) >= (?, 1) AND sequence > ? ORDER BY sequence, is_cib",
      {wanted.stream, *first, after});
  while (rows.next() && rows.time(2) <= wanted.period.end) {
    if (!take({wanted.stream, rows.bits(0), rows.number(1) != 0, rows.time(2),
               std::string(rows.bytes(3))})) {
      return;
    }
  }
}

std::optional<xml::Document> restore_state(Database& database, StreamId stream, Time time) {
  std::optional<xml::Document> cib;
  scan_states(database, {stream, {time, time}}, 0, [&](const StateRow& row) {
    const auto text = decompress(row.body);
    if (!text) {
      database.fail(text.error());
      return false;
    }
    if (row.is_cib) {
      auto parsed = xml::Document::parse(*text);
      if (parsed) cib = std::move(*parsed);
      return parsed.ok();
    }
    const base::Result<bool> more = cib ? apply_row(*cib, *text, time) : base::Result<bool>(false);
    // A state that cannot be restored exactly is not shown at all.
    if (!more) cib.reset();
    return more.value_or(false);
  });
  return cib;
}

base::Result<void> apply_stored_patch(xml::Document& cib, xml::Element patchset) {
  xml::index_children(cib);
  cib::Editor editor(cib);
  if (auto applied = cib::apply_changes(editor, patchset); !applied) return applied;
  editor.commit();
  return {};
}

}  // namespace systole::history
