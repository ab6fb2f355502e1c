// Explanations add up: what is told to have made a score is what made it.

#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <string>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/xml/document.h"
#include "policy/explain/contributions.h"
#include "policy/explain/explanation.h"
#include "policy/explain/trial.h"
#include "policy/plan.h"
#include "policy/status/queries.h"

namespace systole::policy {
namespace {

using explain::Contribution;
using explain::Explanation;
using explain::NodeVerdict;

std::vector<std::string> xml_files(const std::string& folder) {
  std::vector<std::string> out;
  if (!std::filesystem::is_directory(folder)) return out;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder)) {
    if (entry.path().extension() == ".xml") out.push_back(entry.path().string());
  }
  std::sort(out.begin(), out.end());
  return out;
}

/// Checks every explanation of one plan.
class Auditor {
 public:
  explicit Auditor(const Plan& plan) : plan_(plan) {}

  void audit() {
    for (const ScoreLine& line : plan_.placement->score_lines) {
      if (line.kind != ScoreLine::Kind::kPrimitive) continue;
      printed_[{line.resource, *line.node}] = line.score;
    }
    for (const RscId id : plan_.status->top_level) check(explain::explain(plan_, id));
  }

 private:
  std::string place(const Explanation& explanation, NodeId node) const {
    return base::cat(plan_.status->resource(explanation.resource).id, " on ",
                     plan_.status->node(node).name);
  }

  void check(const Explanation& explanation) {
    for (const NodeVerdict& verdict : explanation.nodes) check_sum(explanation, verdict);
    if (plan_.status->resource(explanation.resource).is_primitive()) {
      check_decision(explanation);
    } else {
      check_table(explanation);
    }
    check_promotions(explanation);
    check_changes(explanation);
    for (const Explanation& part : explanation.parts) check(part);
  }

  void check_sum(const Explanation& explanation, const NodeVerdict& verdict) {
    const std::string where = place(explanation, verdict.node);
    ASSERT_EQ(verdict.score.has_value(), !verdict.contributions.empty()) << where;
    if (!verdict.score) return;
    EXPECT_EQ(*verdict.score, verdict.contributions.back().sum) << where;
    std::optional<base::Score> sum;
    for (const Contribution& contribution : verdict.contributions) {
      const bool replaces = contribution.entry.replaces || !sum;
      sum = replaces ? contribution.entry.amount : *sum + contribution.entry.amount;
      EXPECT_EQ(*sum, contribution.sum) << where;
    }
  }

  /// The scores are those that the assignment chose from, and those that are printed.
  void check_decision(const Explanation& explanation) {
    const ScoreDecision* decision = plan_.placement->ledger.decision_of(explanation.resource);
    ASSERT_NE(decision, nullptr) << plan_.status->resource(explanation.resource).id;
    EXPECT_EQ(decision->node, plan_.placement->resource(explanation.resource).node)
        << plan_.status->resource(explanation.resource).id;
    for (const auto& candidate : decision->candidates) {
      const std::string where = place(explanation, candidate.node);
      const auto contributions =
          explain::contributions_to(plan_, explanation.resource, candidate.node);
      ASSERT_FALSE(contributions.empty()) << where;
      EXPECT_EQ(contributions.back().sum, candidate.score) << where;
      const auto printed = printed_.find({explanation.resource, candidate.node});
      if (printed == printed_.end() || is_placed_apart(explanation)) continue;
      EXPECT_EQ(before_capacity(contributions), printed->second) << where;
    }
  }

  /// What never went through assignment after its table was printed: it is held back by the limit
  /// of its clone.
  static bool is_placed_apart(const Explanation& explanation) {
    for (const NodeVerdict& verdict : explanation.nodes) {
      for (const Contribution& contribution : verdict.contributions) {
        if (contribution.entry.why.cause == ScoreCause::kCloneFull) return true;
      }
    }
    return false;
  }

  static base::Score before_capacity(const std::vector<Contribution>& contributions) {
    base::Score sum;
    for (const Contribution& contribution : contributions) {
      if (contribution.entry.why.cause == ScoreCause::kCapacity) break;
      sum = contribution.sum;
    }
    return sum;
  }

  void check_table(const Explanation& explanation) {
    for (std::size_t i = 0; i < plan_.status->nodes.size(); ++i) {
      const NodeId node(static_cast<std::uint32_t>(i));
      const TableCell& cell = plan_.placement->tables.at(explanation.resource, node);
      const auto contributions = explain::contributions_to(plan_, explanation.resource, node);
      ASSERT_EQ(cell.present, !contributions.empty()) << place(explanation, node);
      if (cell.present) {
        EXPECT_EQ(cell.score, contributions.back().sum) << place(explanation, node);
      }
    }
  }

  void check_promotions(const Explanation& explanation) {
    for (const explain::Promotion& promotion : explanation.promotions) {
      if (!promotion.node) continue;
      const auto& id = plan_.status->resource(promotion.instance).id;
      ASSERT_FALSE(promotion.contributions.empty()) << id;
      EXPECT_EQ(promotion.contributions.back().sum, promotion.value) << id;
    }
  }

  static base::Score sum_without(const NodeVerdict& verdict, const std::vector<std::size_t>& gone) {
    base::Score sum;
    for (std::size_t i = 0; i < verdict.contributions.size(); ++i) {
      if (std::find(gone.begin(), gone.end(), i) != gone.end()) continue;
      const ScoreEntry& entry = verdict.contributions[i].entry;
      sum = entry.replaces ? entry.amount : sum + entry.amount;
    }
    return sum;
  }

  /// With everything done that a change asks for, the node is at least as good as the chosen one.
  void check_changes(const Explanation& explanation) {
    const NodeVerdict* chosen = nullptr;
    for (const NodeVerdict& verdict : explanation.nodes) {
      if (verdict.chosen) chosen = &verdict;
    }
    for (const NodeVerdict& verdict : explanation.nodes) {
      if (verdict.chosen || verdict.change.impossible) continue;
      const base::Score sum = sum_without(verdict, verdict.change.bans) + verdict.change.missing;
      EXPECT_GE(sum.value(), 0) << place(explanation, verdict.node);
      if (chosen == nullptr) continue;
      EXPECT_GE(sum, sum_without(*chosen, verdict.change.rivals))
          << place(explanation, verdict.node);
    }
  }

  const Plan& plan_;
  std::map<std::pair<RscId, NodeId>, base::Score> printed_;
};

void audit_file(const std::string& path) {
  SCOPED_TRACE(path);
  std::ifstream file(path);
  const std::string text(std::istreambuf_iterator<char>(file), {});
  const auto document = xml::Document::parse(text);
  ASSERT_TRUE(document.ok());
  const auto snapshot =
      cib_model::read_snapshot(document->root(), {.now = 1700000000, .from_file = true});
  if (!snapshot) return;  // of a version that nobody can plan for
  const Plan plan = policy::plan(*snapshot, 1, Reasons::kKept);
  Auditor(plan).audit();
}

TEST(Reasons, AddUpToTheScores_InEveryScenario) {
  const auto files = xml_files(SYSTOLE_SOURCE_DIR "/tests/policy/scenarios");
  ASSERT_FALSE(files.empty());
  for (const std::string& path : files) audit_file(path);
}

/// How many of the changes that explanations ask for were tried, and how many came true.
struct Tally {
  int tried = 0;
  int true_ones = 0;
  std::string untrue;
};

/// The adviser tells steps apart by their text.
std::string identify(const Plan& plan, const explain::Remedy& remedy) {
  const ScoreEntry& entry = remedy.contribution.entry;
  return base::cat(
      static_cast<int>(remedy.kind), " ", plan.status->resource(remedy.resource).base_id, " ",
      static_cast<int>(entry.why.cause), " ", entry.why.detail, " ", entry.node.value());
}

void try_changes(const Plan& plan, explain::Adviser& adviser, const Explanation& explanation,
                 Tally& tally) {
  for (const NodeVerdict& verdict : explanation.nodes) {
    const auto advice = adviser.advise(explanation, verdict);
    if (!advice || advice->check == explain::Advice::Check::kUnchecked) continue;
    ++tally.tried;
    if (advice->check == explain::Advice::Check::kConfirmed) {
      ++tally.true_ones;
    } else {
      tally.untrue += base::cat(" ", plan.status->resource(explanation.resource).id, "@",
                                plan.status->node(verdict.node).name);
    }
  }
  for (const Explanation& part : explanation.parts) try_changes(plan, adviser, part, tally);
}

Tally try_all_changes(const std::vector<std::string>& files) {
  Tally tally;
  for (const std::string& path : files) {
    std::ifstream file(path);
    const auto document =
        xml::Document::parse(std::string(std::istreambuf_iterator<char>(file), {}));
    if (!document) continue;
    const auto snapshot =
        cib_model::read_snapshot(document->root(), {.now = 1700000000, .from_file = true});
    if (!snapshot) continue;
    const Plan plan = policy::plan(*snapshot, 1, Reasons::kKept);
    explain::Adviser adviser(plan, identify);
    for (const RscId id : plan.status->top_level) {
      try_changes(plan, adviser, explain::explain(plan, id), tally);
    }
  }
  return tally;
}

TEST(Reasons, AskForChangesThatComeTrue_InEveryScenario) {
  const Tally tally = try_all_changes(xml_files(SYSTOLE_SOURCE_DIR "/tests/policy/scenarios"));
  EXPECT_GT(tally.tried, 100);
  // A change may do more than it is asked for: a ticket that is granted saves a node, too.
  EXPECT_GE(tally.true_ones, tally.tried * 99 / 100) << "untrue:" << tally.untrue;
}

TEST(Reasons, DoNotChangeThePlan) {
  for (const std::string& path : xml_files(SYSTOLE_SOURCE_DIR "/tests/policy/scenarios")) {
    SCOPED_TRACE(path);
    std::ifstream file(path);
    const auto document =
        xml::Document::parse(std::string(std::istreambuf_iterator<char>(file), {}));
    const auto snapshot =
        cib_model::read_snapshot(document->root(), {.now = 1700000000, .from_file = true});
    ASSERT_TRUE(snapshot.ok());
    const Plan with = policy::plan(*snapshot, 1, Reasons::kKept);
    const Plan scored = policy::plan(*snapshot, 1, Reasons::kScores);
    const Plan without = policy::plan(*snapshot, 1, Reasons::kNone);
    ASSERT_EQ(with.summary.size(), without.summary.size());
    for (std::size_t i = 0; i < with.summary.size(); ++i) {
      EXPECT_EQ(with.summary[i].subject, without.summary[i].subject);
      EXPECT_EQ(with.summary[i].verb, without.summary[i].verb);
      EXPECT_EQ(with.summary[i].reason, without.summary[i].reason);
    }
    EXPECT_EQ(with.placement->score_lines.size(), scored.placement->score_lines.size());
    EXPECT_TRUE(without.placement->score_lines.empty());
    EXPECT_FALSE(scored.placement->ledger.kept());
    EXPECT_FALSE(without.placement->ledger.kept());
  }
}

TEST(CorpusReasons, AskForChangesThatComeTrue) {
  const auto files = xml_files(SYSTOLE_CORPUS);
  if (files.empty()) GTEST_SKIP() << "SYSTOLE_CORPUS names no corpus";
  // "All else being as it is" does not hold where resources that go together have a say, so a few
  // changes are not enough.
  const Tally tally = try_all_changes(files);
  EXPECT_GE(tally.true_ones, tally.tried * 98 / 100) << "untrue:" << tally.untrue;
}

TEST(CorpusReasons, AddUpToTheScores_InEveryCase) {
  const auto files = xml_files(SYSTOLE_CORPUS);
  if (files.empty()) GTEST_SKIP() << "SYSTOLE_CORPUS names no corpus";
  for (const std::string& path : files) audit_file(path);
}

}  // namespace
}  // namespace systole::policy
