#include "crmd/recorder/catch_up.h"

#include <algorithm>
#include <unordered_set>
#include <utility>

#include "lib/history/compression.h"
#include "lib/history/periods.h"

namespace systole::recorder {
namespace {

using history::Position;
using history::Record;
using history::Time;

constexpr std::size_t kFingerprintsMax = 4096;
constexpr std::size_t kAnswerBytes = std::size_t{64} << 10U;
/// Shorter holes come from the time that a message takes, or from clocks that differ.
constexpr history::Milliseconds kShortestHole = std::chrono::seconds(1);

}  // namespace

std::string CatchUp::pack(peer::Id to, std::uint64_t request, const peer::Message& message) const {
  return history::encode(peer::Envelope{.from = self_,
                                        .to = to,
                                        .request = request,
                                        .message = history::compress(history::encode(message))});
}

std::string CatchUp::inventory(bool wants_answer, Time now) {
  peer::Inventory inventory{.wants_answer = wants_answer,
                            .streams = history::read_streams(database_, now),
                            .holdings = history::read_holdings(database_, now)};
  // A stream's events before the floor were deleted, so this node cannot vouch for that time.
  const Time floor = history::read_floors(database_).events;
  for (history::Stream& stream : inventory.streams) {
    stream.period.begin =
        std::clamp(floor, stream.period.begin, std::max(stream.period.begin, stream.period.end));
  }
  for (const auto& [hour, digest] : history::hour_digests(database_)) {
    inventory.hours.push_back({hour, digest});
  }
  return pack(0, 0, inventory);
}

std::string CatchUp::announcement(std::vector<Record> records) const {
  return pack(0, 0, peer::Events{std::move(records)});
}

CatchUp::Outcome CatchUp::receive(std::string_view bytes, Time now) {
  const auto envelope = history::decode<peer::Envelope>(bytes);
  if (!envelope || envelope->version != peer::kVersion || envelope->from == self_ ||
      (envelope->to != 0 && envelope->to != self_)) {
    return {};
  }
  const auto unpacked = history::decompress(envelope->message);
  if (!unpacked) return {};
  const auto message = history::decode<peer::Message>(*unpacked);
  if (!message) return {};
  Outcome outcome;
  const bool awaited = waiting_ == envelope->from && envelope->request == request_;
  if (const auto* inventory = std::get_if<peer::Inventory>(&*message)) {
    take_inventory(envelope->from, *inventory, now);
    outcome.inventory_wanted = inventory->wants_answer;
  } else if (const auto* events_wanted = std::get_if<peer::WantEvents>(&*message)) {
    outcome.answer = pack(envelope->from, envelope->request, events_for(*events_wanted));
  } else if (const auto* states_wanted = std::get_if<peer::WantStates>(&*message)) {
    outcome.answer = pack(envelope->from, envelope->request, states_for(*states_wanted));
  } else if (const auto* events = std::get_if<peer::Events>(&*message)) {
    const Time oldest = history::oldest_kept(database_, limits_, now);
    for (const Record& record : events->records) {
      if (record.position.time >= oldest && history::store_record(database_, record)) {
        outcome.events_added = true;
      }
    }
    if (awaited) peers_[*std::exchange(waiting_, std::nullopt)].resume = events->reached;
  } else if (awaited) {
    take_states(peers_[*std::exchange(waiting_, std::nullopt)], std::get<peer::States>(*message));
  }
  return outcome;
}

void CatchUp::take_inventory(peer::Id from, const peer::Inventory& inventory, Time now) {
  const Time oldest = history::oldest_kept(database_, limits_, now);
  for (const history::Stream& stream : inventory.streams) {
    if (stream.period.end >= oldest) history::merge_stream(database_, stream);
  }
  // An answer that is on its way belongs to the old work, and the new work asks again.
  if (waiting_ == from) waiting_.reset();
  Work& work = peers_[from] = {.holdings = inventory.holdings};
  for (const peer::HourDigest& entry : inventory.hours)
    work.hours.emplace(entry.hour, entry.digest);
}

std::optional<std::string> CatchUp::next_request(Time now) {
  // Events come before states, because every view but --at needs only them.
  for (const auto want : {&CatchUp::want_events, &CatchUp::want_states}) {
    for (auto& [id, work] : peers_) {
      if (const std::optional<peer::Message> message = (this->*want)(work, now)) {
        waiting_ = id;
        return pack(id, ++request_, *message);
      }
    }
  }
  peers_.clear();
  return std::nullopt;
}

void CatchUp::give_up() {
  if (waiting_) peers_.erase(*std::exchange(waiting_, std::nullopt));
}

std::optional<peer::Message> CatchUp::want_events(Work& work, Time now) {
  const Position oldest{history::oldest_kept(database_, limits_, now)};
  for (; !work.hours.empty(); work.hours.erase(std::prev(work.hours.end())), work.resume.reset()) {
    const auto [hour, digest] = *work.hours.rbegin();
    const Position begin{history::start_of(hour)};
    peer::WantEvents want{std::max({begin, oldest, work.resume.value_or(begin)}),
                          {begin.time + std::chrono::hours(1)}};
    if (want.begin >= want.end || history::hour_digest(database_, hour) == digest) continue;
    history::scan_records(database_, {want.begin, want.end}, [&](const Record& record) {
      if (want.fingerprints.size() == kFingerprintsMax) {
        want.end = record.position;
        return false;
      }
      want.fingerprints.push_back(history::fingerprint(record));
      return true;
    });
    return want;
  }
  return std::nullopt;
}

peer::Events CatchUp::events_for(const peer::WantEvents& want) {
  const std::unordered_set<std::uint64_t> known(want.fingerprints.begin(), want.fingerprints.end());
  peer::Events events{.reached = want.end};
  std::size_t bytes = 0;
  history::scan_records(database_, {want.begin, want.end}, [&](const Record& record) {
    if (known.contains(history::fingerprint(record))) return true;
    if (bytes > kAnswerBytes) {
      events.reached = record.position;
      return false;
    }
    bytes += record.body.size();
    events.records.push_back(record);
    return true;
  });
  return events;
}

std::optional<peer::Message> CatchUp::want_states(Work& work, Time now) {
  if (work.states) return *work.states;
  if (work.holdings.empty()) return std::nullopt;
  std::vector<history::Period> periods;
  for (const history::Holding& own : history::read_holdings(database_, now)) {
    periods.push_back(own.period);
  }
  const history::Coverage held = history::merged(std::move(periods));
  const Time oldest = std::max(history::oldest_kept(database_, limits_, now),
                               history::read_floors(database_).states);
  for (; !work.holdings.empty(); work.holdings.pop_back()) {
    const history::Holding& offer = work.holdings.back();
    const auto holes = history::uncovered({std::max(offer.period.begin, oldest), offer.period.end},
                                          held, kShortestHole);
    if (holes.empty()) continue;
    work.states = peer::WantStates{{offer.stream, holes.back()}};
    return *work.states;
  }
  return std::nullopt;
}

peer::States CatchUp::states_for(const peer::WantStates& want) {
  peer::States states;
  std::size_t bytes = 0;
  history::scan_states(database_, want.wanted, want.after, [&](const history::StateRow& row) {
    // A CIB and the patches before it share a sequence number, so no page may end between them.
    states.more = bytes > kAnswerBytes && row.sequence != states.rows.back().sequence;
    if (states.more) return false;
    bytes += row.body.size();
    states.rows.push_back(row);
    return true;
  });
  return states;
}

void CatchUp::take_states(Work& work, const peer::States& states) {
  if (!work.states) return;
  for (const history::StateRow& row : states.rows) history::store_state(database_, row);
  if (!states.rows.empty()) work.states->after = states.rows.back().sequence;
  if (states.more && !states.rows.empty()) return;
  if (work.states->after != 0) {
    history::add_copy(database_, work.states->wanted);
  } else {
    // The peer has deleted them since its inventory.
    work.holdings.pop_back();
  }
  work.states.reset();
}

}  // namespace systole::recorder
