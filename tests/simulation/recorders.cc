#include "tests/simulation/recorders.h"

#include <algorithm>
#include <utility>

#include "lib/history/periods.h"

namespace systole::simulation {
namespace {

// As in the controller's feed and in the recorder.
constexpr Microseconds kBatchTime = 50ms;
constexpr Microseconds kUnsyncedTime = 5s;
constexpr history::Milliseconds kClockSetBack = 1s;

}  // namespace

base::Result<std::vector<history::Event>> MergedHistory::events(
    const history::Selection& selection) {
  std::vector<history::Event> found;
  for (const auto& [position, record] : records) {
    const bool wanted = selection.subset == history::Subset::kConfiguration
                            ? record.subset == selection.subset
                            : record.subset >= selection.subset;
    if (!wanted || position < selection.begin || position >= selection.end) continue;
    auto event = history::to_event(position, record.body);
    if (!event) return event.error();
    found.push_back(std::move(*event));
  }
  const auto surplus =
      static_cast<std::ptrdiff_t>(found.size() - std::min(found.size(), selection.limit));
  if (selection.newest) {
    found.erase(found.begin(), found.begin() + surplus);
  } else {
    found.erase(found.end() - surplus, found.end());
  }
  return found;
}

base::Result<std::string> MergedHistory::state_at(history::Time time) {
  const auto found = states.find(time);
  if (found == states.end()) return {base::Errc::kNotFound, "that state was not kept"};
  return found->second;
}

Recorders::Recorders(const World& world, std::uint64_t seed, std::uint32_t nodes)
    : world_(world), random_(Random(seed ^ 0x5245434f52444552U).next()) {
  if (random_.chance(15) && nodes > 1) {
    without_recorder_ = base::cat("node", random_.between(1, nodes));
  }
  if (!random_.chance(10)) return;
  hang_begin_ = random_.between(4s, 30s);
  hang_end_ = hang_begin_ + random_.between(2s, 20s);
}

bool Recorders::takes_items(const std::string& node) const {
  return node != without_recorder_ && (world_.now() < hang_begin_ || world_.now() >= hang_end_);
}

void Recorders::add(const std::string& node, history::Record record,
                    const std::vector<std::string>& peers, bool urgent) {
  const Microseconds now = world_.now();
  if (!takes_items(node)) return add_lost(node, std::move(record));
  if (!wants_state(node, record.position.time)) {
    auto& items = streams_[live_.at(node)].items;
    items.emplace_back(now, std::max(items.back().second, record.position.time));
  }
  std::set<std::string> holders{node};
  if (record.from_dc) holders.insert(peers.begin(), peers.end());
  holders.erase(without_recorder_);
  entries_.push_back({std::move(record), node, now, now + kBatchTime, std::move(holders)});
  for (auto entry = entries_.rbegin(); urgent && entry != entries_.rend(); ++entry) {
    if (entry->made_at + kBatchTime < now) break;
    if (entry->node == node) entry->stored_at = std::min(entry->stored_at, now + 1ms);
  }
}

void Recorders::add_lost(const std::string& node, history::Record record) {
  entries_.push_back({std::move(record), node, world_.now(), world_.now(), {}});
}

bool Recorders::wants_state(const std::string& node, history::Time wall) const {
  if (!takes_items(node)) return false;
  const auto live = live_.find(node);
  if (live == live_.end()) return true;
  const auto& [stored_at, last] = streams_[live->second].items.back();
  return wall < last - kClockSetBack || (stored_at < hang_begin_ && world_.now() >= hang_end_);
}

void Recorders::note_state(const std::string& node, history::Time wall, std::string cib) {
  if (!takes_items(node)) return;
  if (wants_state(node, wall)) {
    live_[node] = streams_.size();
    streams_.push_back({node, std::move(cib), {{world_.now(), wall}}});
    return;
  }
  auto& items = streams_[live_.at(node)].items;
  items.emplace_back(world_.now(), std::max(items.back().second, wall));
}

void Recorders::controller_ended(const std::string& node, history::Time wall, bool orderly) {
  if (live_.contains(node) && !wants_state(node, wall)) note_state(node, wall, {});
  live_.erase(node);
  if (orderly) return;
  for (Entry& entry : entries_) {
    if (entry.node == node && entry.stored_at > world_.now()) entry.holders.clear();
  }
}

void Recorders::power_lost(const std::string& node) {
  const Microseconds synced = world_.now() - random_.between(0s, kUnsyncedTime);
  for (Entry& entry : entries_) {
    if (entry.stored_at > synced) entry.holders.erase(node);
  }
  for (Stream& stream : streams_) {
    if (stream.node != node) continue;
    std::erase_if(stream.items, [&](const auto& item) { return item.first + kBatchTime > synced; });
  }
}

MergedHistory Recorders::merge(const std::string& cib,
                               const std::map<std::string, history::Time>& walls) const {
  std::unordered_map<history::EventId, const Entry*> best;
  for (const Entry& entry : entries_) {
    if (entry.holders.empty()) continue;
    const Entry*& kept = best[entry.record.position.id];
    if (kept == nullptr || history::replaces(entry.record, kept->record)) kept = &entry;
  }
  MergedHistory merged;
  for (const auto& [id, entry] : best) {
    merged.records.emplace(entry->record.position, entry->record);
    merged.true_times.emplace(id, entry->made_at);
  }
  for (const Entry& entry : entries_) {
    const history::Record& record = entry.record;
    if (best.emplace(record.position.id, &entry).second) {
      merged.lost.emplace_back(entry.made_at, to_event(record.position, record.body).value());
    }
  }
  std::vector<history::Period> periods;
  for (const Stream& stream : streams_) {
    if (stream.items.empty()) continue;
    history::Period period{stream.items.front().second, stream.items.back().second};
    merged.states.emplace(period.begin, stream.first_state);
    const auto live = live_.find(stream.node);
    if (live != live_.end() && &streams_[live->second] == &stream && walls.contains(stream.node) &&
        !wants_state(stream.node, walls.at(stream.node))) {
      period.end = std::max(period.end, walls.at(stream.node));
    }
    periods.push_back(period);
  }
  merged.periods = history::merged(std::move(periods));
  if (!merged.periods.empty()) merged.states[merged.periods.back().end] = cib;
  return merged;
}

}  // namespace systole::simulation
