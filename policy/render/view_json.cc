#include "policy/render/view_json.h"

#include <algorithm>

#include "lib/base/iso8601.h"
#include "lib/cli/json.h"
#include "policy/render/service_messages.h"
#include "policy/render/view_messages.h"
#include "policy/render/view_names.h"
#include "policy/view/witness.h"

namespace systole::policy::render {
namespace {

using cli::Json;

/// Raised when a field is removed or changes its meaning, and not when one is added.
constexpr int kJsonVersion = 1;

Json json_value(view::Time time) {
  std::string text = base::format_utc(time.time_since_epoch().count());
  std::ranges::replace(text, ' ', 'T');
  return text;
}

Json json_value(std::chrono::milliseconds duration) {
  return duration.count();
}

Json json_value(base::Score score) {
  return score.value();
}

Json json_value(const view::InstanceCounts& counts) {
  return {{"running", counts.running},
          {"expected", counts.expected},
          {"promoted", counts.promoted},
          {"promoted_expected", counts.promoted_expected}};
}

template <typename T>
Json json_value(const T& value) {
  if constexpr (std::is_enum_v<T>) {
    return name_of(value);
  } else {
    return value;
  }
}

template <typename T>
Json json_value(const std::optional<T>& value) {
  return value ? json_value(*value) : Json();
}

Json json_object(const view::View& view, const view::Problem& problem) {
  Json object = {{"kind", kind_of(problem)},
                 {"severity", json_value(problem.severity)},
                 {"resource", json_value(problem.resource)},
                 {"node", json_value(problem.node)},
                 {"since", json_value(problem.since)},
                 {"message", problem.message},
                 {"command", cli::or_null(problem.command)},
                 {"shown", cli::or_null(problem.shown)}};
  if (const auto& finding = problem.finding) {
    object["rule"] = finding->rule;
    object["subject"] = finding->subject;
    object["repair"] = cli::or_null(finding->repair);
    object["repair_node"] = cli::or_null(finding->repair_node);
    object["accept"] = accept_command(view, {*finding});
    object["omitted"] = finding->omitted;
  }
  return object;
}

Json json_object(const view::Drill& drill) {
  return {{"time", json_value(drill.time)}, {"result", drill.result}, {"summary", drill.summary}};
}

Json json_object(const model::MirrorReport& report) {
  return {{"peer", report.peer},
          {"primary", report.is_primary},
          {"writes_wait", report.writes_wait},
          {"wait_limit_seconds", json_value(report.wait_limit)},
          {"needs_consent", report.needs_consent},
          {"half_copied", report.is_half_copied},
          {"split_brain", report.has_split_brain},
          {"stalled", report.is_stalled},
          {"writes_hang", report.writes_hang},
          {"frozen", report.is_frozen},
          {"free_percent", json_value(report.free_percent)},
          {"low_space", report.is_low_on_space},
          {"file_system_errors", report.has_file_system_errors},
          {"differing_kib", json_value(report.differing_kib)},
          {"kib_per_second", json_value(report.rate_kib)},
          {"seconds_left", json_value(report.seconds_left)},
          {"verify_percent", json_value(report.verify_percent)},
          {"verified_at", report.verified_at
                              ? json_value(view::Time(std::chrono::seconds(*report.verified_at)))
                              : Json()}};
}

Json json_object(const view::MirrorCopy& copy) {
  return {
      {"mirror", copy.mirror},       {"node", copy.node},
      {"state", copy.state},         {"percent", cli::or_null(copy.percent)},
      {"notes", mirror_notes(copy)}, {"report", copy.report ? json_object(*copy.report) : Json()}};
}

Json json_object(const view::Cluster& cluster) {
  Json versions = Json::array();
  for (const auto& [version, nodes] : cluster.versions) {
    versions.push_back({{"version", cli::or_null(version)}, {"nodes", nodes}});
  }
  return {{"name", json_value(cluster.name)},
          {"dc", json_value(cluster.dc)},
          {"quorate", cluster.quorate},
          {"no_quorum_policy", json_value(cluster.no_quorum_policy)},
          {"fencing_enabled", cluster.fencing_enabled},
          {"maintenance", cluster.maintenance},
          {"stop_all_resources", cluster.stop_all_resources},
          {"split_winner", json_value(cluster.split_winner)},
          {"last_drill", cluster.last_drill ? json_object(*cluster.last_drill) : Json()},
          {"versions", versions},
          {"version_message", cli::or_null(version_message(cluster))}};
}

Json json_object(const view::Node& node) {
  Json attributes = Json::object();
  for (const auto& [name, value] : node.attributes) attributes[name] = value;
  return {{"name", node.name},
          {"id", node.id},
          {"kind", json_value(node.kind)},
          {"state", json_value(node.state)},
          {"should_be_online", node.should_be_online},
          {"standby", node.standby},
          {"maintenance", node.maintenance},
          {"shutting_down", node.shutting_down},
          {"shutdown_requested", json_value(node.shutdown_requested)},
          {"unclean_reason", json_value(node.unclean_reason)},
          {"can_be_fenced", node.can_be_fenced},
          {"fence_obstacle", json_value(node.fence_obstacle)},
          {"host", json_value(node.host)},
          {"attributes", attributes},
          {"conflict_files", node.conflict_files},
          {"disk_error", json_value(node.disk_error)}};
}

Json json_object(const view::View& view, const view::Resource& resource) {
  return {{"id", resource.id},
          {"configured_id", resource.configured_id},
          {"kind", json_value(resource.kind)},
          {"parent", resource.parent ? Json(view.resources[*resource.parent].id) : Json()},
          {"agent", json_value(resource.agent)},
          {"instance", json_value(resource.instance)},
          {"state", json_value(resource.state)},
          {"health", json_value(resource.health)},
          {"since", json_value(resource.since)},
          {"next_attempt", json_value(resource.next_attempt)},
          {"nodes", resource.nodes},
          {"role", json_value(resource.role)},
          {"should_run", resource.should_run()},
          {"stop_reason", json_value(resource.stop_reason)},
          {"managed", resource.managed},
          {"maintenance", resource.maintenance},
          {"blocked", resource.blocked},
          {"anonymous", resource.anonymous},
          {"implicit", resource.implicit},
          {"multiple_active", resource.multiple_active},
          {"instances", json_value(resource.instances)}};
}

Json json_object(const view::View& view, const view::Service& service) {
  const view::Resource& top = view.resources[service.main];
  const auto id_of = [&](view::ResourceIndex index) { return Json(view.resources[index].id); };
  const view::Resource* stopped = first_stopped_member(view, service.main);
  return {{"name", service.name},
          {"state", json_value(top.state)},
          {"stopped_member", stopped != nullptr ? Json(stopped->id) : Json()},
          {"health", json_value(service.health)},
          {"nodes", top.nodes},
          {"addresses", service.addresses},
          {"companions", cli::json_array(service.companions, id_of)},
          {"mirror", json_value(service.mirror)},
          {"mirror_summary", cli::or_null(mirror_summary(view, service))},
          {"standby", json_value(service.standby)},
          {"standby_reason", cli::or_null(service.standby_reason)},
          {"problems", service.problems},
          {"notes", service_notes(view, service)}};
}

Json json_object(const view::Failure& failure) {
  return {{"resource", failure.resource},
          {"node", failure.node},
          {"operation", failure.operation},
          {"interval_ms", json_value(failure.interval)},
          {"exit_code", static_cast<int>(failure.exit_code)},
          {"execution_status", json_value(failure.execution_status)},
          {"exit_reason", json_value(failure.exit_reason)},
          {"time", json_value(failure.time)},
          {"duration_ms", json_value(failure.duration)}};
}

Json json_object(const view::FailCount& count) {
  return {{"resource", count.resource},
          {"node", count.node},
          {"count", json_value(count.count)},
          {"threshold", json_value(count.threshold)},
          {"threshold_reached", count.threshold_reached()},
          {"last_failure", json_value(count.last_failure)}};
}

Json json_object(const view::PendingOperation& pending) {
  return {{"resource", pending.resource}, {"node", pending.node}, {"operation", pending.operation}};
}

Json json_object(const model::Wait& wait) {
  return {{"reason", model::to_string(wait.reason)},
          {"resource", cli::or_null(wait.resource)},
          {"operation", cli::or_null(wait.operation)},
          {"node", cli::or_null(wait.node)},
          {"limit", wait.limit == 0 ? Json() : Json(wait.limit)}};
}

Json json_object(const view::PlannedAction& action) {
  return {{"kind", json_value(action.kind)},
          {"resource", json_value(action.resource)},
          {"node", action.node},
          {"from_node", json_value(action.from_node)},
          {"role", json_value(action.role)},
          {"fence_action", json_value(action.fence_action)},
          {"reason", json_value(action.reason)},
          {"blocked", action.blocked},
          {"waits_for", action.waits_for ? json_object(*action.waits_for) : Json()},
          {"wait", action.wait ? json_object(*action.wait) : Json()},
          {"message", action_message(action)}};
}

Json json_object(const view::Ticket& ticket) {
  return {{"id", ticket.id}, {"granted", ticket.granted}, {"standby", ticket.standby}};
}

Json json_object(const std::string& node, const model::WitnessReport& report) {
  return {{"node", node},
          {"id", cli::or_null(report.id)},
          {"trouble", cli::or_null(report.trouble)},
          {"holder", cli::or_null(report.holder)},
          {"sole", report.is_sole},
          {"barred", report.is_barred},
          {"held", report.is_held},
          {"hears_peer", report.hears_peer},
          {"obstacle", cli::or_null(model::witness_obstacle(report))}};
}

Json json_object(const view::View& view, const view::Witness& witness) {
  Json reports = Json::array();
  for (const auto& [node, report] : witness.reports) reports.push_back(json_object(node, report));
  const auto describe = [](const view::Witness::Uncovered& each) {
    return Json{{"resource", each.resource}, {"reason", each.reason}};
  };
  return {{"urls", witness.urls},
          {"message", cli::or_null(witness_summary(view))},
          {"expires", json_value(view::first_expiry(witness))},
          {"reports", reports},
          {"uncovered", cli::json_array(witness.uncovered, describe)}};
}

/// `context` is the view, for items that refer to other parts of it.
template <typename T, typename... Context>
Json json_objects(const std::vector<T>& items, const Context&... context) {
  return cli::json_array(items, [&](const T& item) { return json_object(context..., item); });
}

}  // namespace

std::string view_json(const view::View& view) {
  Json document;
  document["version"] = kJsonVersion;
  document["time"] = json_value(view.time);
  document["health"] = json_value(view.health);
  document["partial"] = view.partial;
  document["problems"] = json_objects(view.problems, view);
  document["cluster"] = json_object(view.cluster);
  document["nodes"] = json_objects(view.nodes);
  document["resources"] = json_objects(view.resources, view);
  document["failures"] = json_objects(view.failures);
  document["fail_counts"] = json_objects(view.fail_counts);
  document["pending_operations"] = json_objects(view.pending_operations);
  document["planned_actions"] = json_objects(view.planned_actions);
  document["tickets"] = json_objects(view.tickets);
  document["mirror_copies"] = json_objects(view.mirror_copies);
  document["services"] = json_objects(view.services, view);
  document["witness"] = view.cluster.witness ? json_object(view, *view.cluster.witness) : Json();
  return cli::json_text(document);
}

}  // namespace systole::policy::render
