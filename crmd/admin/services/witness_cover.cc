#include "crmd/admin/services/witness_cover.h"

#include <algorithm>

#include "crmd/admin/change/witness_consent.h"
#include "crmd/facts/witness_reports.h"
#include "lib/base/strings.h"
#include "lib/model/witness.h"

namespace systole::crmd::services {
namespace {

bool states_consent(xml::Element configuration, std::string_view id) {
  const auto primitive = change::find_resource(configuration, id);
  return primitive && change::value_of(*primitive, change::kMeta, model::kWitnessConsent);
}

bool can_fence_without_witness(xml::Element root, const facts::Source& source) {
  const auto snapshot = source.read_snapshot(root, false);
  return snapshot && facts::has_devices_beside_witness(
                         {root, facts::cluster_nodes(*snapshot), source.sbd().value_or({}).value});
}

}  // namespace

void cover_by_witness(xml::Element configuration, const std::vector<Difference>& differences,
                      bool is_asked) {
  if (!cib::has_witness(configuration.parent())) return;
  const cib::WitnessScope scope = cib::read_witness_scope(configuration.parent());
  for (const Difference& each : differences) {
    if (each.is_removal() || have_same_members(each.before, each.after)) continue;
    const Service written = read_service(configuration, each.after.name).value_or({});
    std::vector<std::string> programs;
    bool can_be_covered = true;
    for (const cib::UncoveredResource& resource : scope.uncovered) {
      if (written.existing(resource.id) == nullptr) continue;
      programs.push_back(resource.id);
      if (!resource.needs_only_consent || resource.is_denied ||
          (resource.has_unknown_agent && !is_asked))
        can_be_covered = false;
    }
    if (can_be_covered) change::give_witness_consent(configuration, programs);
  }
}

bool review_witness_cover(change::Preview& preview) {
  const xml::Element before = preview.cib.root();
  if (!cib::has_witness(before)) return true;
  std::vector<std::string> programs;
  for (const xml::Element each : change::elements_in(preview.configuration.root())) {
    if (each.is("primitive") && change::value_of(each, change::kMeta, model::kWitnessConsent) &&
        !states_consent(before.first_child("configuration"), each.id()))
      programs.emplace_back(each.id());
  }
  if (!programs.empty()) preview.warnings.push_back(change::witness_consent_sentence(programs));

  const xml::Document after = xml::Document::create("cib");
  after.root().append_copy(preview.configuration.root());
  const cib::WitnessScope known = cib::read_witness_scope(before);
  std::vector<std::string> clauses;
  bool lacks_only_consent = true;
  for (const cib::UncoveredResource& each : cib::read_witness_scope(after.root()).uncovered) {
    if ((each.needs_only_consent && (!each.has_unknown_agent || each.is_denied)) ||
        std::ranges::count(known.uncovered, each) > 0)
      continue;
    clauses.push_back(change::uncovered_clause(each));
    lacks_only_consent = lacks_only_consent && each.needs_only_consent;
  }
  if (clauses.empty()) return true;
  if (can_fence_without_witness(before, preview.source)) {
    for (const std::string& clause : clauses)
      preview.warnings.push_back(clause + ", so every failover will wait for a fence device.");
    return true;
  }
  preview.object(clauses);
  if (lacks_only_consent) {
    preview.advice = base::cat(
        "Systole does not know this agent, so --yes does not confirm it. Run the command without "
        "--yes.\nOr add --force, and then set ",
        model::kWitnessConsent, "=true for the resource.");
    return false;
  }
  preview.advice =
      "No service would fail over. Keep the data on a --mirror, or first add a power device or "
      "sbd with a disk;\nsee systole fence add --help. To go on anyway, add --force.";
  return false;
}

}  // namespace systole::crmd::services
