#include "crmd/core/operations/resource_requests.h"

#include <string>
#include <utility>

#include "crmd/core/membership/membership.h"
#include "crmd/core/operations/executor_link.h"
#include "crmd/core/operations/gated_orders.h"
#include "crmd/core/operations/history.h"
#include "crmd/core/operations/history_entry.h"
#include "crmd/core/replication/bootstrap.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/permission.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

std::string resource_name(const ResourceRequest& request) {
  return request.resource;
}

OperationResult failed_monitor(const Replica& replica, const ResourceRequest& request,
                               const Now& now) {
  OperationResult result;
  Operation& operation = result.operation;
  operation.transition_key = request.transition_key;
  operation.resource = resource_name(request);
  operation.standard = request.standard;
  operation.provider = request.provider;
  operation.type = request.type;
  operation.task = "asyncmon";
  operation.key = operation_key(operation.resource, operation.task, Milliseconds::zero());
  operation.node = request.node;
  operation.node_id = attribute_node_id(replica, request.node);
  result.rc = 1;
  result.status = OpStatus::kDone;
  result.reason = "Simulated failure";
  result.last_rc_change = wall_seconds(now);
  result.last_run = result.last_rc_change;
  return result;
}

bool has_resource(const Replica& replica, const ResourceRequest& request) {
  return static_cast<bool>(
      recorded_resource(replica, attribute_node_id(replica, request.node), resource_name(request)));
}

/// The node whose controller carries the request out and answers.
std::optional<NodeNumber> responsible(const OperationContext& state,
                                      const ResourceRequest& request) {
  if (request.cib_only || request.task == ResourceRequest::Task::kReleaseClaim)
    return coordinator_of(state.agreement, state.members);
  return node_number(state.replica, request.router.empty() ? request.node : request.router);
}

/// The executor forgets what the record forgets.
void forget_at_executor(const OperationContext& state, const std::string& node,
                        const std::string& id) {
  const xml::Element record = recorded_resources(state.replica, id);
  if (!record) return;
  for (const xml::Element resource : record.children("lrm_resource")) {
    to_executor(state, effect::ForgetResource{std::string(resource.id()),
                                              remote_node_of(state.replica, node)});
  }
}

void forget_all(const OperationContext& state, const std::string& node, const Actor& actor) {
  const std::string id = attribute_node_id(state.replica, node);
  if (id.find('\'') != std::string::npos) return;
  const std::string path = base::cat(node_state_path(id), "/lrm");
  if (!may_delete(state.replica, actor, path)) return;
  if (node == node_name(state.replica, state.self()) || state.executors.remote.contains(node)) {
    forget_at_executor(state, node, id);
  }
  delete_path(state, path, Cause::kOutside);
}

void forget_one(const OperationContext& state, const ResourceRequest& request) {
  const std::string id = attribute_node_id(state.replica, request.node);
  state.operations.requested_probes.erase({request.node, request.resource});
  if (request.resource.empty()) return;
  forget_resource(state, id, request.resource, Cause::kOutside);
}

void reprobe(const OperationContext& state, const ResourceRequest& request) {
  if (!request.node.empty()) {
    forget_all(state, request.node, actor_of(request));
    return;
  }
  for (const auto& [node, peer] : state.members.peers) {
    if (peer.state == Peer::State::kMember)
      forget_all(state, node_name(state.replica, node), actor_of(request));
  }
  for (const std::string& node : remote_nodes(state.replica)) {
    forget_all(state, node, actor_of(request));
  }
}

constexpr int kInsufficientPrivilege = 4;
constexpr int kGenericFailure = 1;

}  // namespace

ResourceAnswer unreachable(std::string reason) {
  return {1, static_cast<int>(OpStatus::kNotConnected), std::move(reason)};
}

std::optional<NodeNumber> on_resource(const OperationContext& state, NodeNumber sender,
                                      const message::Resource& message) {
  using Task = ResourceRequest::Task;
  const ResourceRequest& request = message.request;
  const std::optional<NodeNumber> who = responsible(state, request);
  const bool nobody = !who || !in_view(state.agreement, *who);
  const bool carries_out = who == state.self();
  // Where nobody carries it out, who was asked says so.
  const bool answers = carries_out || (nobody && sender == state.self());
  ResourceAnswer answer;
  switch (request.task) {
    case Task::kForget:
      if (!may_forget_resource(state.replica, actor_of(request),
                               attribute_node_id(state.replica, request.node),
                               resource_name(request))) {
        answer = {kInsufficientPrivilege, static_cast<int>(OpStatus::kError),
                  base::cat("user ", request.user, " may not delete the history of ",
                            request.resource, " on ", request.node)};
        break;
      }
      forget_one(state, request);
      // The coordinator's own orders have no token.
      if (message.token != 0) {
        note_refresh(state, node_name(state.replica, nobody ? sender : *who), message.now);
      }
      if (request.cib_only) break;
      // The connection may have moved since the tool chose the router.
      if ((carries_out && !nobody) || state.executors.remote.contains(request.node)) {
        to_executor(state, effect::ForgetResource{resource_name(request),
                                                  remote_node_of(state.replica, request.node)});
      }
      break;
    case Task::kForgetFailure:
      forget_failures(state, attribute_node_id(state.replica, request.node), request.resource);
      break;
    case Task::kDoubt:
      // The doubt may change nothing, and then only this report ends the wait for a plan.
      if (state.operations.requested_probes.erase({request.node, request.resource}) != 0)
        state.report(report::PlanNeeded{Urgency::kHard});
      doubt_resource(state, request.node, request.resource);
      break;
    case Task::kFail:
      if (!has_resource(state.replica, request)) {
        answer = {kGenericFailure, static_cast<int>(OpStatus::kError),
                  base::cat("resource ", request.resource, " is not known on ", request.node)};
        break;
      }
      if (nobody) {
        answer = unreachable(base::cat("there is no controller on ", request.node));
      } else if (carries_out) {
        message::Result failure;
        failure.now = message.now;
        failure.result = failed_monitor(state.replica, request, message.now);
        state.multicast(failure);
      }
      break;
    case Task::kReleaseClaim:
      answer = release_claim(state, request);
      break;
    case Task::kReprobe:
      reprobe(state, request);
      if (sender == state.self() && message.token != 0) {
        state.out.push_back(effect::ReplyResource{CallToken(message.token), request, {}});
      }
      return std::nullopt;
  }
  if (message.token == 0) return std::nullopt;
  if (!answers) {
    return sender == state.self() ? who : std::nullopt;
  }
  if (sender == state.self()) {
    state.out.push_back(effect::ReplyResource{CallToken(message.token), request, answer});
  } else {
    state.multicast(message::ResourceReply{sender, message.token, request, answer});
  }
  return std::nullopt;
}

}  // namespace systole::crmd
