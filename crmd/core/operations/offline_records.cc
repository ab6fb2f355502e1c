#include "crmd/core/operations/offline_records.h"

#include <algorithm>
#include <optional>
#include <string_view>

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/operations/remote_nodes.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/permission.h"
#include "crmd/core/wire/transition_key.h"
#include "lib/base/strings.h"
#include "lib/model/execution.h"

namespace systole::crmd {
namespace {

/// `seems_offline`: the client says so. The status still shows a remote node as connected if only a
/// probe has found that its connection has ended.
bool can_be_probed(const OperationContext& state, const std::string& node, bool seems_offline) {
  const std::optional<NodeNumber> number = node_number(state.replica, node);
  if (!number) {
    return !seems_offline && node_state(state.replica, node).attribute("in_ccm") == "true";
  }
  return is_full_member(state.members, *number) && !state.members.peers.at(*number).leaving;
}

/// The notice for a record that must stay, or an empty text. An empty `resource` means any.
std::string notice_for(const OperationContext& state, const std::string& node,
                       std::string_view resource, bool seems_offline = false) {
  const xml::Element records =
      recorded_resources(state.replica, attribute_node_id(state.replica, node));
  if (!records || can_be_probed(state, node, seems_offline)) return {};
  for (const xml::Element record : records.children("lrm_resource")) {
    if (!resource.empty() && record.id() != resource) continue;
    if (!may_outlast_manager(record)) continue;
    return base::cat(
        "The history of ", resource.empty() ? "all resources" : resource, " on ", node,
        " was kept, because that node is offline and ", record.id(),
        " may still run there. If the node is off, run: systole cluster unblock --confirm ", node);
  }
  return {};
}

/// The group reprobes no cluster node that is offline, but every remote node.
NarrowedRequest narrow_reprobe_of_all(const OperationContext& state,
                                      const ResourceRequest& request) {
  NarrowedRequest out;
  const auto add = [&](const std::string& node) {
    if (std::string notice = notice_for(state, node, {}); !notice.empty()) {
      out.notice = std::move(notice);
    } else {
      out.parts.emplace_back(request).node = node;
    }
  };
  for (const auto& [node, peer] : state.members.peers) {
    if (peer.state == Peer::State::kMember) add(node_name(state.replica, node));
  }
  std::ranges::for_each(remote_nodes(state.replica), add);
  if (out.notice.empty()) out.parts = {request};
  return out;
}

/// A monitor of the role Stopped has found what it expected.
bool confirms_stop(xml::Element entry) {
  constexpr int kNotRunning = static_cast<int>(model::ExitCode::kNotRunning);
  const auto key = parse_transition_key(entry.attribute_or("transition-key", ""));
  return entry.attribute("operation") == "monitor" && entry.attribute("interval") != "0" && key &&
         key->target_rc == kNotRunning &&
         base::parse_integer<int>(entry.attribute_or("rc-code", "")) == kNotRunning;
}

}  // namespace

bool may_outlast_manager(xml::Element lrm_resource) {
  if (lrm_resource.attribute("class") == "stonith" || is_connection(lrm_resource)) return false;
  const xml::Document copy = xml::Document::copy_of(lrm_resource);
  std::vector<xml::Element> confirmations;
  for (const xml::Element entry : copy.root().children("lrm_rsc_op")) {
    if (confirms_stop(entry)) confirmations.push_back(entry);
  }
  for (xml::Element entry : confirmations) entry.remove();
  return may_be_running(copy.root());
}

bool keeps_services(xml::Element cib, NodeNumber node) {
  xml::Element found = cib.first_child("status");
  if (found) found = found.first_child("node_state", node_id(node));
  if (found) found = found.first_child("lrm");
  if (found) found = found.first_child("lrm_resources");
  if (!found) return false;
  for (const xml::Element resource : found.children("lrm_resource")) {
    if (may_outlast_manager(resource)) return true;
  }
  return false;
}

NarrowedRequest spare_offline_records(const OperationContext& state,
                                      const ResourceRequest& request) {
  using Task = ResourceRequest::Task;
  // Without fencing, the policy engine does not read the history of offline nodes.
  if (!fencing_enabled(state.replica)) return {{request}, {}};
  std::string notice;
  if (request.task == Task::kReprobe) {
    if (request.node.empty()) return narrow_reprobe_of_all(state, request);
    notice = notice_for(state, request.node, {});
  } else if (request.task == Task::kForget && !request.resource.empty()) {
    notice = notice_for(state, request.node, request.resource, request.cib_only);
    // The group refuses a request that the user may not make.
    const std::string id = attribute_node_id(state.replica, request.node);
    if (!notice.empty() &&
        !may_forget_resource(state.replica, actor_of(request), id, request.resource)) {
      notice.clear();
    }
  }
  if (notice.empty()) return {{request}, {}};
  return {{}, std::move(notice)};
}

}  // namespace systole::crmd
