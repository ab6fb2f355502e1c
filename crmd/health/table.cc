#include "crmd/health/table.h"

#include <algorithm>
#include <tuple>

#include "crmd/health/parts.h"

namespace systole::crmd::health {
namespace {

template <typename Subject>
std::span<const Subject> subjects_of(const View& view) {
  using std::span;
  const Witness* witness = view.cluster.witness.get();
  return std::get<span<const Subject>>(std::tuple(
      span(&view.cluster, 1), span(witness, witness != nullptr ? 1 : 0),
      witness != nullptr ? span(witness->uncovered) : span<const Uncovered>(), span(view.nodes),
      span(view.resources), span(view.failures), span(view.fail_counts), span(view.failed_fencings),
      span(view.lost_links), span(view.refusals), span(view.leftover_claims),
      span(view.mirror_copies), span(view.unserved_directors), span(view.disputed_addresses),
      span(view.findings)));
}

template <typename Subject, Found (*kFunction)(const View&, const Subject&)>
std::vector<Problem> find_all(const View& view) {
  std::vector<Problem> problems;
  for (const Subject& subject : subjects_of<Subject>(view)) {
    Found found = kFunction(view, subject);
    if (!found) continue;
    if constexpr (std::is_same_v<Subject, Node>) {
      // A bundle node is a part of its bundle, which reports its problems.
      if (subject.kind == policy::NodeKind::kBundle) continue;
      found->node = subject.name;
    } else if constexpr (std::is_same_v<Subject, Resource>) {
      found->resource = subject.id;
    } else if constexpr (std::is_same_v<Subject, MirrorCopy>) {
      found->mirror = subject.mirror;
      found->copy_node = subject.node;
    }
    problems.push_back(*std::move(found));
  }
  return problems;
}

constexpr std::string_view kMayDiffer =
    "After a failover, the service may behave differently or fail to start.";

constexpr Row kTable[] = {
#define PROBLEM(id, severity, alert, traits, Subject, function, risk, repair)          \
  {id,     Row::Source::kStatus,       Severity::severity, Alert::alert, traits, risk, \
   repair, find_all<Subject, function>},
#define OBSERVED(id, severity, risk) \
  {id, Row::Source::kObserver, Severity::severity, Alert::kSoon, kNeedsWholeCib, risk},
#define ADVICE(id, severity, traits, function) \
  {id, Row::Source::kCheck, Severity::severity, Alert::kNever, traits},
#include "crmd/health/rows.inc"
};

}  // namespace

std::span<const Row> table() {
  return kTable;
}

const Row* find_row(std::string_view id) {
  const Row* found = std::ranges::find(kTable, id, &Row::id);
  return found == std::end(kTable) ? nullptr : found;
}

}  // namespace systole::crmd::health
