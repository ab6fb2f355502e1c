#include "tests/simulation/history_checks.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/history/availability.h"
#include "lib/history/event_order.h"
#include "lib/history/event_text.h"
#include "lib/history/incidents.h"
#include "tests/simulation/recorders.h"

namespace systole::simulation {
namespace {

using Span = ServiceTruth::Span;
using Spans = std::vector<Span>;
using TrueState = ServiceTruth::State;

/// By how much the history may be wrong about one outage, not counting ServiceTruth::delays().
constexpr Microseconds kBound = 2s;
/// The connection to a remote node takes this long to fail.
constexpr Microseconds kLongestNotice = 12s + kBound;
constexpr Microseconds kForever = Microseconds::max();

Spans outside(Spans spans, const Spans& removed) {
  for (const Span& hole : removed) {
    Spans rest;
    for (const Span& span : spans) {
      if (span.begin < hole.begin) rest.push_back({span.begin, std::min(span.end, hole.begin)});
      if (span.end > hole.end) rest.push_back({std::max(span.begin, hole.end), span.end});
    }
    spans = std::move(rest);
  }
  return spans;
}

Microseconds length_of(const Spans& spans) {
  Microseconds sum{};
  for (const Span& span : spans) sum += span.end - span.begin;
  return sum;
}

Microseconds overlap_of(const Spans& spans, const Spans& others) {
  return length_of(spans) - length_of(outside(spans, others));
}

std::string seconds_of(Microseconds time) {
  return base::cat(time.count() / 1000000, ".", time.count() / 100000 % 10, " s");
}

std::string text_of(std::string_view label, const Spans& spans) {
  std::string text;
  for (const Span& span : spans) {
    text += base::cat(label, seconds_of(span.begin), " to ", seconds_of(span.end));
  }
  return text;
}

class HistoryChecks {
 public:
  HistoryChecks(Installation& at, const ServiceTruth& truth);
  HistoryTotals run();

 private:
  /// What the history says of one service, in true time.
  struct Claims {
    Spans planned;
    Spans unplanned;
    Spans unknown;  ///< with the gaps
    Spans absent;   ///< before its first start, and while it was deleted
  };

  bool read();
  bool may_be_dated_back(const history::Event& event, Microseconds made_at) const;
  Span true_span(history::Time begin, history::Time end) const;
  Spans unjudged_spans() const;
  Claims claims_of(const ServiceTruth::Subject& subject) const;
  void check_service(const ServiceTruth::Subject& subject,
                     const std::vector<ServiceTruth::Change>& changes);
  void check_outage(const std::string& name, const Claims& claims, Span outage, bool by_fault);
  void check_figures(const ServiceTruth::Subject& subject, const Spans& up, const Spans& down,
                     std::size_t outages);
  void check_incidents();
  void check_problem(const history::Event& event);
  void check_cause(const history::Incident& incident, const history::Outage& outage);
  bool has_lost_event(const std::string& primitive, Microseconds before) const;
  bool was_disabled(Microseconds before) const;
  void show() const;
  void show(const std::string& name, const Claims& claims,
            const std::vector<ServiceTruth::Change>& changes) const;

  /// A controller that hangs records late, which can move the earlier events by as much.
  bool is_within(Microseconds error, Microseconds bound) {
    return error <= bound ||
           world_.excuses(Exception::kLateRecords, error <= bound + truth_.hang_time());
  }

  template <typename... Parts>
  void violate(const Parts&... parts) {
    if (!world_.excuses(Exception::kUnlinkedClocks, clocks_jumped_ && is_unlinked_)) {
      world_.violate("history: ", parts...);
    }
  }

  /// For a failure that a lost event of the current service would explain.
  template <typename... Parts>
  void violate_unless_lost(Microseconds before, const Parts&... parts) {
    if (!world_.excuses(Exception::kUnrecorded, has_lost_event(primitive_, before))) {
      violate(parts...);
    } else {
      world_.show(base::cat("excused: ", parts...));
    }
  }

  Installation& at_;
  World& world_;
  const ServiceTruth& truth_;
  bool clocks_jumped_;
  history::Time now_;
  MergedHistory source_;
  history::Layout layout_{source_};
  history::OutageTracker tracker_{layout_};
  history::Coverage gaps_;
  std::vector<history::Availability> figures_;
  std::vector<history::Event> events_;  ///< in order
  /// The true time of each significant event, by its corrected time.
  std::map<history::Time, Microseconds> true_times_;
  /// Both times of the last event that happened when it was recorded.
  std::optional<std::pair<history::Time, Microseconds>> anchor_;
  bool is_unlinked_ = false;  ///< an event has no link to an earlier one, or a gap follows the last
  std::string primitive_;     ///< that is being checked
  Spans unjudged_;  ///< the delays, and the operations of that primitive that did not succeed
  HistoryTotals totals_;
};

HistoryChecks::HistoryChecks(Installation& at, const ServiceTruth& truth)
    : at_(at),
      world_(at.world),
      truth_(truth),
      clocks_jumped_(world_.counts()[Fault::kClockJump] > 0) {
  const crmd::Controller& controller = at.machines.front()->controller();
  std::map<std::string, history::Time> walls;
  for (const auto& machine : at.machines) {
    walls[machine->name()] = history::Time(machine->clock().wall());
    if (controller.coordinator() == machine->number()) now_ = walls[machine->name()];
  }
  source_ = at.recorders.merge(controller.document().xml().compact(), walls);
}

bool HistoryChecks::read() {
  auto events = source_.events({});
  const auto gaps = history::track_history(source_, now_, tracker_);
  auto report = history::run_query(source_, {.view = history::View::kAvailability}, now_);
  const auto timed = history::read_in_order(source_, now_, [&](const history::Event& event) {
    const Microseconds made_at = source_.true_times.at(event.id);
    true_times_[event.time] = made_at;
    if (!anchor_ || !may_be_dated_back(event, made_at)) anchor_.emplace(event.time, made_at);
  });
  if (!events || !gaps || !report || !timed) {
    world_.violate("history: it cannot be read");
    return false;
  }
  gaps_ = *gaps;
  figures_ = std::move(report->availability);
  events_ = std::move(*events);
  history::put_in_order(events_);
  for (const history::Event& event : events_) {
    // Several nodes begin a chain when the cluster first starts, but nothing runs before they meet.
    const bool is_late = source_.true_times.at(event.id) > 2500ms;
    is_unlinked_ = is_unlinked_ || (is_late && !source_.true_times.contains(event.previous));
  }
  if (true_times_.empty()) return false;
  is_unlinked_ =
      is_unlinked_ || (!gaps_.empty() && gaps_.back().begin >= true_times_.rbegin()->first);
  return true;
}

/// The event of a message that has waited is rightly older than its record.
bool HistoryChecks::may_be_dated_back(const history::Event& event, Microseconds made_at) const {
  const bool is_message =
      event.as<history::Action>() != nullptr || event.as<history::ConfigurationChange>() != nullptr;
  return is_message && overlap_of({{made_at - 100ms, made_at}}, truth_.delays()) > 0s;
}

/// One offset holds for the whole run. A history that follows the jumps of a clock fails here.
Span HistoryChecks::true_span(history::Time begin, history::Time end) const {
  const auto last = anchor_.value_or(std::pair(now_, world_.now()));
  const auto convert = [&](history::Time moment) -> Microseconds {
    return std::clamp<Microseconds>(last.second + (moment - last.first), 0s, world_.now());
  };
  return {convert(begin), end == history::kLatest || end >= now_ ? world_.now() : convert(end)};
}

Spans HistoryChecks::unjudged_spans() const {
  Spans spans = truth_.delays();
  for (Host* host : at_.hosts) {
    for (const auto& [primitive, begin, end] : host->services().failed_runs()) {
      if (primitive != primitive_) continue;
      spans.push_back({begin, end});
      // A remote node keeps its results until it is connected again.
      for (const Span& trouble : truth_.troubles(host->name())) {
        const bool held = host->services().is_remote() && trouble.begin < end && end < trouble.end;
        if (held) spans.push_back({end, trouble.end});
      }
    }
  }
  return spans;
}

HistoryChecks::Claims HistoryChecks::claims_of(const ServiceTruth::Subject& subject) const {
  const auto found = tracker_.services().find(subject);
  Claims claims;
  for (const history::Period& gap : gaps_) claims.unknown.push_back(true_span(gap.begin, gap.end));
  if (found == tracker_.services().end()) {
    claims.absent.push_back({0s, world_.now()});
    return claims;
  }
  const history::ServiceLog::Summary log = found->second.summary();
  const history::Time recorded = source_.periods.empty() ? now_ : source_.periods.front().begin;
  const history::Time since =
      std::max(found->second.instances().known_since().value_or(history::kLatest), recorded);
  claims.absent.push_back(true_span(history::kEarliest, since));
  for (const history::Period& period : log.deleted) {
    claims.absent.push_back(true_span(period.begin, period.end));
  }
  for (const history::Period& period : log.unknown) {
    claims.unknown.push_back(true_span(period.begin, period.end));
  }
  for (const history::Outage& outage : log.outages) {
    (outage.planned ? claims.planned : claims.unplanned)
        .push_back(true_span(outage.begin, outage.end.value_or(history::kLatest)));
  }
  return claims;
}

void HistoryChecks::check_outage(const std::string& name, const Claims& claims, Span outage,
                                 bool by_fault) {
  const Spans judged = outside(outside({outage}, unjudged_), claims.unknown);
  const Spans unplanned_missed = outside(outside(judged, claims.absent), claims.unplanned);
  const Microseconds missed = length_of(outside(unplanned_missed, claims.planned));
  const std::string what =
      base::cat(name, " was down from ", seconds_of(outage.begin), " to ", seconds_of(outage.end));
  // A result that is held up makes the whole operation seem later.
  if (!is_within(missed, kBound + overlap_of({outage}, truth_.delays())))
    violate_unless_lost(outage.end, what, ", and ", seconds_of(missed),
                        " of that count as available");
  // An administrator may disable the service later, so only the beginning must be unplanned.
  const bool only_planned = overlap_of({outage}, claims.unplanned) == 0s &&
                            overlap_of({outage}, claims.unknown) == 0s &&
                            overlap_of(judged, claims.planned) > kBound;
  if (by_fault && only_planned && !was_disabled(outage.end)) {
    violate_unless_lost(outage.end, what, " after a fault, and that counts as planned");
  }
  ++totals_.outages;
  totals_.downtime += outage.end - outage.begin;
  totals_.reported += overlap_of({outage}, claims.planned) + overlap_of({outage}, claims.unplanned);
}

/// Whether any edit has disabled a resource before that time.
bool HistoryChecks::was_disabled(Microseconds before) const {
  return std::ranges::any_of(events_, [&](const history::Event& event) {
    const auto* change = event.as<history::ConfigurationChange>();
    return change != nullptr && source_.true_times.at(event.id) < before &&
           std::ranges::any_of(change->hunks, [](const history::DiffHunk& hunk) {
             return base::join(hunk.lines, "").find("Stopped") != std::string::npos;
           });
  });
}

void HistoryChecks::check_service(const ServiceTruth::Subject& subject,
                                  const std::vector<ServiceTruth::Change>& changes) {
  const std::string name = subject.second ? subject.first + " (promoted)" : subject.first;
  const Claims claims = claims_of(subject);
  if (world_.verbose()) show(name, claims, changes);
  Spans up;
  Spans down;
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const Span span{changes[i].at, i + 1 < changes.size() ? changes[i + 1].at : world_.now()};
    if (changes[i].state == TrueState::kUp) up.push_back(span);
    if (changes[i].state != TrueState::kDown || i == 0) continue;
    down.push_back(span);
    check_outage(name, claims, span, changes[i].by_fault);
  }
  const Spans surely_up = outside(up, unjudged_);
  for (const Spans* outages : {&claims.planned, &claims.unplanned}) {
    for (const Span& outage : *outages) {
      const Microseconds invented = overlap_of(outside({outage}, claims.unknown), surely_up);
      if (is_within(invented, kBound)) continue;
      violate_unless_lost(outage.end, name, " counts as down from ", seconds_of(outage.begin),
                          " to ", seconds_of(outage.end), ", and ran for ", seconds_of(invented),
                          " of that");
    }
  }
  // Calling everything unknown would pass the other checks.
  const auto log = tracker_.services().find(subject);
  const bool settled = log != tracker_.services().end() && log->second.instances().is_up() &&
                       !log->second.summary().is_deleted();
  // The audit judges a deleted resource that still runs.
  if (changes.back().state == TrueState::kUp && !settled &&
      !layout_.lacks_resource(subject.first)) {
    violate_unless_lost(world_.now(), name,
                        " runs in the healed cluster, and the history does not know that");
  }
  totals_.uptime += length_of(up);
  totals_.unknown += overlap_of(up, claims.unknown);
  check_figures(subject, outside(surely_up, claims.unknown), outside(down, unjudged_),
                claims.planned.size() + claims.unplanned.size() + down.size());
}

/// The figures that `systole history availability` prints.
void HistoryChecks::check_figures(const ServiceTruth::Subject& subject, const Spans& up,
                                  const Spans& down, std::size_t outages) {
  const auto entry = std::ranges::find_if(figures_, [&](const history::Availability& each) {
    return each.resource == subject.first && each.promoted_role == subject.second;
  });
  // A clock that has jumped changes the length of the period.
  if (entry == figures_.end() || clocks_jumped_) return;
  const Microseconds slack = kBound * static_cast<std::int64_t>(outages);
  const Microseconds downtime = entry->planned + entry->unplanned;
  if (entry->observed - downtime > world_.now() - length_of(down) + slack) {
    violate_unless_lost(world_.now(), "the availability of ", subject.first,
                        " includes time in which it was down");
  }
  if (downtime > world_.now() - length_of(up) + slack) {
    violate_unless_lost(world_.now(), "the downtime of ", subject.first,
                        " includes time in which it ran");
  }
}

void HistoryChecks::check_problem(const history::Event& event) {
  const Microseconds at = source_.true_times.at(event.id);
  const auto* change = event.as<history::NodeChange>();
  if (change == nullptr) return;
  const auto explains = [&](const Span& trouble) {
    const Span since{std::min(trouble.end, at), at};
    return trouble.begin <= at && length_of(outside({since}, truth_.delays())) <= kLongestNotice;
  };
  if (std::ranges::none_of(truth_.troubles(change->node), explains)) {
    violate("'", describe(event), "' at ", seconds_of(at), " names a node that was well");
  }
}

/// A stop that counts as unplanned must be told together with the fault that led to it.
void HistoryChecks::check_cause(const history::Incident& incident, const history::Outage& outage) {
  const auto first = std::ranges::find(incident.events, outage.event, &history::Event::id);
  const auto* action = first == incident.events.end() ? nullptr : first->as<history::Action>();
  if (outage.planned || action == nullptr || action->failed) return;
  if (action->operation != "stop" && action->operation != "demote") return;
  const Microseconds at = source_.true_times.at(outage.event);
  const auto is_fault = [&](const history::Event& event) {
    const auto* change = event.as<history::NodeChange>();
    const bool fenced = event.as<history::Fencing>() != nullptr ||
                        (change != nullptr && change->kind == history::NodeChange::Kind::kFenced);
    return source_.true_times.at(event.id) <= at &&
           (is_problem(event) || fenced || event.as<history::Notice>() != nullptr);
  };
  const auto lost_before = [&](const auto& lost) { return lost.first <= at; };
  if (std::ranges::none_of(incident.events, is_fault) &&
      !world_.excuses(Exception::kUnrecorded, std::ranges::any_of(source_.lost, lost_before))) {
    violate("the outage of ", outage.resource, " at ", seconds_of(at),
            " is unplanned, and its incident names no fault before it");
  }
}

/// Whether no record has survived of an event that concerns the service.
bool HistoryChecks::has_lost_event(const std::string& primitive, Microseconds before) const {
  return std::ranges::any_of(source_.lost, [&](const auto& lost) {
    const auto* action = std::get_if<history::Action>(&lost.second.details);
    if (const auto* decision = std::get_if<history::Decision>(&lost.second.details)) {
      return lost.first <= before &&
             std::ranges::any_of(decision->steps, [&](const history::DecisionStep& step) {
               return history::without_instance(step.subject) == primitive;
             });
    }
    return lost.first <= before && to_record(lost.second, false).subset != history::Subset::kAll &&
           (action != nullptr ? action->resource == primitive
                              : std::holds_alternative<history::NodeChange>(lost.second.details));
  });
}

void HistoryChecks::check_incidents() {
  for (const history::Incident& incident :
       history::group_incidents(events_, tracker_.outages(), layout_)) {
    ++totals_.incidents;
    world_.show(base::cat("incident at ", seconds_of(source_.true_times.at(incident.id)), ": ",
                          incident.summary));
    Microseconds latest{};
    for (const history::Event& event : incident.events) {
      const Microseconds at = source_.true_times.at(event.id);
      const Spans late = outside({{at, std::max(at, latest)}}, truth_.delays());
      // Two partitions may record one event, and the links of one lead to the record of the other.
      const auto is_lost_partition = [&](const auto& lost) {
        return lost.first <= at && std::holds_alternative<history::RollCall>(lost.second.details);
      };
      if (length_of(late) > kBound &&
          !world_.excuses(Exception::kUnrecorded,
                          std::ranges::any_of(source_.lost, is_lost_partition))) {
        violate("'", describe(event), "' at ", seconds_of(at), " is told after later events");
      }
      latest = std::max(latest, at);
      if (is_problem(event)) check_problem(event);
    }
    for (const history::Outage& outage : incident.outages) check_cause(incident, outage);
  }
}

/// What the outages are derived from, and `describe` leaves out.
std::string details_of(const history::Event& event) {
  std::string text;
  if (const auto* decision = event.as<history::Decision>()) {
    if (decision->recovery) text += " [recovery]";
    for (const history::DecisionStep& step : decision->steps) {
      text += base::cat(" [", step.blocked ? "blocked " : "", step.verb, " ", step.subject, " ",
                        step.from, ">", step.to, "]");
    }
  } else if (const auto* call = event.as<history::RollCall>()) {
    for (const auto& [node, resource, promoted] : call->instances) {
      text += base::cat(" ", resource, promoted ? "*@" : "@", node);
    }
  }
  return text;
}

void HistoryChecks::show() const {
  for (const history::Event& event : events_) {
    const auto* change = event.as<history::NodeChange>();
    std::string more = source_.true_times.contains(event.previous) ? "" : " [first]";
    if (const auto link = source_.true_times.find(event.previous); more.empty()) {
      const Microseconds at = source_.true_times.at(event.id);
      if (std::chrono::abs(at - link->second - event.elapsed) > 1s) {
        more = base::cat(" [", seconds_of(event.elapsed), " after ", seconds_of(link->second), "]");
      }
    }
    if (const auto cause = source_.true_times.find(event.cause); cause != source_.true_times.end())
      more += base::cat(" [cause at ", seconds_of(cause->second), "]");
    if (change != nullptr) {
      more += base::cat(
          change->quorate ? " [quorate: " : " [no quorum: ", base::join(change->members, " "), "]");
      for (const history::HostedResource& hosted : change->resources) more += " " + hosted.id;
    }
    world_.show(base::cat("event at ", seconds_of(source_.true_times.at(event.id)), ": ",
                          describe(event), more, details_of(event)));
  }
  for (const auto& [at, event] : source_.lost) {
    world_.show(base::cat("lost event at ", seconds_of(at), ": ", describe(event)));
  }
  world_.show("delays:" + text_of(" from ", outside(truth_.delays(), {{world_.now(), kForever}})));
}

void HistoryChecks::show(const std::string& name, const Claims& claims,
                         const std::vector<ServiceTruth::Change>& changes) const {
  constexpr std::array kStateNames = {" up ", " down ", " hidden "};
  std::string truth = "truth of " + name + ":";
  for (const ServiceTruth::Change& change : changes) {
    truth += kStateNames.at(static_cast<std::size_t>(change.state)) + seconds_of(change.at);
  }
  world_.show(truth);
  world_.show(base::cat("history of ", name, ":", text_of(" absent ", claims.absent),
                        text_of(" planned ", claims.planned),
                        text_of(" unplanned ", claims.unplanned),
                        text_of(" unknown ", claims.unknown)));
}

HistoryTotals HistoryChecks::run() {
  if (!read()) return totals_;
  if (world_.verbose()) show();
  check_incidents();
  for (const auto& [subject, changes] : truth_.changes()) {
    // To the history, the two ids of a renamed resource are two services.
    if (at_.blueprint.owner_of(subject.first)->renamed != subject.first) {
      primitive_ = subject.first;
      unjudged_ = unjudged_spans();
      check_service(subject, changes);
    }
  }
  return totals_;
}

}  // namespace

HistoryTotals check_history(Installation& at, const ServiceTruth& truth) {
  return HistoryChecks(at, truth).run();
}

}  // namespace systole::simulation
