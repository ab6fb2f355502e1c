#include "tests/simulation/skipped_plans.h"

#include <vector>

#include "crmd/core/attributes/planned_attributes.h"
#include "crmd/shell/adapters/plan_calculation.h"
#include "lib/base/result.h"
#include "lib/cib_model/graph_writer.h"
#include "lib/xml/document.h"

namespace systole::simulation {
namespace {

std::vector<xml::Element> unplanned_attributes(xml::Element cib) {
  std::vector<xml::Element> pairs;
  const xml::Element status = cib.first_child("status");
  if (!status) return pairs;
  for (const xml::Element node : status.children("node_state")) {
    const xml::Element sets = node.first_child("transient_attributes");
    if (!sets) continue;
    for (const xml::Element set : sets.children("instance_attributes")) {
      for (const xml::Element pair : set.children("nvpair")) {
        if (!crmd::plans_may_read(cib, pair.attribute_or("name", ""))) pairs.push_back(pair);
      }
    }
  }
  return pairs;
}

base::Result<std::string> graph_for(xml::Element cib, const cib_model::ReadOptions& reading) {
  const base::Result<model::Snapshot> snapshot = cib_model::read_snapshot(cib, reading);
  if (!snapshot) return snapshot.error();
  return cib_model::graph_text(crmd::calculate_plan(*snapshot).graph, xml::Layout::kCompact);
}

}  // namespace

std::string compare_skipped_plan(xml::Element cib, const cib_model::ReadOptions& reading) {
  if (unplanned_attributes(cib).empty()) return {};
  const xml::Document reduced = xml::Document::copy_of(cib);
  for (xml::Element pair : unplanned_attributes(reduced.root())) pair.remove();
  const base::Result<std::string> with = graph_for(cib, reading);
  const base::Result<std::string> without = graph_for(reduced.root(), reading);
  if (!with) return with.error().message;
  if (!without) return without.error().message;
  return *with == *without ? "" : "an attribute for which no plan is made changes the plan";
}

}  // namespace systole::simulation
