#include "crmd/recorder/ingestion.h"

#include <algorithm>
#include <utility>

#include "lib/cib/patchset.h"
#include "lib/history/compression.h"
#include "lib/history/configuration_diff.h"
#include "lib/history/event_table.h"
#include "lib/history/secrets.h"
#include "lib/text/masking.h"

namespace systole::recorder {
namespace {

namespace feed = history::feed;
using history::NodeChange;
using history::Time;

/// The times in a stream must ascend, so a clock that is set back further ends the stream.
constexpr history::Milliseconds kClockTolerance = std::chrono::seconds(1);
/// In compressed bytes. Fewer patches are restored in a few milliseconds.
constexpr std::int64_t kPatchesWorthACib = std::int64_t{64} << 10U;

std::optional<xml::Document> parse_masked(const std::string& text) {
  auto document = xml::Document::parse(text);
  if (!document) return std::nullopt;
  text::mask_xml(document->root());
  return std::move(*document);
}

}  // namespace

Ingestion::Outcome Ingestion::store(std::span<const feed::Item> items) {
  Outcome outcome;
  for (const feed::Item& item : items) {
    outcome.receipt.sequence = item.sequence;
    if (const auto* content = std::get_if<feed::Begin>(&item.content)) {
      begin(item, *content);
      outcome.members_changed = true;
      continue;
    }
    const bool continues = advance(item, outcome);
    if (const auto* event = std::get_if<feed::NewEvent>(&item.content))
      add_event(*event, continues, outcome);
    if (!continues) continue;
    const auto* patch = std::get_if<feed::Patch>(&item.content);
    if (patch != nullptr && !add_patch(patch->patchset)) {
      outcome.receipt.broken_stream = item.stream;
      // The next item does not follow on this number, so the stream stays broken.
      --live_->sequence;
      interrupt(std::nullopt);
    } else if (std::holds_alternative<feed::End>(item.content)) {
      interrupt(std::nullopt);
    }
  }
  write_stream();
  return outcome;
}

void Ingestion::begin(const feed::Item& item, const feed::Begin& content) {
  if (database_.number("SELECT sequence FROM streams WHERE stream = ?", {item.stream})) return;
  interrupt(std::nullopt);
  const std::optional<xml::Document> cib = parse_masked(content.cib);
  if (!cib) return;
  database_.run("INSERT OR REPLACE INTO streams VALUES (?, ?, ?, ?, ?, 1)",
                {item.stream, content.node, item.time, item.time, item.sequence});
  history::store_state(
      database_, {item.stream, item.sequence, true, item.time, history::compress(cib->compact())});
  live_ = LiveStream{item.stream, item.sequence, item.time, cib::read_version(cib->root())};
}

bool Ingestion::advance(const feed::Item& item, Outcome& outcome) {
  if (item.stream == 0) return false;
  if (!live_ || live_->id != item.stream) {
    interrupt(std::nullopt);
    history::Rows rows = database_.query(
        "SELECT sequence, last FROM streams WHERE stream = ? AND sequence IS NOT NULL",
        {item.stream});
    if (rows.next()) live_ = LiveStream{item.stream, rows.bits(0), rows.time(1)};
  }
  if (live_ && item.sequence <= live_->sequence) return false;
  if (!live_ || item.sequence != live_->sequence + 1 || item.time < live_->last - kClockTolerance) {
    outcome.receipt.broken_stream = item.stream;
    interrupt(std::nullopt);
    return false;
  }
  live_->sequence = item.sequence;
  live_->last = std::max(live_->last, item.time);
  return true;
}

bool Ingestion::add_patch(const std::string& patchset) {
  const std::optional<xml::Document> patch = parse_masked(patchset);
  if (!patch) return false;
  // A client may ask for a change without a notification, and then the feed lacks its patch.
  const auto versions = cib::patchset_versions(patch->root());
  if (!versions || live_->version.value_or(versions->source) != versions->source) return false;
  if (live_->cib && !history::apply_stored_patch(*live_->cib, patch->root())) return false;
  live_->version = versions->target;
  live_->is_busy = true;
  patch->root().first_child("version").remove();
  live_->patches.push_back({live_->last, patch->compact()});
  live_->patch_sequence = live_->sequence;
  return true;
}

void Ingestion::add_event(const feed::NewEvent& content, bool in_stream, Outcome& outcome) {
  auto event = history::to_event(content.record.position, content.record.body);
  if (!event) return;
  history::mask_event(*event);
  if (auto* change = std::get_if<history::ConfigurationChange>(&event->details)) {
    if (const auto patch = parse_masked(content.patchset)) {
      change->hunks =
          history::configuration_diff(in_stream ? current_cib() : xml::Element(), patch->root());
    }
  }
  if (auto* change = std::get_if<NodeChange>(&event->details)) {
    if (change->kind == NodeChange::Kind::kLost && change->membership != history::EventId()) {
      change->detection = detection_time_();
    }
    // A DC that goes may not have announced its last records, and then the others' own differ.
    outcome.members_changed = outcome.members_changed || change->membership != history::EventId() ||
                              change->kind == NodeChange::Kind::kJoined;
  }
  history::Record record = history::to_record(*event, content.record.from_dc);
  if (!history::store_record(database_, record)) return;
  outcome.events_added = true;
  const bool local = event->as<history::Notice>() != nullptr ||
                     event->as<history::QuorumChange>() != nullptr ||
                     record.subset == history::Subset::kNetwork;
  if (record.from_dc || local) {
    outcome.for_peers.push_back(std::move(record));
  }
}

void Ingestion::write_patches() {
  if (live_->patches.empty()) return;
  history::store_state(database_,
                       {live_->id, live_->patch_sequence, false, live_->patches.front().time,
                        history::compress(history::encode(live_->patches))});
  live_->patches = {};
}

void Ingestion::write_stream() {
  if (!live_) return;
  write_patches();
  database_.run("UPDATE streams SET sequence = ?, last = ?, live = 1 WHERE stream = ?",
                {live_->sequence, live_->last, live_->id});
}

void Ingestion::interrupt(std::optional<Time> time) {
  if (live_ && time) live_->last = std::max(live_->last, *time);
  write_stream();
  live_.reset();
  database_.run("UPDATE streams SET live = 0 WHERE live");
}

xml::Element Ingestion::current_cib() {
  if (!live_) return {};
  if (!live_->cib) {
    write_patches();
    live_->cib = history::restore_state(database_, live_->id, history::kLatest);
  }
  return live_->cib ? live_->cib->root() : xml::Element();
}

bool Ingestion::compact() {
  if (!live_) return false;
  std::int64_t cib_sequence = 0;
  std::int64_t cib_bytes = 0;
  if (history::Rows rows =
          database_.query("SELECT sequence, length(body) FROM states INDEXED BY cibs "
                          "WHERE stream = ? AND is_cib = 1 ORDER BY time DESC LIMIT 1",
                          {live_->id});
      rows.next()) {
    cib_sequence = rows.number(0);
    cib_bytes = rows.number(1);
  }
  const auto patch_bytes =
      database_.number("SELECT sum(length(body)) FROM states WHERE stream = ? AND sequence > ?",
                       {live_->id, cib_sequence});
  if (patch_bytes > std::max(kPatchesWorthACib, 2 * cib_bytes) && current_cib()) {
    history::store_state(database_, {live_->id, live_->sequence, true, live_->last,
                                     history::compress(live_->cib->compact())});
  }
  if (!std::exchange(live_->is_busy, false)) live_->cib.reset();
  return live_->cib.has_value();
}

}  // namespace systole::recorder
