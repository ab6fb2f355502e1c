#include "crmd/dashboard/fleet/summary.h"

#include <algorithm>
#include <array>
#include <tuple>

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

std::string_view health_of(const MemberState& member, MemberState::Clock::time_point now) {
  const bool is_current = member.error.empty() && now - member.answered_at <= kLongestSilence;
  return member.status && is_current ? std::string_view(member.status->health) : "unknown";
}

Json answer_json(const MemberState& member, MemberState::Clock::time_point now) {
  if (!member.status) return nullptr;
  const StatusSummary& status = *member.status;
  const std::optional<IncidentSummary>& incident = member.incident;
  return {
      {"age_seconds", std::chrono::floor<std::chrono::seconds>(now - member.answered_at).count()},
      {"health", status.health},
      {"quorate", status.is_quorate},
      {"nodes", status.nodes},
      {"nodes_online", status.nodes_online},
      {"problems", status.problems},
      {"first_problem", cli::or_null(status.first_problem)},
      {"versions", status.versions},
      {"single_points_of_failure", cli::or_null(member.single_points)},
      {"last_incident",
       incident ? Json{{"time", incident->time}, {"summary", incident->text}} : Json()}};
}

}  // namespace

base::Result<StatusSummary> summarize_status(const std::string& json) {
  const Json status = parse_shallow(json);
  const Json& cluster = member_of(status, "cluster");
  const Json& problems = array_of(status, "problems");
  StatusSummary summary{.health = text_of(status, "health"),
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
    summary.versions.push_back(version.empty() ? "0.2 or older" : version);
  }
  // Release 0.2 has a dashboard, but does not tell its version.
  if (member_of(cluster, "versions").is_null()) summary.versions = {"0.2"};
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

std::string fleet_json(std::vector<MemberState> members, MemberState::Clock::time_point now) {
  std::ranges::stable_sort(members, {}, [&](const MemberState& member) {
    return std::tuple(std::ranges::find(kHealths, health_of(member, now)) - kHealths.begin(),
                      -member.single_points.value_or(0));
  });
  const auto member_json = [&](const MemberState& member) -> Json {
    const std::string_view health = health_of(member, now);
    const bool is_silent = health == "unknown" && member.error.empty();
    return {{"name", member.name},
            {"url", member.url},
            {"health", health},
            {"error", cli::or_null(is_silent ? "it does not answer" : member.error)},
            {"last_answer", answer_json(member, now)}};
  };
  return cli::json_text({{"version", 1}, {"clusters", cli::json_array(members, member_json)}});
}

}  // namespace systole::crmd::dashboard
