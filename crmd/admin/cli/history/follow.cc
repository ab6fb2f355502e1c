#include "crmd/admin/cli/history/follow.h"

#include <algorithm>
#include <map>
#include <string>

#include "lib/daemon/event_loop.h"
#include "lib/history/subscription.h"

namespace systole::crmd::history_command {
namespace {

/// An incident goes on for a while, and events of other nodes arrive late.
constexpr std::chrono::hours kLookBack{1};
/// Most incidents are over within this time, and are then printed once.
constexpr std::chrono::milliseconds kIncidentPause{1000};
constexpr std::chrono::milliseconds kEventPause{100};

/// The entries that were printed.
class Printed {
 public:
  /// Removes from `report` what was printed before, and remembers the rest.
  void keep_new(history::Report& report) {
    std::erase_if(report.incidents, [&](const history::Incident& incident) {
      return !note(incident.id, incident.end, incident.summary);
    });
    std::erase_if(report.events,
                  [&](const history::Event& event) { return !note(event.id, event.time, {}); });
  }

  void forget_before(history::Time time) {
    std::erase_if(entries_, [&](const auto& entry) { return entry.second.time < time; });
  }

 private:
  struct Entry {
    history::Time time;
    std::string summary;
  };

  bool note(history::EventId id, history::Time time, const std::string& summary) {
    const auto [entry, added] = entries_.try_emplace(id, Entry{time, summary});
    entry->second.time = time;
    return added || std::exchange(entry->second.summary, summary) != summary;
  }

  std::map<history::EventId, Entry> entries_;
};

}  // namespace

base::Result<history::Report> read_report(const facts::Source& source,
                                          const history::Query& query) {
  const auto opened = source.open_history();
  return opened ? history::run_query(**opened, query) : opened.error();
}

base::Result<void> follow(const facts::Source& source, history::Query query,
                          const std::function<bool(const history::Report&)>& print) {
  auto first = read_report(source, query);
  if (!first) return first.error();
  Printed printed;
  printed.keep_new(*first);
  if (!print(*first)) return {};
  // What the limit has left out stays left out.
  const history::Time start =
      first->next ? first->next->time : query.since.value_or(history::kEarliest);
  query.limit = 0;
  daemon::EventLoop loop;
  const auto print_news = [&] {
    query.since = std::max(start, history::current_time() - kLookBack);
    auto report = read_report(source, query);
    if (!report) return;
    printed.forget_before(*query.since - kLookBack);
    printed.keep_new(*report);
    report->gaps.clear();
    if ((!report->incidents.empty() || !report->events.empty()) && !print(*report)) loop.stop();
  };
  daemon::Timer pause;
  const history::Subscription subscription(loop, [&] {
    if (pause.pending()) return;
    pause = loop.call_after(query.view == history::View::kIncidents ? kIncidentPause : kEventPause,
                            print_news);
  });
  loop.run();
  return {};
}

}  // namespace systole::crmd::history_command
