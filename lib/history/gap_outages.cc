// The part of OutageTracker that bridges the gaps of the history.
#include <map>
#include <string>

#include "lib/history/activity.h"
#include "lib/history/outages.h"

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

/// What the status of `cib` shows on the nodes that are online: by node, then by resource.
std::map<std::string, std::map<std::string, Activity>> activities_in(xml::Element cib) {
  std::map<std::string, std::map<std::string, Activity>> activities;
  const xml::Element status = cib.first_child("status");
  if (!status) return activities;
  for (const xml::Element node : status.children("node_state")) {
    if (node.attribute("in_ccm") != "true") continue;
    auto& on_node = activities[std::string(node.attribute_or("uname", node.id()))];
    const xml::Element lrm = node.first_child("lrm");
    const xml::Element resources = lrm ? lrm.first_child("lrm_resources") : xml::Element();
    if (!resources) continue;
    for (const xml::Element resource : resources.children("lrm_resource")) {
      if (resource.attribute("class") != "stonith" && !awaits_probe(resource)) {
        on_node.emplace(resource.id(), activity_of(resource, Pending::kDone));
      }
    }
  }
  return activities;
}

}  // namespace

void OutageTracker::add_gap(Period gap, xml::Element cib) {
  settle_members(gap.begin);
  for (const auto& [name, node] : nodes_.all()) {
    if (!nodes_.is_apart(name)) continue;
    for (auto& [subject, log] : services_) log.instances().suspect(name, {node.seen, gap.end});
  }
  if (!cib) return nodes_.forget(gap.end);
  const auto activities = activities_in(cib);
  for (auto& [subject, log] : services_) {
    for (const std::string& node : log.instances().nodes()) {
      log.instances().doubt(
          node,
          {.since = last_sure_of(node, gap.begin), .down_since = gap.end, .is_from_gap = true});
      if (activities.contains(node) && cib.attribute("have-quorum") == "1") {
        log.instances().note_back(node, gap.end);
      }
    }
  }
  nodes_.forget(gap.end);
  for (const auto& [node, resources] : activities) {
    for (const auto& [id, activity] : resources) {
      for (const bool role : {false, true}) {
        if (role ? activity == Activity::kPromoted : activity != Activity::kInactive) {
          service({id, role}).instances().found(node, gap.end, gap.begin);
        } else if (const auto known = services_.find({id, role}); known != services_.end()) {
          known->second.instances().is_gone({node, {}, gap.end}, true);
        }
      }
    }
  }
}

}  // namespace systole::history
