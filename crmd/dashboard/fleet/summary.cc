#include "crmd/dashboard/fleet/summary.h"

#include <algorithm>
#include <array>
#include <tuple>

#include "lib/base/strings.h"
#include "lib/cli/json.h"

namespace systole::crmd::dashboard {
namespace {

using cli::Json;

/// The worst first. A cluster that does not answer may be down, too.
constexpr std::array<std::string_view, 4> kHealths = {"down", "unknown", "degraded", "healthy"};
/// An older answer counts as none, also while the next request is still waiting.
constexpr std::chrono::seconds kLongestSilence{15};
constexpr std::size_t kLongestText = 500;
constexpr std::size_t kMostVersions = 4;
constexpr int kDeepest = 32;

/// Copying a value recurses, and the library copies while it adds members to an object.
Json parse_shallow(const std::string& json) {
  const auto keeps = [](int depth, Json::parse_event_t, Json&) { return depth < kDeepest; };
  return Json::parse(json, keeps, false);
}

/// Null unless `object` has that member.
const Json& member_of(const Json& object, const char* name) {
  static const Json kNull;
  const auto found = object.find(name);
  return found == object.end() ? kNull : *found;
}

const Json& array_of(const Json& object, const char* name) {
  static const Json kEmpty = Json::array();
  const Json& member = member_of(object, name);
  return member.is_array() ? member : kEmpty;
}

std::string text_of(const Json& object, const char* name) {
  const Json& member = member_of(object, name);
  return member.is_string() ? member.get_ref<const std::string&>().substr(0, kLongestText) : "";
}

using Time = EndpointState::Clock::time_point;

bool is_current(const EndpointState& endpoint, Time now) {
  return endpoint.status && endpoint.error.empty() && now - endpoint.answered_at <= kLongestSilence;
}

/// A node without quorum sees only a part of its cluster, so another one is preferred.
const EndpointState& best_of(const MemberState& member, Time now) {
  return *std::ranges::max_element(member.endpoints, {}, [&](const EndpointState& endpoint) {
    const bool answers = is_current(endpoint, now);
    return std::tuple(answers, answers && endpoint.status->is_quorate,
                      answers ? Time() : endpoint.answered_at);
  });
}

std::string_view health_of(const EndpointState& endpoint, Time now) {
  return endpoint.status && is_current(endpoint, now) ? std::string_view(endpoint.status->health)
                                                      : "unknown";
}

/// A wrong line of the list must show before that dashboard is the only one left.
std::vector<std::string> errors_of(const MemberState& member, Time now) {
  const std::string name = best_of(member, now).status.value_or(StatusSummary()).cluster_name;
  std::vector<std::string> errors;
  for (const EndpointState& endpoint : member.endpoints) {
    const std::string own = endpoint.status.value_or(StatusSummary()).cluster_name;
    if (!is_current(endpoint, now)) {
      errors.push_back(base::cat(endpoint.url, ": ",
                                 endpoint.error.empty() ? "it does not answer" : endpoint.error));
    } else if (own != name) {
      errors.push_back(base::cat(endpoint.url, ": it belongs to another cluster, ", own));
    }
  }
  return errors;
}

Json answer_json(const EndpointState& endpoint, Time now) {
  if (!endpoint.status) return nullptr;
  const StatusSummary& status = *endpoint.status;
  const std::optional<IncidentSummary>& incident = endpoint.incident;
  return {
      {"age_seconds", std::chrono::floor<std::chrono::seconds>(now - endpoint.answered_at).count()},
      {"health", status.health},
      {"quorate", status.is_quorate},
      {"nodes", status.nodes},
      {"nodes_online", status.nodes_online},
      {"problems", status.problems},
      {"first_problem", cli::or_null(status.first_problem)},
      {"versions", status.versions},
      {"single_points_of_failure", cli::or_null(endpoint.single_points)},
      {"last_incident",
       incident ? Json{{"time", incident->time}, {"summary", incident->text}} : Json()}};
}

}  // namespace

base::Result<StatusSummary> summarize_status(const std::string& json) {
  const Json status = parse_shallow(json);
  const Json& cluster = member_of(status, "cluster");
  const Json& problems = array_of(status, "problems");
  StatusSummary summary{.health = text_of(status, "health"),
                        .cluster_name = text_of(cluster, "name"),
                        .is_quorate = member_of(cluster, "quorate") == true,
                        .problems = problems.size()};
  if (std::ranges::count(kHealths, summary.health) == 0) {
    return {base::Errc::kProtocol, "its answer is not the status of a cluster"};
  }
  if (!problems.empty()) summary.first_problem = text_of(problems.front(), "message");
  for (const Json& node : array_of(status, "nodes")) {
    if (text_of(node, "kind") == "bundle") continue;
    ++summary.nodes;
    if (text_of(node, "state") == "online") ++summary.nodes_online;
  }
  for (const Json& group : array_of(cluster, "versions")) {
    const std::string version = text_of(group, "version");
    if (summary.versions.size() == kMostVersions) break;
    if (!version.empty()) summary.versions.push_back(version);
  }
  return summary;
}

std::optional<std::int64_t> single_points_in(const std::string& json) {
  const Json answer = parse_shallow(json);
  const Json& count = member_of(answer, "single_points_of_failure");
  if (!count.is_number_unsigned()) return std::nullopt;
  return count.get<std::int32_t>();
}

std::optional<IncidentSummary> last_incident_in(const std::string& json) {
  const Json answer = parse_shallow(json);
  const Json& incidents = array_of(answer, "incidents");
  if (incidents.empty()) return std::nullopt;
  const auto failure = std::find_if(incidents.rbegin(), incidents.rend(), [](const Json& incident) {
    return member_of(incident, "failure") == true;
  });
  const Json& incident = failure == incidents.rend() ? incidents.back() : *failure;
  return IncidentSummary{text_of(incident, "time"), text_of(incident, "summary")};
}

std::string error_in(const std::string& json) {
  return text_of(parse_shallow(json), "error");
}

std::string fleet_json(const std::vector<MemberState>& members, Time now) {
  std::vector<const MemberState*> order;
  order.reserve(members.size());
  for (const MemberState& member : members) order.push_back(&member);
  std::ranges::stable_sort(order, {}, [&](const MemberState* member) {
    const EndpointState& best = best_of(*member, now);
    return std::tuple(std::ranges::find(kHealths, health_of(best, now)) - kHealths.begin(),
                      -best.single_points.value_or(0));
  });
  const auto member_json = [&](const MemberState* member) -> Json {
    const EndpointState& best = best_of(*member, now);
    return {{"name", member->name},
            {"url", best.url},
            {"health", health_of(best, now)},
            {"errors", errors_of(*member, now)},
            {"last_answer", answer_json(best, now)}};
  };
  return cli::json_text({{"version", 1}, {"clusters", cli::json_array(order, member_json)}});
}

}  // namespace systole::crmd::dashboard
