#include "crmd/prediction/what_if/report_json.h"

#include <nlohmann/json.hpp>

namespace systole::crmd::what_if {

namespace {

using Json = nlohmann::ordered_json;

Json text_or_null(std::string_view text) {
  return text.empty() ? Json() : Json(text);
}

Json outcome_json(const Report& report, const Outcome& outcome) {
  Json changes = Json::array();
  for (const Change& change : outcome.changes) {
    changes.push_back({{"resource", report.services[change.service].id},
                       {"effect", name_of(change.effect)},
                       {"nodes", change.place.nodes},
                       {"promoted", change.place.promoted},
                       {"cause", change.cause ? Json(name_of(*change.cause)) : Json()},
                       {"reason", text_or_null(change.reason)}});
  }
  return {{"condition", text_or_null(outcome.condition)},
          {"outage", outcome.has_outage()},
          {"fenced", outcome.fenced},
          {"changes", std::move(changes)}};
}

Json scenario_json(const Report& report, const Scenario& scenario) {
  Json outcomes = Json::array();
  for (const Outcome& outcome : scenario.outcomes)
    outcomes.push_back(outcome_json(report, outcome));
  const Failure& failure = scenario.failure;
  return {{"kind", name_of(failure.kind)},   {"description", describe(failure)},
          {"nodes", failure.nodes},          {"resource", text_or_null(failure.resource)},
          {"sides", failure.sides},          {"outage", scenario.has_outage()},
          {"outcomes", std::move(outcomes)}, {"notes", scenario.notes}};
}

}  // namespace

std::string report_json(const Report& report) {
  Json resources = Json::array();
  for (const Service& service : report.services) {
    resources.push_back(
        {{"id", service.id}, {"nodes", service.place.nodes}, {"promoted", service.place.promoted}});
  }
  Json down = Json::array();
  for (const prediction::Outage& outage : report.already_down) {
    down.push_back({{"resource", outage.resource},
                    {"cause", name_of(outage.cause)},
                    {"reason", outage.reason}});
  }
  Json failures = Json::array();
  for (const Scenario& scenario : report.scenarios) {
    failures.push_back(scenario_json(report, scenario));
  }
  const Json root = {{"version", 1},
                     {"single_points_of_failure", report.single_points_of_failure()},
                     {"quorum", report.quorum},
                     {"notes", report.notes},
                     {"resources", std::move(resources)},
                     {"already_down", std::move(down)},
                     {"failures", std::move(failures)}};
  return root.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace systole::crmd::what_if
