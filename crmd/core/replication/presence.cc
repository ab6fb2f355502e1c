#include "crmd/core/replication/presence.h"

#include <set>
#include <unordered_map>

#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "lib/history/activity.h"

namespace systole::crmd {
namespace {

using history::Activity;
using history::activity_of;
using history::Pending;

/// The `lrm_resources` of the online nodes other than `node_id`. For a partition without quorum,
/// the nodes that it has lost are more likely the ones that go on running.
std::vector<xml::Element> resources_elsewhere(const Replica& replica, std::string_view node_id) {
  std::vector<xml::Element> lists;
  const xml::Element status = replica.document.root().first_child("status");
  if (!status) return lists;
  for (const xml::Element node : status.children("node_state")) {
    if (node.id() == node_id || (replica.quorate && node.attribute("in_ccm") != "true")) continue;
    if (const xml::Element list = recorded_resources(replica, node.id())) lists.push_back(list);
  }
  return lists;
}

void add_elsewhere(history::Presence& presence, xml::Element lrm_resource) {
  const Activity activity = activity_of(lrm_resource);
  presence.active_elsewhere = presence.active_elsewhere || activity != Activity::kInactive;
  presence.promoted_elsewhere = presence.promoted_elsewhere || activity == Activity::kPromoted;
}

history::Presence own_presence(xml::Element lrm_resource, Pending pending) {
  const Activity activity = lrm_resource ? activity_of(lrm_resource, pending) : Activity::kInactive;
  return {.active = activity != Activity::kInactive, .promoted = activity == Activity::kPromoted};
}

/// A monitor keeps the number of its first run, so its failure may seem older than a later reload.
bool has_failed_monitor(xml::Element resource) {
  for (const xml::Element entry : resource.children("lrm_rsc_op")) {
    const bool recurs = entry.id() == entry.attribute("operation_key") &&
                        entry.attribute_or("interval", "0") != "0";
    if (recurs && entry.attribute("call-id") != "-1" &&
        history::activity_after(entry) == Activity::kInactive)
      return true;
  }
  return false;
}

void add_instances(history::RollCall& call, const std::string& node, xml::Element resources) {
  if (!resources) return;
  for (const xml::Element resource : resources.children("lrm_resource")) {
    const Activity activity = activity_of(resource, Pending::kIgnored);
    if (activity == Activity::kInactive || activity != activity_of(resource, Pending::kDone) ||
        resource.attribute("class") == "stonith" || has_failed_monitor(resource)) {
      continue;
    }
    call.instances.push_back({node, std::string(resource.id()), activity == Activity::kPromoted});
  }
}

}  // namespace

history::Presence presence_of(const Replica& replica, std::string_view node_id,
                              std::string_view resource) {
  history::Presence presence =
      own_presence(recorded_resource(replica, node_id, resource), Pending::kIgnored);
  for (const xml::Element list : resources_elsewhere(replica, node_id)) {
    if (const xml::Element other = list.first_child("lrm_resource", resource)) {
      add_elsewhere(presence, other);
    }
  }
  return presence;
}

std::vector<history::HostedResource> hosted_resources(const Replica& replica,
                                                      std::string_view node_id,
                                                      history::NodeChange::Kind kind) {
  // What a node is stopping when it joins is down already, and may have failed long before.
  const Pending pending =
      kind == history::NodeChange::Kind::kJoined ? Pending::kDone : Pending::kIgnored;
  std::vector<history::HostedResource> hosted;
  const xml::Element own = recorded_resources(replica, node_id);
  if (!own) return hosted;
  std::unordered_map<std::string_view, std::size_t> positions;
  for (const xml::Element resource : own.children("lrm_resource")) {
    const history::Presence presence = own_presence(resource, pending);
    if (!presence.active || resource.attribute("class") == "stonith") continue;
    positions.emplace(resource.id(), hosted.size());
    hosted.push_back({std::string(resource.id()), presence});
  }
  for (const xml::Element list : resources_elsewhere(replica, node_id)) {
    for (const xml::Element other : list.children("lrm_resource")) {
      const auto found = positions.find(other.id());
      if (found != positions.end()) add_elsewhere(hosted[found->second].presence, other);
    }
  }
  return hosted;
}

history::RollCall roll_call(const Replica& replica, const std::vector<NodeNumber>& members) {
  history::RollCall call{replica.quorate, {}};
  for (const NodeNumber member : members) {
    add_instances(call, call.members.emplace_back(node_name(replica, member)),
                  recorded_resources(replica, node_id(member)));
  }
  std::set<std::string> running;
  for (const history::RollCall::Instance& instance : call.instances)
    running.insert(instance.resource);
  // A connection has the name of its node.
  for (const std::string& name : remote_nodes(replica)) {
    if (running.contains(name)) add_instances(call, name, recorded_resources(replica, name));
  }
  return call;
}

}  // namespace systole::crmd
