#include "lib/history/event_order.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <map>
#include <numeric>
#include <span>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>

namespace systole::history {
namespace {

/// Before a pause of this length, the stored times are trusted again. Otherwise one correction of a
/// clock would move the whole past away from the times in the logs.
constexpr Milliseconds kLongPause = std::chrono::minutes(10);
/// Controllers get a message at slightly different moments. A time that is off by less is kept.
constexpr Milliseconds kJitter{50};
constexpr std::size_t kNoPlace = std::numeric_limits<std::size_t>::max();
constexpr std::size_t kEventsPerPage = 10'000;

/// Finds the order from a few numbers for each event.
class Arrangement {
 public:
  void add(const Event& event) {
    places_.emplace(event.id, items_.size());
    Item item{event.id, event.time, {event.previous, event.cause}};
    item.elapsed = std::max(event.elapsed, Milliseconds());
    const auto* action = event.as<Action>();
    item.has_previous = event.previous != EventId();
    item.is_fencing = event.as<Fencing>() != nullptr;
    item.is_failure = action != nullptr && action->failed;
    if (action != nullptr && event.previous == EventId() && event.cause != EventId()) {
      item.duration = std::max(action->duration, Milliseconds());
      item.after[kStop] = note_unchained(event, *action);
    }
    items_.push_back(item);
  }

  /// Returns the places of the events, in their order.
  std::vector<std::size_t> arrange(Time now) {
    // The record that is kept of a cause may be a later one, which must not break a chain.
    follow_chains(causal_order(1));
    anchor_chains(now);
    const std::vector<std::size_t> causal = causal_order(kLinks);
    for (const std::size_t place : causal) keep_after_causes(items_[place]);
    std::vector<std::size_t> order = causal;
    std::ranges::sort(order, {}, [&](std::size_t place) {
      const Item& item = items_[place];
      return std::tuple(item.time, item.depth, !item.is_failure, item.id);
    });
    return order;
  }

  Time time_at(std::size_t place) const { return items_[place].time; }
  std::size_t place_of(EventId id) const {
    const auto found = places_.find(id);
    return found == places_.end() || id == EventId() ? kNoPlace : found->second;
  }

 private:
  enum Link : std::uint8_t { kPrevious, kCause, kStop, kLinks };
  struct Item {
    EventId id;
    Time time;
    std::array<EventId, kLinks> after;  ///< the events that came before it, indexed by Link
    bool is_chained = false;            ///< its time follows from that of Event::previous
    bool has_previous = false;  ///< its controller has linked it, even if that event is lost
    bool is_fencing = false;
    /// Results that have waited for a round are not linked to each other. Of those, a failure goes
    /// first: if it was really the last one, a recovery follows and tells the state.
    bool is_failure = false;
    Milliseconds elapsed{};
    Milliseconds duration{};  ///< of an action without Event::previous
    std::size_t chain = 0;    ///< the place of the first event that Event::previous leads to
    Milliseconds offset{};    ///< since that event
    std::size_t depth = 0;    ///< greater than that of each event in `after`
  };

  /// A decision stops a resource before it starts it again. For a stop this returns nothing; for a
  /// start it returns a key that stands for that stop, which may be stored later.
  EventId note_unchained(const Event& event, const Action& action) {
    const std::string& operation = action.operation;
    const bool role = operation == "promote" || operation == "demote";
    const EventId key =
        event_id(std::to_string(event.cause.value()) + (role ? "+" : " ") + action.resource);
    if (operation == "stop" || operation == "demote") places_[key] = items_.size();
    return operation == "start" || operation == "promote" ? key : EventId();
  }

  /// Each event follows those in the first `links` of its `after`. A link that closes a cycle is
  /// removed.
  std::vector<std::size_t> causal_order(std::size_t links) {
    enum class Mark : std::uint8_t { kNew, kOpen, kDone };
    std::vector<Mark> marks(items_.size(), Mark::kNew);
    std::vector<std::size_t> order;
    std::vector<std::size_t> stack;
    const auto first_new_link = [&](Item& item) {
      for (EventId& link : std::span(item.after).first(links)) {
        const std::size_t earlier = place_of(link);
        if (earlier == kNoPlace || marks[earlier] == Mark::kOpen) link = {};
        if (link != EventId() && marks[earlier] == Mark::kNew) return earlier;
      }
      return kNoPlace;
    };
    for (std::size_t start = 0; start < items_.size(); ++start) {
      if (marks[start] == Mark::kNew) stack.push_back(start);
      while (!stack.empty()) {
        const std::size_t place = stack.back();
        marks[place] = Mark::kOpen;
        if (const std::size_t earlier = first_new_link(items_[place]); earlier != kNoPlace) {
          stack.push_back(earlier);
          continue;
        }
        marks[place] = Mark::kDone;
        order.push_back(place);
        stack.pop_back();
      }
    }
    return order;
  }

  void follow_chains(const std::vector<std::size_t>& causal) {
    for (const std::size_t place : causal) {
      Item& item = items_[place];
      const std::size_t previous = place_of(item.after[kPrevious]);
      item.chain = previous == kNoPlace ? place : items_[previous].chain;
      if (previous == kNoPlace) continue;
      item.is_chained = true;
      item.offset = std::min(items_[previous].offset + item.elapsed, kLatest - kEarliest);
    }
  }

  /// Gives each chain its times, from its last event backwards.
  void anchor_chains(Time now) {
    std::vector<std::size_t> order(items_.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    std::ranges::sort(order, std::greater(), [&](std::size_t place) {
      return std::tuple(items_[place].chain, items_[place].offset, items_[place].time);
    });
    const Item* later = nullptr;
    for (const std::size_t place : order) {
      Item& item = items_[place];
      if (later == nullptr || later->chain != item.chain) {
        item.time = std::min(item.time, now);
      } else if (const Milliseconds pause = later->offset - item.offset; pause >= kLongPause) {
        item.time = std::min(item.time, later->time - kLongPause);
      } else {
        const Time exact = later->time - pause;
        const bool close = std::chrono::abs(item.time - exact) <= kJitter;
        item.time = close ? std::min(item.time, later->time) : exact;
      }
      item.time = std::max(item.time, kEarliest);
      later = &item;
    }
  }

  void keep_after_causes(Item& item) const {
    for (const EventId link : item.after) {
      if (link == EventId()) continue;
      const Item& earlier = items_[place_of(link)];
      // Two partitions record one fencing at different times, and only one record is kept.
      const bool is_placed = (item.is_chained || (item.has_previous && earlier.is_fencing)) &&
                             link != item.after[kPrevious];
      if (is_placed && item.time < earlier.time) continue;
      if (item.time < earlier.time) item.time = std::min(earlier.time + item.duration, kLatest);
      item.depth = std::max(item.depth, earlier.depth + 1);
    }
  }

  std::vector<Item> items_;
  std::unordered_map<EventId, std::size_t> places_;
};

base::Result<void> read_significant(Source& source, const std::function<void(Event&)>& take) {
  Selection selection{.subset = Subset::kSignificant, .limit = kEventsPerPage};
  for (bool more = true; more;) {
    auto events = source.events(selection);
    if (!events) return events.error();
    more = events->size() == kEventsPerPage;
    if (more) selection.begin = position_of(events->back()).next();
    for (Event& event : *events) take(event);
  }
  return {};
}

}  // namespace

void put_in_order(std::vector<Event>& events) {
  Arrangement arrangement;
  for (const Event& event : events) arrangement.add(event);
  std::vector<Event> ordered;
  ordered.reserve(events.size());
  for (const std::size_t place : arrangement.arrange(kLatest)) {
    ordered.push_back(std::move(events[place]));
    ordered.back().time = arrangement.time_at(place);
  }
  events = std::move(ordered);
}

base::Result<void> read_in_order(Source& source, Time now,
                                 const std::function<void(const Event&)>& take) {
  Arrangement arrangement;
  auto listed = read_significant(source, [&](const Event& event) { arrangement.add(event); });
  if (!listed) return listed;
  const std::vector<std::size_t> order = arrangement.arrange(now);
  std::vector<std::size_t> ranks(order.size());
  for (std::size_t rank = 0; rank < order.size(); ++rank) ranks[order[rank]] = rank;
  // The stored order is almost right, so few events have to wait for their turn.
  std::map<std::size_t, Event> early;
  std::size_t next = 0;
  auto read = read_significant(source, [&](Event& event) {
    const std::size_t place = arrangement.place_of(event.id);
    if (place == kNoPlace || ranks[place] < next) return;
    event.time = arrangement.time_at(place);
    early.emplace(ranks[place], std::move(event));
    for (; !early.empty() && early.begin()->first == next; ++next) {
      take(early.extract(early.begin()).mapped());
    }
  });
  // These wait for an event that was deleted between the two readings.
  for (const auto& [rank, event] : early) take(event);
  return read;
}

}  // namespace systole::history
