#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "lib/base/result.h"

/// What the fleet page shows of each cluster. The answers of other dashboards are untrusted input.
namespace systole::crmd::dashboard {

struct StatusSummary {
  std::string health;
  std::string cluster_name{};
  bool is_quorate = false;
  std::size_t nodes = 0;
  std::size_t nodes_online = 0;
  std::size_t problems = 0;
  std::string first_problem{};
  std::vector<std::string> versions{};

  bool operator==(const StatusSummary&) const = default;
};

struct IncidentSummary {
  std::string time;
  std::string text;
};

/// What is known of one dashboard.
struct EndpointState {
  using Clock = std::chrono::steady_clock;

  std::string url;
  /// The last answer, which stays when the dashboard stops answering.
  std::optional<StatusSummary> status{};
  Clock::time_point answered_at{};
  std::string error = "the first request is still open";  ///< empty after an answer
  std::optional<std::int64_t> single_points{};
  std::optional<IncidentSummary> incident{};
};

struct MemberState {
  std::string name;
  std::vector<EndpointState> endpoints;  ///< at least one
};

/// From the answers of /api/v1/status, /api/v1/what-if and /api/v1/history.
base::Result<StatusSummary> summarize_status(const std::string& json);
std::optional<std::int64_t> single_points_in(const std::string& json);
/// The newest incident that was a failure, or else the newest.
std::optional<IncidentSummary> last_incident_in(const std::string& json);
/// The message of an error of the API; empty for other text.
std::string error_in(const std::string& json);

/// The answer of /api/v1/fleet, with the worst cluster first.
std::string fleet_json(const std::vector<MemberState>& members,
                       EndpointState::Clock::time_point now);

}  // namespace systole::crmd::dashboard
