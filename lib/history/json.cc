#include "lib/history/json.h"

#include <array>
#include <nlohmann/json.hpp>

#include "lib/history/event_text.h"
#include "lib/history/time_text.h"

namespace systole::history {
namespace {

using Json = nlohmann::ordered_json;

constexpr int kSchemaVersion = 1;

/// A later release may have added enumerators.
template <typename Enum, std::size_t N>
std::string_view name_of(Enum value, const std::array<std::string_view, N>& names) {
  const auto index = static_cast<std::size_t>(value);
  return index < N ? names[index] : "unknown";
}

Json seconds(Milliseconds length) {
  return static_cast<double>(length.count()) / 1000;
}

Json text_or_null(const std::string& text) {
  return text.empty() ? Json() : Json(text);
}

Json time_or_null(std::optional<Time> time) {
  return time ? Json(utc_text(*time)) : Json();
}

/// Without the reservation, an ordered object copies its members each time that it grows.
Json object(std::size_t members) {
  Json out = Json::object();
  out.get_ref<Json::object_t&>().reserve(members);
  return out;
}

template <typename T, typename Convert>
Json list(const std::vector<T>& items, Convert convert) {
  Json out = Json::array();
  for (const T& item : items) out.push_back(convert(item));
  return out;
}

Json step_json(const DecisionStep& step) {
  Json out = object(6);
  out["verb"] = step.verb;
  out["subject"] = step.subject;
  out["from"] = text_or_null(step.from);
  out["to"] = text_or_null(step.to);
  out["reason"] = text_or_null(step.reason);
  out["blocked"] = step.blocked;
  return out;
}

struct DetailWriter {
  Json& out;

  void operator()(const NodeChange& change) const {
    constexpr std::array<std::string_view, 5> kNames = {"joined", "left", "lost", "controller_lost",
                                                        "fenced"};
    out["node"] = change.node;
    out["change"] = name_of(change.kind, kNames);
    out["quorate"] = change.quorate;
    out["resources"] = list(change.resources, [](const HostedResource& each) { return each.id; });
  }
  void operator()(const QuorumChange& change) const {
    out["quorate"] = change.quorate;
    out["members"] = change.members;
  }
  void operator()(const DcChange& change) const { out["node"] = change.node; }
  void operator()(const Decision& decision) const {
    out["node"] = decision.dc;
    out["transition"] = decision.transition;
    out["actions"] = decision.actions;
    out["duration_seconds"] = seconds(decision.duration);
    out["other_causes"] = list(decision.other_causes, id_text);
    out["steps"] = list(decision.steps, step_json);
  }
  void operator()(const Action& action) const {
    out["node"] = action.node;
    out["resource"] = action.resource;
    out["operation"] = action.operation;
    out["interval_seconds"] = seconds(action.interval);
    out["duration_seconds"] = seconds(action.duration);
    out["result"] = result_text(action);
    out["exit_code"] = action.exit_code;
    out["exit_reason"] = text_or_null(action.exit_reason);
  }
  void operator()(const Fencing& fencing) const {
    out["node"] = fencing.target;
    out["action"] = fencing.action;
    out["succeeded"] = fencing.succeeded;
    out["executor"] = text_or_null(fencing.executor);
    out["origin"] = text_or_null(fencing.origin);
    out["client"] = text_or_null(fencing.client);
    out["reason"] = text_or_null(fencing.reason);
  }
  void operator()(const ConfigurationChange& change) const {
    out["node"] = text_or_null(change.node);
    out["user"] = text_or_null(change.user);
    out["client"] = text_or_null(change.client);
    out["version"] = change.version;
    out["diff"] = list(change.hunks, [](const DiffHunk& hunk) {
      Json entry = object(2);
      entry["path"] = hunk.path;
      entry["lines"] = hunk.lines;
      return entry;
    });
  }
  void operator()(const Notice& notice) const {
    constexpr std::array<std::string_view, 7> kNames = {
        "attribute", "shutdown", "cleanup", "ticket", "conflict", "disk_failed", "disk_recovered"};
    out["node"] = text_or_null(notice.node);
    out["topic"] = name_of(notice.kind, kNames);
  }
};

Json event_json(const Event& event) {
  Json out = object(13);
  out["id"] = id_text(event.id);
  out["time"] = utc_text(event.time);
  out["kind"] = kind_name(event);
  out["cause"] = event.cause == EventId() ? Json() : Json(id_text(event.cause));
  out["text"] = describe(event);
  std::visit(DetailWriter{out}, event.details);
  return out;
}

Json outage_json(const Outage& outage) {
  Json out = object(8);
  out["resource"] = outage.resource;
  out["role"] = outage.promoted_role ? "promoted" : "started";
  out["planned"] = outage.planned;
  out["node"] = outage.node;
  out["begin"] = utc_text(outage.begin);
  out["end"] = time_or_null(outage.end);
  out["seconds"] = outage.end ? seconds(*outage.end - outage.begin) : Json();
  Json& phases = out["phases"] = object(4);
  phases["detect"] = seconds(outage.phases.detect);
  phases["decide"] = seconds(outage.phases.decide);
  phases["fence"] = seconds(outage.phases.fence);
  phases["start"] = seconds(outage.phases.start);
  return out;
}

Json incident_json(const Incident& incident) {
  constexpr std::array<std::string_view, 9> kNames = {
      "node_lost",     "resource_failed", "quorum_lost", "fencing", "storage",
      "configuration", "node_left",       "node_joined", "other"};
  Json out = object(8);
  out["id"] = id_text(incident.id);
  out["time"] = utc_text(incident.time);
  out["end"] = utc_text(incident.end);
  out["kind"] = name_of(incident.kind, kNames);
  out["failure"] = is_failure(incident.kind);
  out["summary"] = incident.summary;
  out["outages"] = list(incident.outages, outage_json);
  out["events"] = list(incident.events, event_json);
  return out;
}

Json availability_json(const Availability& entry) {
  Json out = object(9);
  out["resource"] = entry.resource;
  out["role"] = entry.promoted_role ? "promoted" : "started";
  out["availability"] = entry.ratio();
  out["outages"] = entry.outages;
  out["unplanned_seconds"] = seconds(entry.unplanned);
  out["longest_seconds"] = seconds(entry.longest);
  out["planned_seconds"] = seconds(entry.planned);
  out["observed_seconds"] = seconds(entry.observed);
  out["down"] = entry.down;
  return out;
}

Json period_json(const Period& period) {
  Json out = object(2);
  out["begin"] = utc_text(period.begin);
  out["end"] = utc_text(period.end);
  return out;
}

}  // namespace

std::string report_json(const Report& report, JsonLayout layout) {
  Json out = object(7);
  out["version"] = kSchemaVersion;
  out["view"] = view_name(report.view);
  out["period"] = period_json(report.period);
  out["recorded_since"] = time_or_null(report.recorded_since);
  out["gaps"] = list(report.gaps, period_json);
  out["next_cursor"] = report.next ? Json(cursor_text(*report.next)) : Json();
  Json& entries = out[std::string(view_name(report.view))];
  if (report.view == View::kIncidents) {
    entries = list(report.incidents, incident_json);
  } else if (report.view == View::kAvailability) {
    entries = list(report.availability, availability_json);
  } else {
    entries = list(report.events, event_json);
  }
  return out.dump(layout == JsonLayout::kIndented ? 2 : -1, ' ', false,
                  Json::error_handler_t::replace) +
         "\n";
}

}  // namespace systole::history
