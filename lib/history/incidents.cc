#include "lib/history/incidents.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <unordered_map>
#include <utility>
#include <variant>

#include "lib/history/failure_series.h"
#include "lib/history/incident_summary.h"
#include "lib/history/resource_edits.h"
#include "lib/model/records.h"

namespace systole::history {
namespace {

/// Disjoint sets of events, by their positions. The smallest position stands for a set.
class Groups {
 public:
  explicit Groups(const std::vector<Event>& events) : parents_(events.size()) {
    std::iota(parents_.begin(), parents_.end(), std::size_t{0});
    positions_.reserve(events.size());
    for (std::size_t i = 0; i < events.size(); ++i) positions_.emplace(events[i].id, i);
  }

  /// Events that name the same missing cause form a group too.
  void link(std::size_t position, EventId other) {
    if (other == EventId()) return;
    const std::size_t a = first(position);
    const std::size_t b = first(positions_.try_emplace(other, position).first->second);
    parents_[std::max(a, b)] = std::min(a, b);
  }

  std::size_t first(std::size_t position) {
    while (parents_[position] != position) {
      position = parents_[position] = parents_[parents_[position]];
    }
    return position;
  }

  std::optional<std::size_t> first(EventId id) {
    const auto found = positions_.find(id);
    return found == positions_.end() ? std::nullopt : std::optional(first(found->second));
  }

 private:
  std::vector<std::size_t> parents_;
  std::unordered_map<EventId, std::size_t> positions_;
};

/// A crash has no recorded cause, and neither has the decision to try again after a pause.
void link_series(const std::vector<Event>& events, const FailureSeries& series, Groups& groups) {
  const EventId first = events[series.failures.front()].id;
  for (const auto* positions : {&series.failures, &series.recoveries}) {
    for (const std::size_t position : *positions) {
      const bool is_timed = events[groups.first(position)].as<Decision>() != nullptr;
      if (is_timed || series.is_loop()) groups.link(position, first);
    }
  }
}

/// `move` and `restart` add a constraint, change its parts and remove it, which is one incident. A
/// query reads only an hour around its period, and an incident must not reach beyond that.
void link_temporary_changes(const std::vector<Event>& events, Groups& groups) {
  std::map<std::string, const Event*> additions;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const auto* change = events[i].as<ConfigurationChange>();
    if (change == nullptr || !is_temporary(*change)) continue;
    for (const auto& [path, lines] : change->hunks) {
      const std::size_t end = path.find('/', path.find(model::kTemporaryPrefix));
      const Event*& first = additions[change->client + path.substr(0, end)];
      if (end == std::string::npos && lines.front().starts_with('+')) first = &events[i];
      if (first != nullptr && events[i].time - first->time < std::chrono::minutes(30))
        groups.link(i, first->id);
    }
  }
}

Groups link_events(const std::vector<Event>& events) {
  Groups groups(events);
  for (std::size_t i = 0; i < events.size(); ++i) {
    groups.link(i, events[i].cause);
    if (const auto* decision = events[i].as<Decision>()) {
      for (const EventId cause : decision->other_causes) groups.link(i, cause);
    }
    const auto* change = events[i].as<NodeChange>();
    if (change != nullptr && is_problem(events[i])) groups.link(i, change->membership);
  }
  for (const FailureSeries& series : find_failure_series(events)) {
    link_series(events, series, groups);
  }
  link_temporary_changes(events, groups);
  return groups;
}

/// What an event means for its group.
struct Significance {
  IncidentKind kind = IncidentKind::kOther;
  bool matters = false;  ///< it alone makes the group an incident, as every problem does
};

struct SignificanceOf {
  using enum IncidentKind;
  bool problem;

  Significance operator()(const NodeChange& change) const {
    if (problem) return {change.quorate ? kNodeLost : kQuorumLost};
    if (change.kind == NodeChange::Kind::kFenced) return {kFencing};
    return {change.kind == NodeChange::Kind::kLeft ? kNodeLeft : kNodeJoined};
  }
  Significance operator()(const QuorumChange&) const { return {problem ? kQuorumLost : kOther}; }
  Significance operator()(const DcChange&) const { return {}; }
  Significance operator()(const Decision&) const { return {}; }
  Significance operator()(const Action& action) const {
    return {problem ? kResourceFailed : kOther,
            !action.fence_device && action.operation != "monitor" && action.operation != "notify"};
  }
  Significance operator()(const Fencing& fencing) const {
    return problem || fencing.action != "on" ? Significance{kFencing, true} : Significance{};
  }
  Significance operator()(const ConfigurationChange&) const { return {kConfiguration}; }
  Significance operator()(const Notice& notice) const {
    if (notice.kind == Notice::Kind::kShutdown) return {kNodeLeft};
    if (notice.kind == Notice::Kind::kProblem && problem) return {kResourceFailed};
    if (notice.kind == Notice::Kind::kClaimReleased) return {kOther, true};
    if (notice.kind == Notice::Kind::kInterlockRefusal ||
        notice.kind == Notice::Kind::kInterlockWarning) {
      return {kInterlock};
    }
    return {problem ? kStorage : kOther};
  }
  Significance operator()(const FenceTest&) const { return {}; }
  Significance operator()(const LinkChange&) const { return {}; }
  Significance operator()(const NearMiss&) const { return {}; }
  Significance operator()(const RollCall&) const { return {}; }
};

Significance significance(const Event& event) {
  return std::visit(SignificanceOf{is_problem(event)}, event.details);
}

/// The moments that separate the phases of an incident's outages.
class Milestones {
 public:
  explicit Milestones(const std::vector<Event>& events) {
    for (const Event& event : events) {
      if (is_problem(event)) problems_.emplace(event.id, event.time);
      if (event.as<Decision>() != nullptr) decisions_.push_back(event.time);
      const auto* fencing = event.as<Fencing>();
      if (fencing != nullptr && fencing->succeeded && fencing->action != "on") {
        fencings_.push_back(event.time);
      }
    }
  }

  Phases phases_of(const Outage& outage, Time last_event) const {
    const Time end = std::max(outage.end.value_or(last_event), outage.begin);
    const auto problem = problems_.find(outage.event);
    const bool failed = problem != problems_.end();
    // Clocks differ between nodes, so each moment is kept between its neighbours.
    const Time known = std::clamp(failed ? problem->second : outage.begin, outage.begin, end);
    const auto decision = std::ranges::lower_bound(decisions_, known);
    const Time decided = failed && decision != decisions_.end() ? std::min(*decision, end) : known;
    const auto after = std::ranges::upper_bound(fencings_, end);
    const Time fenced = after == fencings_.begin() ? decided : std::max(*(after - 1), decided);
    return {known - outage.begin, decided - known, fenced - decided,
            outage.end ? end - fenced : Milliseconds::zero()};
  }

 private:
  std::unordered_map<EventId, Time> problems_;
  std::vector<Time> decisions_;
  std::vector<Time> fencings_;
};

/// For the first event of each group, whether the group is an incident.
std::vector<bool> find_incidents(const std::vector<Event>& events, Groups& groups) {
  std::vector<bool> wanted(events.size());
  // A node that starts before it has found the others plans without quorum, and all is blocked.
  std::vector<bool> alone(events.size());
  for (std::size_t i = 0; i < events.size(); ++i) {
    const std::size_t first = groups.first(i);
    if (const auto* change = events[i].as<NodeChange>()) alone[first] = !change->quorate;
    const auto* decision = events[i].as<Decision>();
    const bool blocked = decision != nullptr && !alone[first] &&
                         std::ranges::any_of(decision->steps, &DecisionStep::blocked);
    if (blocked || is_problem(events[i]) || significance(events[i]).matters) wanted[first] = true;
  }
  return wanted;
}

void complete(Incident& incident, const Layout& layout) {
  incident.end = incident.events.back().time;
  for (const Event& event : incident.events) {
    const IncidentKind kind =
        follows_fencing(incident, event) ? IncidentKind::kFencing : significance(event).kind;
    incident.kind = std::min(incident.kind, kind);
  }
  // An attribute such as pingd has reported the failure.
  if (incident.kind == IncidentKind::kOther &&
      !std::ranges::all_of(incident.outages, &Outage::planned)) {
    incident.kind = IncidentKind::kResourceFailed;
  }
  const Milestones milestones(incident.events);
  for (Outage& outage : incident.outages)
    outage.phases = milestones.phases_of(outage, incident.end);
  incident.summary = summarize(incident, layout);
}

}  // namespace

std::vector<Incident> group_incidents(std::vector<Event> events, const std::vector<Outage>& outages,
                                      const Layout& layout) {
  Groups groups = link_events(events);
  const std::vector<bool> wanted = find_incidents(events, groups);
  std::vector<Incident> incidents;
  std::unordered_map<std::size_t, std::size_t> incident_of;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const std::size_t first = groups.first(i);
    if (!wanted[first]) continue;
    if (first == i) {
      incident_of[i] = incidents.size();
      incidents.push_back({.id = events[i].id, .time = events[i].time, .end = events[i].time});
    }
    incidents[incident_of[first]].events.push_back(std::move(events[i]));
  }
  for (const Outage& outage : outages) {
    const std::optional<std::size_t> first = groups.first(outage.event);
    if (first && wanted[*first]) incidents[incident_of[*first]].outages.push_back(outage);
  }
  for (Incident& incident : incidents) complete(incident, layout);
  return incidents;
}

bool follows_fencing(const Incident& incident, const Event& event) {
  const auto* change = event.as<NodeChange>();
  if (change == nullptr || !is_problem(event) || event.cause == EventId()) return false;
  const auto cause = std::ranges::find(incident.events, event.cause, &Event::id);
  return cause != incident.events.end() && (cause->as<Decision>() || cause->as<Fencing>());
}

const Outage* longest_outage(const Incident& incident) {
  const auto rank = [](const Outage& outage) {
    // A resource that was stopped on purpose is not worth naming.
    const Milliseconds unended = outage.planned ? Milliseconds(-1) : Milliseconds::max();
    const bool stopped = outage.planned && (!outage.end || outage.given_up);
    return std::pair(!outage.planned,
                     outage.end && !stopped ? *outage.end - outage.begin : unended);
  };
  const auto found = std::ranges::max_element(incident.outages, {}, rank);
  return found == incident.outages.end() ? nullptr : &*found;
}

}  // namespace systole::history
