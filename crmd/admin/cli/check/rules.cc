#include "crmd/admin/cli/check/rules.h"

#include <algorithm>
#include <array>
#include <cctype>

#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

using health::Row;

Findings run_row(const Facts& facts, const Row& row) {
  if (row.has(health::kNeedsWholeCib) && !facts.whole_cib) return {};
  if (row.source == Row::Source::kObserver) return find_observed(facts, row);
#define PROBLEM(...)
#define OBSERVED(...)
#define ADVICE(name, severity, traits, function) \
  if (row.id == (name)) return function(facts);
#include "crmd/health/rows.inc"
  return {};
}

std::string sentence_of(std::string clause) {
  // A command keeps its spelling.
  if (!clause.starts_with("systole")) clause[0] = static_cast<char>(std::toupper(clause[0]));
  return clause + ".";
}

/// Absent if the survey has judged the same thing with more or fresher knowledge.
std::optional<Finding> finding_of(const policy::view::Problem& problem, const Findings& surveyed) {
  const Row& row = *health::find_row(problem.id);
  // The status and this command accept a finding of the standby by the same rule.
  const Row* rule = problem.finding ? health::find_row(problem.finding->rule) : nullptr;
  // find_observed() lists what an observer has reported, unless a fresh survey disagrees.
  if (problem.finding && rule != nullptr && rule != &row &&
      problem.finding->kind != policy::view::Finding::Kind::kNoFailover)
    return {};
  if (rule == nullptr) rule = &row;
  std::string subject = problem.subject.empty() ? problem.mirror : problem.subject;
  if (subject.empty()) subject = problem.resource.value_or(problem.node.value_or(""));
  const auto says_the_same = [&](const Finding& each) {
    return (each.id == rule->id || std::ranges::count(problem.detailed_by, each.id) > 0) &&
           (each.subject == subject || each.subject.empty() || each.subject == "rsc_defaults" ||
            subject.empty());
  };
  if (std::ranges::any_of(surveyed, says_the_same)) return {};
  Finding finding{
      .subject = subject,
      .problem = problem.text + ".",
      .consequence = std::string(row.risk),
      .fix = problem.advice.empty() ? std::string(row.repair) : sentence_of(problem.advice),
      .id = rule->id,
      .severity = rule->severity};
  if (problem.severity == policy::view::Health::kDown) finding.severity = Severity::kError;
  if (!problem.command.empty()) finding.commands = {problem.command};
  return finding;
}

}  // namespace

base::Result<std::vector<Suppression>> parse_suppressions(std::string_view text) {
  // Scripts and configurations may still name the rules that release 0.6 had.
  constexpr std::array<std::string_view, 2> kFormerRules = {"started-by-unit", "unit-not-guarded"};
  std::vector<Suppression> suppressions;
  for (const std::string_view word : base::split(text, ", \t\n")) {
    const std::string_view id = word.substr(0, word.find(':'));
    if (health::find_row(id) == nullptr && std::ranges::count(kFormerRules, id) == 0) {
      std::vector<std::string> ids;
      for (const Row& row : health::table()) ids.emplace_back(row.id);
      std::sort(ids.begin(), ids.end());
      return {base::Errc::kUsage,
              base::cat("there is no rule '", id, "'; the rules are ", base::join(ids, ", "))};
    }
    suppressions.push_back(
        {std::string(id), std::string(word.substr(std::min(word.size(), id.size() + 1)))});
  }
  return suppressions;
}

Findings run_rules(const Facts& facts, const std::vector<Suppression>& suppressions) {
  Findings surveyed;
  for (const Row& row : health::table()) {
    for (Finding& finding : run_row(facts, row)) {
      finding.id = row.id;
      finding.severity = row.severity;
      surveyed.push_back(std::move(finding));
    }
  }
  Findings findings;
  for (const policy::view::Problem& problem : facts.problems) {
    if (auto finding = finding_of(problem, surveyed)) findings.push_back(*std::move(finding));
  }
  std::ranges::move(surveyed, std::back_inserter(findings));
  for (Finding& finding : findings) {
    finding.suppressed = std::ranges::any_of(suppressions, [&](const Suppression& each) {
      return model::is_accepted(base::cat(each.id, each.subject.empty() ? "" : ":", each.subject),
                                finding.id, finding.subject);
    });
  }
  std::ranges::stable_sort(findings, std::greater(), &Finding::severity);
  return findings;
}

}  // namespace systole::crmd::check_command
