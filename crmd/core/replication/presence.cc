#include "crmd/core/replication/presence.h"

#include <cstdint>
#include <unordered_map>

#include "crmd/core/replication/node_state.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"

namespace systole::crmd {
namespace {

enum class Activity : std::uint8_t { kInactive, kActive, kPromoted };

Activity activity_after(xml::Element entry) {
  using model::ExitCode;
  const std::string_view operation = entry.attribute_or("operation", "");
  const auto code = static_cast<ExitCode>(
      base::parse_integer<int>(entry.attribute_or("rc-code", "")).value_or(1));
  if (code == ExitCode::kRunningPromoted || code == ExitCode::kDegradedPromoted) {
    return Activity::kPromoted;
  }
  if (operation == "stop" || (code != ExitCode::kOk && code != ExitCode::kDegraded)) {
    return Activity::kInactive;
  }
  return operation == "promote" ? Activity::kPromoted : Activity::kActive;
}

Activity activity_of(xml::Element lrm_resource) {
  xml::Element newest;
  std::int64_t newest_call = -1;
  for (const xml::Element entry : lrm_resource.children("lrm_rsc_op")) {
    const std::int64_t call =
        base::parse_integer<std::int64_t>(entry.attribute_or("call-id", "")).value_or(-1);
    // A pending operation has replaced the result of the start or the promotion before it.
    const std::string_view operation = call < 0 ? entry.attribute_or("operation", "") : "";
    if (operation == "demote") return Activity::kPromoted;
    if (operation == "stop" || operation == "promote") return Activity::kActive;
    if (call > newest_call) {
      newest = entry;
      newest_call = call;
    }
  }
  return newest ? activity_after(newest) : Activity::kInactive;
}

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

history::Presence own_presence(xml::Element lrm_resource) {
  const Activity activity = lrm_resource ? activity_of(lrm_resource) : Activity::kInactive;
  return {.active = activity != Activity::kInactive, .promoted = activity == Activity::kPromoted};
}

}  // namespace

history::Presence presence_of(const Replica& replica, std::string_view node_id,
                              std::string_view resource) {
  history::Presence presence = own_presence(recorded_resource(replica, node_id, resource));
  for (const xml::Element list : resources_elsewhere(replica, node_id)) {
    if (const xml::Element other = list.first_child("lrm_resource", resource)) {
      add_elsewhere(presence, other);
    }
  }
  return presence;
}

std::vector<history::HostedResource> hosted_resources(const Replica& replica,
                                                      std::string_view node_id) {
  std::vector<history::HostedResource> hosted;
  const xml::Element own = recorded_resources(replica, node_id);
  if (!own) return hosted;
  std::unordered_map<std::string_view, std::size_t> positions;
  for (const xml::Element resource : own.children("lrm_resource")) {
    const history::Presence presence = own_presence(resource);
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

}  // namespace systole::crmd
