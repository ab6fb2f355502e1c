#include "crmd/core/operations/kept_services.h"

#include <set>
#include <string>
#include <vector>

#include "crmd/core/attributes/attributes.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/node_entries.h"
#include "crmd/core/operations/track_records.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/model/plan_units.h"
#include "lib/model/spared_nodes.h"

namespace systole::crmd {
namespace {

constexpr std::size_t kMostNamedServices = 5;

/// Empty unless the node is down and has claims.
std::string kept_services_text(const interlock::Ledger& ledger, const std::string& node) {
  const auto row = ledger.rows.find(node);
  if (row == ledger.rows.end() || row->second.state != interlock::Row::State::kDown) return {};
  std::set<std::string> ids;
  for (const auto& [id, claim] : row->second.claims) {
    const bool is_mistake = claim.deleted && !claim.has_run;
    if (claim.level != interlock::Level::kNone && !is_mistake)
      ids.emplace(model::without_instance(id));
  }
  std::vector<std::string> names(ids.begin(), ids.end());
  if (names.size() <= kMostNamedServices) return base::join(names, ", ");
  names.resize(kMostNamedServices);
  return base::cat(base::join(names, ", "), " and ", ids.size() - names.size(), " more");
}

/// An unknown node keeps the attribute that it has.
void store_kept_services(const OperationContext& state, xml::Element entry) {
  const std::string name(entry.attribute_or("uname", ""));
  if (!state.ledger.rows.contains(name) || !quotable(entry.id())) return;
  const std::string id = base::cat(model::kKeptServicesAttribute, "-", entry.id());
  const bool is_stored = static_cast<bool>(entry.first_child("instance_attributes", id));
  const std::string kept = kept_services_text(state.ledger, name);
  if (is_stored && kept.empty()) {
    request_deletion(state, base::cat("/cib/configuration/nodes/node[@id='", entry.id(),
                                      "']/instance_attributes[@id='", id, "']"));
  }
  if (is_stored || kept.empty() || state.boot.watchdog == Milliseconds::zero()) return;
  const xml::Document node = xml::Document::create("node");
  node.root().set_attribute("id", entry.id());
  xml::Element set = node.root().append("instance_attributes");
  set.set_attribute("id", id);
  xml::Element pair = set.append("nvpair");
  pair.set_attribute("id", id + "-value");
  pair.set_attribute("name", model::kKeptServicesAttribute);
  pair.set_attribute("value", kept);
  message::CibChange change;
  change.now = state.now;
  change.request.operation = "cib_modify";
  change.request.section = "nodes";
  change.request.input = node.compact();
  change.request.client = "crmd";
  state.multicast(change);
}

}  // namespace

void show_kept_services(const OperationContext& state) {
  if (!keeps_track_records(state)) return;
  const std::string attribute(model::kKeptServicesAttribute);
  const bool could_fence = fencing_enabled(state.replica);
  for (const auto& [node, peer] : state.members.peers) {
    const std::string name = node_name(state.replica, node);
    const std::string kept = could_fence ? kept_services_text(state.ledger, name) : "";
    if (kept == state.attributes.table.value(attribute, name).value_or("")) continue;
    if (kept.empty()) {
      delete_attribute(state, name, attribute);
    } else {
      set_attribute(state, name, attribute, kept);
    }
  }
  if (!state.replica.quorate || coordinator_of(state.agreement, state.members) != state.self())
    return;
  for (const xml::Element entry : node_entries(state.replica)) store_kept_services(state, entry);
}

}  // namespace systole::crmd
