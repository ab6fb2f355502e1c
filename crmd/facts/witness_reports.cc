#include "crmd/facts/witness_reports.h"

#include <algorithm>

#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/cib/witness_scope.h"
#include "policy/view/leases.h"
#include "policy/view/witness.h"

namespace systole::crmd::facts {
namespace {

std::string_view witness_attribute_of(xml::Element node_state) {
  const xml::Element attributes = node_state.first_child("transient_attributes");
  if (!attributes) return {};
  for (const xml::Element set : attributes.children("instance_attributes")) {
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("name") == model::kWitnessAttribute) return pair.attribute_or("value", "");
    }
  }
  return {};
}

void add_coverage(xml::Element cib, const std::vector<std::string>& nodes,
                  policy::view::Witness& witness) {
  for (const cib::UncoveredResource& each : cib::read_witness_scope(cib).uncovered)
    witness.uncovered.push_back({each.id, each.reason, each.needs_only_consent});
  witness.has_devices = has_devices_beside_witness(FenceRoutes(cib, nodes, {}));
}

}  // namespace

std::map<std::string, std::optional<model::WitnessReport>> read_witness_reports(xml::Element cib) {
  std::map<std::string, std::optional<model::WitnessReport>> reports;
  const xml::Element status = cib.first_child("status");
  if (!status) return reports;
  for (const xml::Element state : status.children("node_state")) {
    const std::string_view controller = state.attribute_or("crmd", "offline");
    if (controller == "offline" || controller == "0" || state.attribute("in_ccm") == "false")
      continue;
    reports.emplace(state.attribute_or("uname", ""),
                    model::parse_witness_report(witness_attribute_of(state)));
  }
  return reports;
}

bool has_devices_beside_witness(const FenceRoutes& fencing) {
  return std::ranges::none_of(fencing.fencers(), [&](const auto& fencer) {
    // With a witness, both sides of a split have quorum.
    return fencing.device_routes(fencer.first, {.watchdog_proves = false}).empty();
  });
}

std::vector<std::string> witness_winners(const policy::Status& status,
                                         const policy::view::View& view,
                                         const FenceRoutes& fencing) {
  if (!fencing.has_witness()) return {};
  const std::string& a = fencing.fencers().begin()->first;
  const std::string& b = fencing.fencers().rbegin()->first;
  std::vector<std::string> able;
  if (fencing.witness_refusal(b, {.with_faults = true}).empty()) able.push_back(a);
  if (fencing.witness_refusal(a, {.with_faults = true}).empty()) able.push_back(b);
  std::vector<std::string> serving = able;
  std::erase_if(serving, [&](const std::string& node) {
    return std::ranges::none_of(view.services, [&](const policy::view::Service& service) {
      return std::ranges::count(view.resources[service.main].nodes, node) > 0 &&
             policy::view::needs_lease(status, service.name);
    });
  });
  return serving.empty() ? able : serving;
}

std::string find_shared_link(const policy::Status& status) {
  for (const policy::Node& node : status.nodes) {
    const auto report =
        model::parse_witness_report(node.attributes.value_or(model::kWitnessAttribute, ""));
    if (report && !report->shared_link.empty()) return report->shared_link;
  }
  return "";
}

void add_witness_status(xml::Element cib, const std::optional<corosync_conf::Settings>& corosync,
                        policy::view::View& view) {
  policy::view::Witness witness;
  for (const std::string_view url :
       base::split(cib::property_text(cib, model::kWitnessProperty), ", "))
    witness.urls.emplace_back(url);
  auto reports = read_witness_reports(cib);
  std::vector<std::string> nodes;
  for (const policy::view::Node& node : view.nodes) {
    if (node.kind != policy::NodeKind::kCluster) continue;
    nodes.push_back(node.name);
    const auto& report = reports[node.name];
    if (report && node.state == policy::view::NodeState::kOnline)
      witness.reports.emplace(node.name, *report);
  }
  if (witness.urls.empty() && witness.reports.empty()) return;
  // A configuration that has never run names no nodes.
  if (nodes.empty() && corosync) {
    for (const corosync_conf::Node& node : corosync->nodes) nodes.push_back(node.name);
  }
  witness.node_count = nodes.size();
  if (!view.partial) add_coverage(cib, nodes, witness);
  add_witness(std::move(witness), view);
}

}  // namespace systole::crmd::facts
