#include "crmd/what_if/report_json.h"

#include "crmd/what_if/by_service.h"
#include "lib/cli/json.h"

namespace systole::crmd::what_if {

namespace {

using cli::Json;
using cli::or_null;

Json changes_json(const Report& report, const Outcome& outcome) {
  Json changes = Json::array();
  for (const Change& change : outcome.changes) {
    changes.push_back({{"resource", report.services[change.service].id},
                       {"effect", name_of(change.effect)},
                       {"nodes", change.place.nodes},
                       {"promoted", change.place.promoted},
                       {"cause", change.cause ? Json(name_of(*change.cause)) : Json()},
                       {"reason", or_null(change.reason)}});
  }
  return changes;
}

Json places_json(const Report& report) {
  return cli::json_array(report.services, [](const Service& service) -> Json {
    return {
        {"id", service.id}, {"nodes", service.place.nodes}, {"promoted", service.place.promoted}};
  });
}

/// `joined` is by_service() of `report`.
Json scenario_json(const Report& report, const Report& joined, std::size_t index) {
  const Scenario& scenario = report.scenarios[index];
  Json outcomes = Json::array();
  for (std::size_t i = 0; i < scenario.outcomes.size(); ++i) {
    const Outcome& outcome = scenario.outcomes[i];
    outcomes.push_back(
        {{"condition", or_null(outcome.condition)},
         {"outage", outcome.has_outage()},
         {"fenced", outcome.fenced},
         {"changes", changes_json(report, outcome)},
         {"service_changes", changes_json(joined, joined.scenarios[index].outcomes[i])}});
  }
  const Failure& failure = scenario.failure;
  return {{"kind", name_of(failure.kind)},   {"description", describe(failure)},
          {"nodes", failure.nodes},          {"resource", or_null(failure.resource)},
          {"sides", failure.sides},          {"outage", scenario.has_outage()},
          {"outcomes", std::move(outcomes)}, {"notes", scenario.notes}};
}

}  // namespace

std::string report_json(const Report& report) {
  const Report joined = by_service(report);
  Json down = Json::array();
  for (const prediction::Outage& outage : report.already_down) {
    down.push_back({{"resource", outage.resource},
                    {"cause", name_of(outage.cause)},
                    {"reason", outage.reason}});
  }
  Json failures = Json::array();
  for (std::size_t i = 0; i < report.scenarios.size(); ++i) {
    failures.push_back(scenario_json(report, joined, i));
  }
  return cli::json_text({{"version", 1},
                         {"single_points_of_failure", report.single_points_of_failure()},
                         {"quorum", report.quorum},
                         {"notes", report.notes},
                         {"resources", places_json(report)},
                         {"services", places_json(joined)},
                         {"already_down", std::move(down)},
                         {"failures", std::move(failures)}});
}

}  // namespace systole::crmd::what_if
