#include "lib/history/json.h"

#include <array>

#include "lib/history/event_text.h"
#include "lib/history/json_writer.h"
#include "lib/text/time_text.h"

namespace systole::history {
namespace {

constexpr int kSchemaVersion = 1;

/// A later release may have added enumerators.
template <typename Enum, std::size_t N>
std::string_view name_of(Enum value, const std::array<std::string_view, N>& names) {
  const auto index = static_cast<std::size_t>(value);
  return index < N ? names[index] : "unknown";
}

double seconds(Milliseconds length) {
  return static_cast<double>(length.count()) / 1000;
}

std::string time_or_empty(std::optional<Time> time) {
  return time ? text::utc_text(*time) : "";
}

void write_text(JsonWriter& out, const std::string& text) {
  out.text(text);
}

void write_id(JsonWriter& out, EventId id) {
  out.text(id_text(id));
}

void write_resource(JsonWriter& out, const HostedResource& resource) {
  out.text(resource.id);
}

void write_hunk(JsonWriter& out, const DiffHunk& hunk) {
  out.begin_object();
  out.key("path").text(hunk.path);
  out.key("lines").list(hunk.lines, write_text);
  out.end_object();
}

void write_step(JsonWriter& out, const DecisionStep& step) {
  out.begin_object();
  out.key("verb").text(step.verb);
  out.key("subject").text(step.subject);
  out.key("from").text_or_null(step.from);
  out.key("to").text_or_null(step.to);
  out.key("reason").text_or_null(step.reason);
  out.key("blocked").boolean(step.blocked);
  out.end_object();
}

struct DetailWriter {
  JsonWriter& out;

  void operator()(const NodeChange& change) const {
    constexpr std::array<std::string_view, 5> kNames = {"joined", "left", "lost", "controller_lost",
                                                        "fenced"};
    out.key("node").text(change.node);
    out.key("change").text(name_of(change.kind, kNames));
    out.key("quorate").boolean(change.quorate);
    out.key("resources").list(change.resources, write_resource);
  }
  void operator()(const QuorumChange& change) const {
    out.key("quorate").boolean(change.quorate);
    out.key("members").list(change.members, write_text);
  }
  void operator()(const RollCall& call) const { (*this)(QuorumChange{call.quorate, call.members}); }
  void operator()(const DcChange& change) const { out.key("node").text(change.node); }
  void operator()(const Decision& decision) const {
    out.key("node").text(decision.dc);
    out.key("transition").integer(decision.transition);
    out.key("actions").integer(decision.actions);
    out.key("duration_seconds").number(seconds(decision.duration));
    out.key("other_causes").list(decision.other_causes, write_id);
    out.key("steps").list(decision.steps, write_step);
  }
  void operator()(const Action& action) const {
    out.key("node").text(action.node);
    out.key("resource").text(action.resource);
    out.key("operation").text(action.operation);
    out.key("interval_seconds").number(seconds(action.interval));
    out.key("duration_seconds").number(seconds(action.duration));
    out.key("result").text(result_text(action));
    out.key("exit_code").integer(action.exit_code);
    out.key("exit_reason").text_or_null(action.exit_reason);
  }
  void operator()(const Fencing& fencing) const {
    out.key("node").text(fencing.target);
    out.key("action").text(fencing.action);
    out.key("succeeded").boolean(fencing.succeeded);
    out.key("executor").text_or_null(fencing.executor);
    out.key("origin").text_or_null(fencing.origin);
    out.key("client").text_or_null(fencing.client);
    out.key("sudo_user").text_or_null(fencing.sudo_user);
    out.key("reason").text_or_null(fencing.reason);
  }
  void operator()(const ConfigurationChange& change) const {
    out.key("node").text_or_null(change.node);
    out.key("user").text_or_null(change.user);
    out.key("client").text_or_null(change.client);
    out.key("sudo_user").text_or_null(change.sudo_user);
    out.key("version").text(change.version);
    out.key("diff").list(change.hunks, write_hunk);
  }
  void operator()(const Notice& notice) const {
    constexpr std::array<std::string_view, 14> kNames = {
        "attribute",         "shutdown",    "cleanup",        "ticket",
        "conflict",          "disk_failed", "disk_recovered", "interlock_refusal",
        "interlock_warning", "impairment",  "claim_released", "problem",
        "problem_ended",     "followed"};
    out.key("node").text_or_null(notice.node);
    out.key("topic").text(name_of(notice.kind, kNames));
  }
  void operator()(const FenceTest& test) const {
    out.key("node").text(test.target);
    out.key("origin").text_or_null(test.origin);
    out.key("succeeded").boolean(test.succeeded);
    out.key("verdict").text(test.verdict);
    out.key("paths").list(test.paths, [](JsonWriter& json, const TestedPath& path) {
      json.begin_object();
      json.key("executor").text(path.executor);
      json.key("device").text(path.device);
      json.key("result").text(path.result);
      json.key("duration_seconds").number(seconds(path.duration));
      json.key("reason").text_or_null(path.reason);
      json.end_object();
    });
  }
  void operator()(const LinkChange& change) const {
    out.key("node").text(change.node);
    out.key("peer").text(change.peer);
    out.key("link").integer(change.link);
    out.key("up").boolean(change.up);
  }
  void operator()(const NearMiss& miss) const {
    constexpr std::array<std::string_view, 2> kNames = {"token_delay", "scheduling_pause"};
    out.key("node").text(miss.node);
    out.key("topic").text(name_of(miss.kind, kNames));
    out.key("silence_seconds").number(seconds(miss.silence));
    out.key("limit_seconds").number(seconds(miss.limit));
  }
};

void write_event(JsonWriter& out, const Event& event) {
  out.begin_object();
  out.key("id").text(id_text(event.id));
  out.key("time").text(text::utc_text(event.time));
  out.key("kind").text(kind_name(event));
  out.key("cause").text_or_null(event.cause == EventId() ? "" : id_text(event.cause));
  out.key("text").text(describe(event));
  std::visit(DetailWriter{out}, event.details);
  out.end_object();
}

void write_outage(JsonWriter& out, const Outage& outage) {
  out.begin_object();
  out.key("resource").text(outage.resource);
  out.key("role").text(outage.promoted_role ? "promoted" : "started");
  out.key("planned").boolean(outage.planned);
  out.key("node").text(outage.node);
  out.key("begin").text(text::utc_text(outage.begin));
  out.key("end").text_or_null(time_or_empty(outage.end));
  out.key("seconds");
  outage.end ? out.number(seconds(*outage.end - outage.begin)) : out.null();
  out.key("phases").begin_object();
  out.key("detect").number(seconds(outage.phases.detect));
  out.key("decide").number(seconds(outage.phases.decide));
  out.key("fence").number(seconds(outage.phases.fence));
  out.key("start").number(seconds(outage.phases.start));
  out.end_object();
  out.end_object();
}

void write_incident(JsonWriter& out, const Incident& incident) {
  constexpr std::array<std::string_view, 10> kNames = {
      "node_lost", "resource_failed", "quorum_lost", "fencing",     "storage",
      "interlock", "configuration",   "node_left",   "node_joined", "other"};
  out.begin_object();
  out.key("id").text(id_text(incident.id));
  out.key("time").text(text::utc_text(incident.time));
  out.key("end").text(text::utc_text(incident.end));
  out.key("kind").text(name_of(incident.kind, kNames));
  out.key("failure").boolean(is_failure(incident.kind));
  out.key("summary").text(incident.summary);
  out.key("outages").list(incident.outages, write_outage);
  out.key("events").list(incident.events, write_event);
  out.key("warnings").list(incident.warnings, write_event);
  out.end_object();
}

void write_availability(JsonWriter& out, const Availability& entry) {
  out.begin_object();
  out.key("resource").text(entry.resource);
  out.key("role").text(entry.promoted_role ? "promoted" : "started");
  out.key("availability").number(entry.ratio());
  out.key("outages").integer(static_cast<std::int64_t>(entry.outages));
  out.key("unplanned_seconds").number(seconds(entry.unplanned));
  out.key("longest_seconds").number(seconds(entry.longest));
  out.key("planned_seconds").number(seconds(entry.planned));
  out.key("observed_seconds").number(seconds(entry.observed));
  out.key("unknown_seconds").number(seconds(entry.unknown));
  out.key("members").list(entry.members, write_text);
  out.key("down").boolean(entry.down);
  out.end_object();
}

void write_period(JsonWriter& out, const Period& period) {
  out.begin_object();
  out.key("begin").text(text::utc_text(period.begin));
  out.key("end").text(text::utc_text(period.end));
  out.end_object();
}

}  // namespace

std::string report_json(const Report& report, JsonLayout layout) {
  JsonWriter out(layout);
  out.begin_object();
  out.key("version").integer(kSchemaVersion);
  out.key("view").text(view_name(report.view));
  write_period(out.key("period"), report.period);
  out.key("recorded_since").text_or_null(time_or_empty(report.recorded_since));
  out.key("gaps").list(report.gaps, write_period);
  out.key("next_cursor").text_or_null(report.next ? cursor_text(*report.next) : "");
  out.key(view_name(report.view));
  if (report.view == View::kIncidents) {
    out.list(report.incidents, write_incident);
  } else if (report.view == View::kAvailability) {
    out.list(report.availability, write_availability);
  } else {
    out.list(report.events, write_event);
  }
  out.end_object();
  return std::move(out).finish();
}

}  // namespace systole::history
