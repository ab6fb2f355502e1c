#include "crmd/core/operations/old_levels/unseen_migrations.h"

#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/migration_targets.h"
#include "crmd/core/operations/old_levels/migration_guards.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

/// Rules and references are not followed, so this may be true too often.
bool may_allow_migration(xml::Element owner) {
  if (!owner) return false;
  for (const xml::Element set : owner.children("meta_attributes")) {
    if (set.attribute("id-ref")) return true;
    for (const xml::Element pair : set.children("nvpair")) {
      if (pair.attribute("id-ref")) return true;
      if (pair.attribute("name") != "allow-migrate") continue;
      if (base::parse_bool(pair.attribute_or("value", "")).value_or(true)) return true;
    }
  }
  return false;
}

std::set<std::string_view> migrating_primitives(xml::Element configuration) {
  std::set<std::string_view> ids;
  const xml::Element resources = configuration.first_child("resources");
  if (!resources) return ids;
  std::vector open = {
      std::pair(resources, may_allow_migration(configuration.first_child("rsc_defaults")))};
  while (!open.empty()) {
    const auto [parent, inherited] = open.back();
    open.pop_back();
    for (const xml::Element child : parent.children()) {
      const bool allowed = inherited || may_allow_migration(child);
      if (!child.is("primitive")) {
        open.emplace_back(child, allowed);
        continue;
      }
      const auto model = child.attribute("template");
      if (allowed || (model && may_allow_migration(resources.first_child("template", *model)))) {
        ids.insert(child.id());
      }
    }
  }
  return ids;
}

bool has_only_a_probe(xml::Element record) {
  for (const xml::Element entry : record.children("lrm_rsc_op")) {
    if (entry.attribute("operation") != "monitor" || is_pending(entry)) return false;
  }
  return static_cast<bool>(record.first_child("lrm_rsc_op"));
}

}  // namespace

void reprobe_unseen_migrations(const OperationContext& state, const std::string& node) {
  if (has_interlock(state.agreement)) return;
  const xml::Element cib = state.replica.document.root();
  const xml::Element status = cib.first_child("status");
  const std::set<std::string_view> migrating =
      migrating_primitives(cib.first_child("configuration"));
  if (!status || migrating.empty()) return;
  std::set<std::string_view> known;
  std::vector<std::pair<std::string_view, std::string_view>> absences;
  for (const xml::Element other : status.children("node_state")) {
    const xml::Element records = recorded_resources(state.replica, other.id());
    if (!records) continue;
    for (const xml::Element record : records.children("lrm_resource")) {
      if (!migrating.contains(record.id().substr(0, record.id().find(':')))) continue;
      if (is_recorded_as_active(record) || (other.id() == node && has_result(record))) {
        known.insert(record.id());
      } else if (other.id() != node && has_only_a_probe(record) && !may_be_running(record)) {
        absences.emplace_back(other.attribute_or("uname", other.id()), record.id());
      }
    }
  }
  for (const auto& [target, resource] : absences) {
    if (!known.contains(resource)) reprobe_on(state, std::string(target), std::string(resource));
  }
}

void reprobe_after_late_migration(const OperationContext& state, const Operation& operation) {
  if (operation.task != "migrate_to" || state.agreement.level >= 4) return;
  reprobe_targets_of_refreshed(state, operation.node_id, operation.resource);
}

void repeat_overtaken_probe(const OperationContext& state, const Operation& operation) {
  if (has_interlock(state.agreement)) return;
  if (!is_probe(operation) || is_connection(operation)) return;
  if (is_recorded_as_pending(state.replica, operation)) return;
  const xml::Element status = state.replica.document.root().first_child("status");
  if (!status) return;
  for (const xml::Element node : status.children("node_state")) {
    const xml::Element record = recorded_resource(state.replica, node.id(), operation.resource);
    if (!record) continue;
    for (const xml::Element entry : record.children("lrm_rsc_op")) {
      const bool leads_here = entry.attribute("operation") == "migrate_to" &&
                              entry.attribute("migrate_target") == operation.node;
      if (leads_here) return reprobe_on(state, operation.node, operation.resource);
    }
  }
}

}  // namespace systole::crmd
