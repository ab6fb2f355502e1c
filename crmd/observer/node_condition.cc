#include "crmd/observer/node_condition.h"

#include <algorithm>
#include <functional>

#include "lib/base/strings.h"
#include "lib/cib/attribute_sets.h"
#include "lib/model/failure_policy.h"
#include "lib/model/readiness.h"
#include "lib/model/voter.h"
#include "lib/xml/xpath.h"

namespace systole::observer {
namespace {

constexpr const char* kInMaintenance = "is in maintenance";
/// A service that has run for this long since its failure has recovered.
constexpr std::int64_t kRecoveredSeconds = 120;

cib::Values values_of(xml::Element configuration, xml::Element owner, std::string_view kind) {
  cib::Values values;
  if (!owner) return values;
  for (const xml::Element set : cib::ranked_sets(configuration, owner, kind)) {
    if (!set.first_child("rule")) cib::collect_values(configuration, set, values);
  }
  return values;
}

bool is_true(std::string_view value) {
  return base::parse_bool(value).value_or(false);
}

void add_pause(cib::Values& attributes, NodeCondition& condition) {
  if (is_true(attributes["standby"])) condition.pause = "is drained";
  if (is_true(attributes["maintenance"])) condition.pause = kInMaintenance;
}

/// An address or a mount takes its settings from the CIB, so its failure accuses no changed file.
bool may_fail_by_a_file(const Service& service, std::string_view id) {
  const auto member = std::ranges::find(service.members, id, &Member::id);
  return member != service.members.end() && member->kind != Member::Kind::kAddress &&
         member->kind != Member::Kind::kMount;
}

}  // namespace

NodeCondition read_configured_condition(xml::Element configuration, const std::string& node) {
  cib::Values properties =
      values_of(configuration, configuration.first_child("crm_config"), "cluster_property_set");
  NodeCondition condition{.follows = is_true(properties[model::kFollowProperty])};
  const auto pairs = xml::xpath(configuration, ".//meta_attributes/nvpair[@name='maintenance']");
  for (const xml::Element each : pairs.value_or({})) {
    if (is_true(each.attribute_or("value", ""))) condition.pause = "has a service in maintenance";
  }
  if (is_true(properties["maintenance-mode"])) condition.pause = kInMaintenance;
  for (const xml::Element each : xml::xpath(configuration, "nodes/node").value_or({})) {
    cib::Values attributes = values_of(configuration, each, "instance_attributes");
    const bool only_votes = is_true(attributes[model::kOnlyVotesAttribute]);
    if (!only_votes && each.attribute("type") != "remote") ++condition.compared_nodes;
    if (each.attribute("uname") != node) continue;
    condition.only_votes = only_votes;
    add_pause(attributes, condition);
  }
  return condition;
}

void add_present_condition(xml::Element node_state, const std::vector<Service>& services,
                           const std::set<std::string>& active, std::int64_t now,
                           NodeCondition& condition) {
  constexpr std::string_view kPrefix = "last-failure-";
  cib::Values attributes =
      values_of(node_state, node_state.first_child("transient_attributes"), "instance_attributes");
  add_pause(attributes, condition);
  for (const Service& service : services) {
    const auto is_active = [&](const Member& each) { return active.contains(each.id); };
    if (std::ranges::all_of(service.members, is_active))
      condition.whole_services.insert(service.name);
  }
  for (const auto& [name, value] : attributes) {
    if (!name.starts_with(kPrefix) || name.ends_with(model::kStreakSuffix)) continue;
    const std::string id(name.substr(kPrefix.size(), name.find('#') - kPrefix.size()));
    const auto service = std::ranges::find_if(services, std::bind_back(may_fail_by_a_file, id));
    if (service == services.end()) continue;
    condition.failed_services.insert(service->name);
    condition.failures.insert(base::cat(name, " ", value));
    const std::int64_t time = base::parse_integer<std::int64_t>(value).value_or(0);
    if (!active.contains(id) || time > now - kRecoveredSeconds) condition.is_failing = true;
  }
}

}  // namespace systole::observer
