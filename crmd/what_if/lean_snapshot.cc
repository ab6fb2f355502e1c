#include "crmd/what_if/lean_snapshot.h"

#include <algorithm>

#include "policy/digest/digest.h"
#include "policy/status/history_keys.h"
#include "policy/status/queries.h"

namespace systole::crmd::what_if {

namespace {

/// The planner takes this digest of a saved CIB as a match.
constexpr model::Text kMatchingDigest = "****";

bool is_only_probed(const model::HistoryResource& entry) {
  if (entry.operations.size() != 1 || entry.shutdown_lock != 0) return false;
  const model::HistoryOperation& op = entry.operations.front();
  return op.operation == "monitor" && op.interval_ms == 0 && op.rc == policy::rc::kNotRunning &&
         op.status == policy::op_status::kDone &&
         policy::expected_rc(op) == policy::rc::kNotRunning;
}

bool has_migrated(const policy::Resource& resource) {
  return std::ranges::any_of(resource.history, [](const policy::HistoryLink& link) {
    return std::ranges::any_of(link.entry->operations, [](const model::HistoryOperation& op) {
      return op.operation == "migrate_to";
    });
  });
}

/// Probes tell which instance of a clone belongs to a node, whether a migration may have reached
/// its target, and whether a resource that does not need fencing may start before it.
bool depends_on_probes(const policy::Status& status, model::Text name) {
  const auto id = policy::find_resource(status, name);
  if (!id || policy::clone_of(status, *id)) return true;
  const policy::Resource& resource = status.resource(*id);
  return resource.removed || resource.allow_migrate || has_migrated(resource) ||
         (status.options.fencing_enabled && !resource.needs_fencing());
}

void mask_matching_digests(const policy::Status& status, model::Snapshot& lean) {
  // In a saved CIB the planner also overlooks changed secrets, which matters only for a mismatch.
  lean.from_file = true;
  for (std::uint32_t i = 0; i < status.resources.size(); ++i) {
    for (const policy::HistoryLink& link : status.resources[i].history) {
      const model::NodeState* state = status.node(link.node).state;
      if (state == nullptr || !policy::is_active_on(status.resources[i], link.node)) continue;
      const auto at_state = static_cast<std::size_t>(state - status.snapshot->states.data());
      const auto at_entry = static_cast<std::size_t>(link.entry - state->history.data());
      if (at_entry >= state->history.size()) continue;
      for (model::HistoryOperation& op : lean.states[at_state].history[at_entry].operations) {
        const auto verdict = compare_digests(status, policy::RscId(i), link.node, op);
        if (verdict == policy::DigestVerdict::kMatch) op.digest = kMatchingDigest;
      }
    }
  }
}

void drop_probes(const policy::Status& status, model::Snapshot& lean) {
  for (model::NodeState& state : lean.states) {
    std::erase_if(state.history, [&](const model::HistoryResource& entry) {
      return is_only_probed(entry) && !depends_on_probes(status, entry.id);
    });
  }
  // Otherwise the next plan would probe again. The first value of the first such set wins.
  model::AttributeSets& sets = lean.cluster_properties;
  auto set = std::ranges::find(sets, "cib-bootstrap-options", &model::AttributeSet::id);
  if (set == sets.end()) {
    set = sets.insert(set, {.id = "cib-bootstrap-options", .score = {}, .rule = {}, .values = {}});
  }
  set->values.insert(set->values.begin(), {"enable-startup-probes", "false"});
}

}  // namespace

model::Snapshot lean_snapshot(const policy::Status& status) {
  model::Snapshot lean = *status.snapshot;
  mask_matching_digests(status, lean);
  // A failure can bring a remote node online, which is then probed. So is a pending node.
  const auto may_be_probed = [](const policy::Node& node) {
    return node.is_remote_kind() || node.pending;
  };
  if (std::ranges::none_of(status.nodes, may_be_probed)) drop_probes(status, lean);
  return lean;
}

}  // namespace systole::crmd::what_if
