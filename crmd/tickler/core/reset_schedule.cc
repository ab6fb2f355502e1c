#include "crmd/tickler/core/reset_schedule.h"

#include <algorithm>

namespace systole::tickler {
namespace {

/// The kernel does not announce a new listener. The interval grows with the time waited.
constexpr Milliseconds kShortestLookInterval{25};
constexpr Milliseconds kLongestLookInterval{200};
constexpr int kWaitPerInterval = 50;

}  // namespace

void ResetSchedule::add(const Connections& lost, Milliseconds now) {
  const Connections known = all();
  Connections added = without(lost, known);
  added.resize(std::min(added.size(), kMostConnections - known.size()));
  if (added.empty()) return;
  if (waiting_.empty()) {
    waiting_since_ = now;
    next_look_ = now + kAnnouncementTime;
  }
  waiting_ = united(waiting_, added);
}

void ResetSchedule::forget(const Connections& live) {
  waiting_ = without(waiting_, live);
  for (Batch& batch : batches_) batch.connections = without(batch.connections, live);
  std::erase_if(batches_, [](const Batch& batch) { return batch.connections.empty(); });
}

void ResetSchedule::note_listeners(const Ports& ports, Milliseconds now) {
  if (waiting_.empty() || now < next_look_) return;
  const Milliseconds waited = now - waiting_since_;
  next_look_ =
      now + std::clamp(waited / kWaitPerInterval, kShortestLookInterval, kLongestLookInterval);
  Connections ready;
  for (const Connection& each : waiting_) {
    if (waited >= kListenerPatience || ports.contains(each.port)) ready.push_back(each);
  }
  if (ready.empty()) return;
  waiting_ = without(waiting_, ready);
  batches_.push_back({std::move(ready), now});
}

bool ResetSchedule::has_due_round(Milliseconds now) const {
  return std::ranges::any_of(batches_, [&](const Batch& batch) { return batch.due <= now; });
}

Connections ResetSchedule::take_due(Milliseconds now) {
  Connections due;
  for (Batch& batch : batches_) {
    if (batch.due > now) continue;
    due = united(due, batch.connections);
    if (batch.rounds < kRoundPauses.size()) batch.due = now + kRoundPauses[batch.rounds];
    ++batch.rounds;
  }
  std::erase_if(batches_, [](const Batch& batch) { return batch.rounds > kRoundPauses.size(); });
  return due;
}

std::optional<Milliseconds> ResetSchedule::next_step() const {
  std::optional<Milliseconds> next;
  if (!waiting_.empty()) next = next_look_;
  for (const Batch& batch : batches_) next = std::min(next.value_or(batch.due), batch.due);
  return next;
}

Ports ResetSchedule::waiting_ports() const {
  Ports ports;
  for (const Connection& each : waiting_) ports.insert(each.port);
  return ports;
}

Connections ResetSchedule::all() const {
  Connections all = waiting_;
  for (const Batch& batch : batches_) all = united(all, batch.connections);
  return all;
}

}  // namespace systole::tickler
