#include "lib/history/warnings.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>

#include "lib/base/strings.h"
#include "lib/model/impairments.h"
#include "lib/text/time_text.h"

namespace systole::history {
namespace {

constexpr Milliseconds kNearMissAge = std::chrono::hours(24);
/// The failure of a node takes its links down too. That is no warning, even if it is seen first.
constexpr Milliseconds kSameFailure = std::chrono::seconds(2);
constexpr std::size_t kWarningsPerPage = 2000;
/// A node may notice an impairment this long after its first effect.
constexpr Milliseconds kImpairmentDelay = std::chrono::seconds(10);

/// The first loss of a cluster node that the cluster has not brought about itself; or null.
const Event* first_loss(const Incident& incident) {
  const auto found = std::ranges::find_if(incident.events, [&](const Event& event) {
    const auto* change = event.as<NodeChange>();
    return change != nullptr && change->kind == NodeChange::Kind::kLost &&
           change->membership != EventId() && !follows_fencing(incident, event);
  });
  return found == incident.events.end() ? nullptr : &*found;
}

Time failed_at(const Event& loss) {
  return loss.time - std::get<NodeChange>(loss.details).detection;
}

/// The links that are down, and the recent near misses.
class NetworkState {
 public:
  void add(Event event) {
    if (const auto* change = event.as<LinkChange>()) {
      // Either end may report that the link is back, since the other may have been restarted.
      const Link link{change->link, std::min(change->node, change->peer),
                      std::max(change->node, change->peer)};
      if (change->up) {
        down_.erase(link);
      } else {
        down_.try_emplace(link, std::move(event));
      }
    } else if (event.as<NearMiss>() != nullptr) {
      misses_.emplace(event.time, std::move(event));
      misses_.erase(misses_.begin(), misses_.lower_bound(misses_.rbegin()->first - kNearMissAge));
    }
  }

  std::vector<Event> warnings_of(const Event& loss) const {
    const auto& change = std::get<NodeChange>(loss.details);
    std::vector<Event> warnings;
    for (const auto& [link, event] : down_) {
      const auto& [number, first, second] = link;
      // A link to a node that was already gone says nothing about this loss.
      const std::string& other = first == change.node ? second : first;
      const bool to_survivor = std::ranges::find(change.members, other) != change.members.end();
      if ((first == change.node || second == change.node) && to_survivor &&
          event.time < failed_at(loss) - kSameFailure) {
        warnings.push_back(event);
      }
    }
    for (const auto& [time, event] : misses_) {
      if (time >= failed_at(loss) - kNearMissAge) warnings.push_back(event);
    }
    std::ranges::stable_sort(warnings, {}, &Event::time);
    return warnings;
  }

 private:
  using Link = std::tuple<std::int64_t, std::string, std::string>;

  std::map<Link, Event> down_;
  std::multimap<Time, Event> misses_;
};

base::Result<void> add_network_warnings(Source& source, std::vector<Incident>& incidents) {
  NetworkState state;
  Selection selection{.subset = Subset::kNetwork, .limit = kWarningsPerPage};
  for (Incident& incident : incidents) {
    const Event* loss = first_loss(incident);
    if (loss == nullptr) continue;
    selection.end = std::max(selection.begin, Position{failed_at(*loss)});
    while (selection.begin < selection.end) {
      auto events = source.events(selection);
      if (!events) return events.error();
      const bool more = events->size() == kWarningsPerPage;
      selection.begin = more ? position_of(events->back()).next() : selection.end;
      for (Event& event : *events) state.add(std::move(event));
    }
    incident.warnings = state.warnings_of(*loss);
  }
  return {};
}

/// The node that was lost, was fenced, or had a failed operation; empty for other events.
std::string troubled_node(const Event& event) {
  if (const auto* fencing = event.as<Fencing>())
    return fencing->action == "on" ? "" : fencing->target;
  if (!is_problem(event)) return {};
  if (const auto* change = event.as<NodeChange>()) return change->node;
  const auto* action = event.as<Action>();
  return action != nullptr ? action->node : "";
}

/// Adds the impairments that the node of the incident's first failure had shortly before it.
base::Result<void> add_impairments(Source& source, Incident& incident) {
  const auto failure = std::ranges::find_if(
      incident.events, [](const Event& event) { return !troubled_node(event).empty(); });
  if (failure == incident.events.end()) return {};
  const Time begin = failure->time - model::kImpairmentRecordInterval - kImpairmentDelay;
  const auto events = source.events({.begin = {std::max(kEarliest, begin)},
                                     .end = {failure->time + kImpairmentDelay},
                                     .subset = Subset::kNetwork,
                                     .limit = kWarningsPerPage});
  if (!events) return events.error();
  const std::string node = troubled_node(*failure);
  std::set<std::string_view> named;
  for (const Event& event : *events) {
    const auto* notice = event.as<Notice>();
    if (notice == nullptr || notice->kind != Notice::Kind::kImpairment) continue;
    if (notice->node == node && named.insert(notice->text).second)
      incident.warnings.push_back(event);
  }
  std::ranges::stable_sort(incident.warnings, {}, &Event::time);
  return {};
}

std::vector<std::string> network_warning_texts(const Incident& incident) {
  const Event* loss = incident.warnings.empty() ? nullptr : first_loss(incident);
  if (loss == nullptr) return {};
  std::map<std::int64_t, Time> links;
  std::size_t misses = 0;
  const NearMiss* longest = nullptr;
  for (const Event& event : incident.warnings) {
    if (const auto* change = event.as<LinkChange>()) links.try_emplace(change->link, event.time);
    if (const auto* miss = event.as<NearMiss>()) {
      ++misses;
      if (longest == nullptr || miss->silence > longest->silence) longest = miss;
    }
  }
  std::vector<std::string> parts;
  parts.reserve(links.size() + 1);
  for (const auto& [number, since] : links) {
    parts.push_back(base::cat("link ", number, " of ", std::get<NodeChange>(loss->details).node,
                              " had been down for ",
                              text::duration_text(failed_at(*loss) - since)));
  }
  if (longest != nullptr) {
    parts.push_back(base::cat(misses == 1 ? "a silence of " : "silences of up to ",
                              text::duration_text(longest->silence), misses == 1 ? " was" : " were",
                              " survived in the 24 h before"));
  }
  return parts;
}

}  // namespace

base::Result<void> add_warnings(Source& source, std::vector<Incident>& incidents) {
  if (auto added = add_network_warnings(source, incidents); !added) return added;
  for (Incident& incident : incidents) {
    if (auto added = add_impairments(source, incident); !added) return added;
  }
  return {};
}

std::string warnings_text(const Incident& incident) {
  std::vector<std::string> parts = network_warning_texts(incident);
  for (const Event& event : incident.warnings) {
    if (const auto* notice = event.as<Notice>()) parts.push_back(notice->text);
  }
  return base::join(parts, "; ");
}

}  // namespace systole::history
