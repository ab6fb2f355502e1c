#include "crmd/admin/cli/what_if/matrix_text.h"

#include <algorithm>
#include <array>
#include <vector>

#include "crmd/what_if/by_service.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/table.h"

namespace systole::crmd::what_if_command {

namespace {

using base::cat;
using cli::Row;
using what_if::Change;
using what_if::Effect;
using what_if::Outcome;
using what_if::Report;
using what_if::Scenario;

using Table = std::vector<Row>;

constexpr std::array kEffects = {Effect::kStays,     Effect::kShrinks, Effect::kRestarts,
                                 Effect::kMoves,     Effect::kStops,   Effect::kBlocked,
                                 Effect::kDuplicated};

std::string effect_word(Effect effect) {
  if (effect == Effect::kStops) return "STOPS";
  if (effect == Effect::kBlocked) return "BLOCKED";
  return effect == Effect::kDuplicated ? "DUPLICATED" : std::string(name_of(effect));
}

/// A clone is shown by its promoted instances or, without any, by the number of its instances.
std::string place_text(const what_if::Place& place) {
  if (!place.promoted.empty()) return base::join(place.promoted, ",") + "*";
  return place.nodes.size() == 1 ? place.nodes.front() : cat(place.nodes.size(), " nodes");
}

std::string title_of(const Scenario& scenario, const Outcome& outcome) {
  return cat(describe(scenario.failure), outcome.condition.empty() ? "" : ", ", outcome.condition);
}

Table resource_table(const Report& report) {
  Table table = {{"Failure"}, {"(none)"}};
  for (const what_if::Service& service : report.services) {
    table[0].emplace_back(service.id);
    table[1].emplace_back(place_text(service.place));
  }
  for (const Scenario& scenario : report.scenarios) {
    for (const Outcome& outcome : scenario.outcomes) {
      Row& row = table.emplace_back(report.services.size() + 1, effect_word(Effect::kStays));
      row[0].text = title_of(scenario, outcome);
      for (const Change& change : outcome.changes) {
        row[change.service + 1] = {change.effect == Effect::kMoves
                                       ? cat("-> ", place_text(change.place))
                                       : effect_word(change.effect),
                                   change.is_outage() ? cli::Tone::kBad : cli::Tone::kPlain};
      }
    }
  }
  return table;
}

Table count_table(const Report& report) {
  Table table = {{"Failure"}};
  for (const Effect effect : kEffects) table[0].emplace_back(effect_word(effect));
  for (const Scenario& scenario : report.scenarios) {
    for (const Outcome& outcome : scenario.outcomes) {
      std::array<std::size_t, kEffects.size()> counts{};
      counts[0] = report.services.size() - outcome.changes.size();
      for (const Change& change : outcome.changes)
        ++counts.at(static_cast<std::size_t>(change.effect));
      Row& row = table.emplace_back(1, title_of(scenario, outcome));
      for (const std::size_t count : counts) row.emplace_back(count == 0 ? "-" : cat(count));
    }
  }
  return table;
}

void add_line(std::string& text, std::string_view line) {
  text += base::printable(line) + "\n";
}

void add_matrix(std::string& text, const Report& report, std::size_t width,
                const cli::Terminal& terminal) {
  const Table table = resource_table(report);
  // Few resources take no more room than the counts would.
  const bool counted = cli::table_width(table) > width && report.services.size() > kEffects.size();
  text += cli::table_text(counted ? count_table(report) : table, terminal);
  const auto is_promoted = [](const auto& service) { return !service.place.promoted.empty(); };
  if (counted) {
    add_line(text, "The columns count services; --wide shows a column for each resource.");
  } else if (std::ranges::any_of(report.services, is_promoted)) {
    add_line(text, "* promoted there");
  }
}

/// One line for the resources that share an effect and a reason.
void add_outage_reasons(std::string& text, const Report& report, const Outcome& outcome) {
  constexpr std::size_t kMostNames = 8;
  std::vector<std::pair<std::string, std::vector<std::string>>> groups;
  for (const Change& change : outcome.changes) {
    if (!change.is_outage()) continue;
    const std::string reason = cat(" (", name_of(change.effect), "): ", change.reason);
    auto group = std::ranges::find_if(groups, [&](const auto& at) { return at.first == reason; });
    if (group == groups.end()) group = groups.insert(group, {reason, {}});
    group->second.push_back(report.services[change.service].id);
  }
  for (auto& [reason, names] : groups) {
    const std::size_t more = names.size() - std::min(names.size(), kMostNames);
    names.resize(names.size() - more);
    add_line(text, cat("    ", base::join(names, ", "), more > 0 ? cat(" and ", more, " more") : "",
                       reason));
  }
}

void add_outages(std::string& text, const Report& report) {
  if (!report.already_down.empty()) text += "\nDown without any failure:\n";
  for (const prediction::Outage& outage : report.already_down) {
    add_line(text, cat("  ", outage.resource, ": ", outage.reason));
  }
  if (std::ranges::any_of(report.scenarios, &Scenario::has_outage)) text += "\nOutages:\n";
  for (const Scenario& scenario : report.scenarios) {
    for (const Outcome& outcome : scenario.outcomes) {
      if (!outcome.has_outage()) continue;
      add_line(text, cat("  ", title_of(scenario, outcome)));
      add_outage_reasons(text, report, outcome);
    }
  }
}

/// A note that several failures share is printed once.
void add_notes(std::string& text, const Report& report) {
  std::vector<std::string> notes = report.notes;
  std::vector<std::string> seen;
  for (const Scenario& scenario : report.scenarios) {
    for (const std::string& note : scenario.notes) {
      if (std::ranges::count(seen, note) != 0) continue;
      seen.push_back(note);
      const auto others = std::ranges::count_if(report.scenarios, [&](const Scenario& other) {
        return &other != &scenario && std::ranges::count(other.notes, note) != 0;
      });
      notes.push_back(cat(describe(scenario.failure),
                          others > 0 ? cat(" (and ", others, " more)") : "", ": ", note));
    }
  }
  if (!notes.empty()) text += "\nNotes:\n";
  for (const std::string& note : notes) add_line(text, cat("  ", note));
}

}  // namespace

std::string matrix_text(const Report& report, std::size_t width, const cli::Terminal& terminal) {
  std::string text = cat("Quorum: ", report.quorum, "\n\n");
  if (report.services.empty()) {
    text += "No resource is running.\n";
  } else {
    add_matrix(text, width == kEveryResource ? report : by_service(report), width, terminal);
  }
  add_outages(text, report);
  add_notes(text, report);
  const auto pairs = static_cast<std::size_t>(
      std::ranges::count_if(report.scenarios, [](const Scenario& scenario) {
        return scenario.failure.kind == what_if::FailureKind::kNodePair;
      }));
  text += cat("\nSingle failures that cause an outage: ", report.single_points_of_failure(), " of ",
              report.scenarios.size() - pairs, "\n");
  if (pairs > 0) {
    text += cat("Pairs of node failures that cause an outage: ",
                report.outages_of(what_if::FailureKind::kNodePair), " of ", pairs, "\n");
  }
  return text;
}

}  // namespace systole::crmd::what_if_command
