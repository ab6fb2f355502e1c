#include "crmd/what_if/report.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"

namespace systole::crmd::what_if {

bool Outcome::has_outage() const {
  return std::ranges::any_of(changes, &Change::is_outage);
}

bool Scenario::has_outage() const {
  return std::ranges::any_of(outcomes, &Outcome::has_outage);
}

std::size_t Report::outages_of(FailureKind kind) const {
  return static_cast<std::size_t>(std::ranges::count_if(scenarios, [&](const Scenario& scenario) {
    return scenario.failure.kind == kind && scenario.has_outage();
  }));
}

std::size_t Report::single_points_of_failure() const {
  const auto all =
      static_cast<std::size_t>(std::ranges::count_if(scenarios, &Scenario::has_outage));
  return all - outages_of(FailureKind::kNodePair);
}

std::string describe(const Failure& failure) {
  const std::string nodes = base::join(failure.nodes, " and ");
  switch (failure.kind) {
    case FailureKind::kNode:
      return base::cat(nodes, " fails");
    case FailureKind::kResource:
      return base::cat(failure.resource, " cannot run on ", nodes);
    case FailureKind::kFenceDevice:
      return base::cat(nodes, " and device ", failure.resource, " fail");
    case FailureKind::kQuorumDevice:
      return "the quorum device fails";
    case FailureKind::kWitness:
      return "the witness fails";
    case FailureKind::kNodePair:
      return base::cat(nodes, " fail");
    case FailureKind::kPartition:
      break;
  }
  std::vector<std::string> sides;
  sides.reserve(failure.sides.size());
  for (const NodeNames& side : failure.sides) {
    constexpr std::size_t kLongestList = 4;
    sides.push_back(side.size() <= kLongestList
                        ? base::join(side, " ")
                        : base::cat(side.front(), " and ", side.size() - 1, " others"));
  }
  return base::cat("partition ", base::join(sides, " | "));
}

std::string_view name_of(FailureKind kind) {
  constexpr std::array<std::string_view, 7> kNames = {
      "node", "resource", "fence-device", "partition", "quorum-device", "witness", "node-pair"};
  return kNames.at(static_cast<std::size_t>(kind));
}

std::string_view name_of(Effect effect) {
  constexpr std::array<std::string_view, 7> kNames = {"stays", "shrinks", "restarts",  "moves",
                                                      "stops", "blocked", "duplicated"};
  return kNames.at(static_cast<std::size_t>(effect));
}

}  // namespace systole::crmd::what_if
