// The part of OutageTracker that bridges the gaps of the history.
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/strings.h"
#include "lib/history/activity.h"
#include "lib/history/outages.h"
#include "lib/model/execution.h"

namespace systole::history {
namespace {

/// Such a record does not tell whether the resource runs.
bool awaits_probe(xml::Element lrm_resource) {
  for (const xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    if (entry.attribute("operation") != "monitor" || entry.attribute("call-id") != "-1") {
      return false;
    }
  }
  return true;
}

bool is_pending(xml::Element lrm_resource, std::string_view operation) {
  for (const xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    if (entry.attribute("operation") == operation && entry.attribute("call-id") == "-1")
      return true;
  }
  return false;
}

/// Whether the newest operation has a failure that the service is likely to survive until its stop.
bool has_harmless_failure(xml::Element lrm_resource) {
  const auto number_in = [](xml::Element entry, std::string_view name) {
    return base::parse_integer<std::int64_t>(entry.attribute_or(name, "")).value_or(-1);
  };
  xml::Element newest;
  for (const xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    const std::int64_t call = number_in(entry, "call-id");
    if (call < 0 && entry.attribute("operation") != "monitor") return false;
    if (!newest || call > number_in(newest, "call-id")) newest = entry;
  }
  if (!newest) return false;
  const std::string_view operation = newest.attribute_or("operation", "");
  if (operation == "start" || operation == "stop" || operation == "demote") return false;
  // The monitor of a connection has no agent, and reports a broken connection as an error.
  const bool is_connection = lrm_resource.attribute("provider") == "pacemaker" &&
                             lrm_resource.attribute("type") == "remote";
  if (is_connection && operation == "monitor") return false;
  return operation == "migrate_to" ||
         number_in(newest, "op-status") == static_cast<int>(model::ExecutionStatus::kError);
}

/// What the status says about one role of a resource on one node.
enum class Evidence : std::uint8_t { kNone, kRuns, kMayRun, kEnded };

Evidence evidence_in(xml::Element lrm_resource, bool promoted_role) {
  if (awaits_probe(lrm_resource)) return Evidence::kNone;
  const Activity activity = activity_of(lrm_resource, Pending::kDone);
  if (activity >= (promoted_role ? Activity::kPromoted : Activity::kActive)) return Evidence::kRuns;
  // A service that migrates arrives before its target says so.
  if (!promoted_role &&
      (is_pending(lrm_resource, "migrate_from") || has_harmless_failure(lrm_resource))) {
    return Evidence::kMayRun;
  }
  // A reload is recorded as a start or a promotion, so only its result tells which it was.
  return is_pending(lrm_resource, promoted_role ? "promote" : "start") ? Evidence::kNone
                                                                       : Evidence::kEnded;
}

/// The `lrm_resource` elements of the nodes that are online in `cib`, by node.
std::map<std::string, std::vector<xml::Element>> records_in(xml::Element cib) {
  std::map<std::string, std::vector<xml::Element>> records;
  const xml::Element status = cib.first_child("status");
  if (!status) return records;
  for (const xml::Element node : status.children("node_state")) {
    if (node.attribute("in_ccm") != "true") continue;
    auto& on_node = records[std::string(node.attribute_or("uname", node.id()))];
    const xml::Element lrm = node.first_child("lrm");
    const xml::Element resources = lrm ? lrm.first_child("lrm_resources") : xml::Element();
    if (!resources) continue;
    for (const xml::Element resource : resources.children("lrm_resource")) {
      if (resource.attribute("class") != "stonith") on_node.push_back(resource);
    }
  }
  return records;
}

}  // namespace

void OutageTracker::add_quiet(xml::Element cib) {
  for (const auto& [node, resources] : records_in(cib)) {
    for (const xml::Element resource : resources) {
      for (const bool role : {false, true}) {
        if (evidence_in(resource, role) != Evidence::kRuns) continue;
        InstanceLog& instances = service({std::string(resource.id()), role}).instances();
        if (!instances.known_since()) instances.presume(node);
      }
    }
  }
}

void OutageTracker::add_gap(Period gap, xml::Element cib) {
  settle_members(gap.begin);
  for (const auto& [name, node] : nodes_.all()) {
    if (!nodes_.is_apart(name)) continue;
    for (auto& [subject, log] : services_) log.instances().suspect(name, {node.seen, gap.end});
  }
  if (!cib) return nodes_.forget(gap.end);
  const auto records = records_in(cib);
  for (auto& [subject, log] : services_) {
    for (const std::string& node : log.instances().nodes()) {
      log.instances().doubt(
          node,
          {.since = last_sure_of(node, gap.begin), .down_since = gap.end, .is_from_gap = true});
      if (records.contains(node) && cib.attribute("have-quorum") == "1") {
        log.instances().note_back(node, gap.end);
      }
    }
  }
  nodes_.forget(gap.end);
  for (const auto& [node, resources] : records) {
    for (const xml::Element resource : resources) {
      const std::string id(resource.id());
      for (const bool role : {false, true}) {
        const Evidence evidence = evidence_in(resource, role);
        if (evidence == Evidence::kNone) continue;
        if (evidence != Evidence::kEnded) {
          InstanceLog& instances = service({id, role}).instances();
          instances.found(node, gap.end, gap.begin);
          if (evidence == Evidence::kMayRun) instances.doubt(node, {.since = gap.end});
        } else if (const auto known = services_.find({id, role}); known != services_.end()) {
          known->second.instances().is_gone({node, {}, gap.end}, true);
        }
      }
    }
  }
}

}  // namespace systole::history
