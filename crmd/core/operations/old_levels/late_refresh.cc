#include "crmd/core/operations/old_levels/late_refresh.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/offline_records.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"

namespace systole::crmd {
namespace {

/// The kept records that no result has replaced.
std::vector<xml::Document> missing_records(const OperationContext& state) {
  std::vector<xml::Document> missing;
  for (const auto& [id, text] : state.operations.kept_records) {
    const xml::Element current = recorded_resource(state.replica, node_id(state.self()), id);
    if (current && has_result(current)) continue;
    if (auto kept = xml::Document::parse(text)) missing.push_back(*std::move(kept));
  }
  return missing;
}

}  // namespace

void keep_own_records(const OperationContext& state) {
  if (has_interlock(state.agreement)) return;
  const xml::Element records = recorded_resources(state.replica, node_id(state.self()));
  if (!records) return;
  for (const xml::Element record : records.children("lrm_resource")) {
    const std::string id(record.id());
    if (is_recorded_as_active(record)) {
      state.operations.kept_records[id] = xml::Document::copy_of(record).compact();
    } else if (has_result(record)) {
      state.operations.kept_records.erase(id);
    }
  }
}

bool has_unrecorded_services(const OperationContext& state) {
  return !has_interlock(state.agreement) &&
         std::ranges::any_of(missing_records(state), [](const xml::Document& record) {
           return may_outlast_manager(record.root());
         });
}

void restore_own_records(const OperationContext& state) {
  if (has_interlock(state.agreement)) return;
  const std::string self = node_id(state.self());
  const xml::Document status = xml::Document::create("status");
  xml::Element entry = status.root().append("node_state");
  entry.set_attribute("id", self);
  xml::Element lrm = entry.append("lrm");
  lrm.set_attribute("id", self);
  xml::Element records = lrm.append("lrm_resources");
  for (const xml::Document& kept : missing_records(state)) records.append_copy(kept.root());
  state.operations.kept_records.clear();
  if (records.first_child()) request_status_change(state, status);
}

void doubt_own_failures(const OperationContext& state) {
  if (has_interlock(state.agreement)) return;
  const xml::Element records = recorded_resources(state.replica, node_id(state.self()));
  if (!records) return;
  const xml::Document status = xml::Document::create("status");
  xml::Element lrm = append_node_state(state.replica, status.root(), state.self()).append("lrm");
  lrm.set_attribute("id", node_id(state.self()));
  const xml::Element doubts = lrm.append("lrm_resources");
  for (const xml::Element record : records.children("lrm_resource")) {
    if (may_outlast_manager(record) && !is_recorded_as_active(record)) append_doubt(doubts, record);
  }
  if (doubts.first_child()) request_status_change(state, status);
}

xml::Document doubts_after_refresh(const OperationContext& state, const std::string& node,
                                   std::string_view resource) {
  xml::Document status = xml::Document::create("status");
  if (has_interlock(state.agreement)) return status;
  if (state.agreement.level < 4 || remote_node_of(state.replica, node).empty()) return status;
  const xml::Element records = recorded_resources(state.replica, node);
  if (!records || node_state(state.replica, node).attribute("in_ccm") != "true") return status;
  xml::Element entry = status.root().append("node_state");
  entry.set_attribute("id", node);
  xml::Element lrm = entry.append("lrm");
  lrm.set_attribute("id", node);
  const xml::Element doubts = lrm.append("lrm_resources");
  for (const xml::Element record : records.children("lrm_resource")) {
    if (!resource.empty() && record.id() != resource) continue;
    // A failed stop does not count, because a refresh is the way to clear it.
    const xml::Element last = record.first_child("lrm_rsc_op");
    const bool still_doubted = was_doubted(record) && (!last || is_pending(last));
    if (is_recorded_as_active(record) || still_doubted) append_doubt(doubts, record);
  }
  if (!doubts.first_child()) entry.remove();
  return status;
}

}  // namespace systole::crmd
