#include "crmd/core/calls.h"

#include <algorithm>

#include "crmd/core/attributes/attribute_queue.h"
#include "crmd/core/ledger_events.h"
#include "crmd/core/membership/member_states.h"
#include "crmd/core/membership/membership.h"
#include "crmd/core/membership/node_removal.h"
#include "crmd/core/membership/pending_nodes.h"
#include "crmd/core/node_changes.h"
#include "crmd/core/operations/offline_records.h"
#include "crmd/core/operations/resource_requests.h"
#include "crmd/core/operations/stream_positions.h"
#include "crmd/core/replication/ancestry.h"
#include "crmd/core/replication/change.h"
#include "crmd/core/replication/client_request.h"
#include "crmd/core/replication/durability.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/node_state.h"
#include "crmd/core/replication/permission.h"
#include "crmd/core/replication/recording.h"
#include "crmd/core/reports.h"
#include "crmd/core/transition/coordination.h"
#include "crmd/core/transition/owed_work.h"
#include "lib/base/strings.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

bool may_have_changed_status(const cib::Outcome& outcome) {
  if (!outcome.changed || !outcome.patchset) return outcome.changed;
  for (const xml::Element change : outcome.patchset->root().children("change")) {
    const std::string_view path = change.attribute_or("path", "");
    const bool of_root = path == "/cib" && change.attribute("operation") == "modify";
    if (!of_root && !path.starts_with("/cib/configuration")) return true;
  }
  return false;
}

CibAnswer answer_of(const cib::Outcome& outcome) {
  CibAnswer answer;
  if (!outcome.verdict) answer.error = outcome.verdict.error();
  if (outcome.output) answer.data = xml::to_string(outcome.output);
  return answer;
}

void reply_error(ControllerState& state, CallToken token, base::Error error) {
  CibAnswer answer;
  answer.error = std::move(error);
  state.out.push_back(effect::ReplyCib{token, std::move(answer)});
}

bool in_group(const Agreement& agreement) {
  return agreement.phase != Agreement::Phase::kAlone;
}

/// Operations that are about the daemons and not about the document.
bool answer_daemon_operation(ControllerState& state, const event::CibCall& call) {
  const std::string& operation = call.request.operation;
  CibAnswer answer;
  if (operation == "cib_ismaster") {
    if (coordinator_of(state.agreement, state.members) != state.self()) {
      answer.error = base::Error{base::Errc::kPermission, "another node is the coordinator"};
    }
  } else if (operation != "noop" && operation != "cib_sync" && operation != "cib_sync_one" &&
             operation != "cib_slave" && operation != "cib_slave_all" &&
             operation != "cib_master") {
    return false;
  }
  // Replicas of a group do not differ: there is nothing to synchronise, and primary are all.
  state.out.push_back(effect::ReplyCib{call.token, std::move(answer)});
  return true;
}

bool replaces_all(const cib::Request& request) {
  return request.operation == cib::Operation::kErase ||
         (request.operation == cib::Operation::kReplace && request.input &&
          request.input.is("cib"));
}

/// What is the case now, which no client can know better when it replaces or erases the whole CIB:
/// members, operations' results and transient attributes are not configuration.
class Present {
 public:
  explicit Present(const ControllerState& state) {
    const xml::Element root = state.replica.document.root();
    if (const xml::Element status = root.first_child("status")) {
      status_.emplace(xml::Document::copy_of(status));
    }
    for (const std::string_view name : {"have-quorum", "dc-uuid"}) {
      if (const auto value = root.attribute(name)) attributes_.emplace_back(name, *value);
    }
  }

  void restore(ControllerState& state) const {
    for (const auto& [name, value] : attributes_)
      set_root_attribute(state.replica_context(), name, value);
    if (!status_) return;
    cib::Request request;
    request.operation = cib::Operation::kReplace;
    request.target = "status";
    request.options = cib::CallOption::kQuorumOverride;
    request.input = status_->root();
    request.origin.client = "crmd";
    const cib::Outcome outcome = apply_change(state.replica_context(), request, Cause::kOutside);
    if (!outcome.verdict) {
      state.step().log(base::LogLevel::kError, base::cat("status could not be restored: ",
                                                         outcome.verdict.error().message));
    }
  }

 private:
  std::optional<xml::Document> status_;
  std::vector<std::pair<std::string, std::string>> attributes_;
};

/// What a change has left may lack nodes that count, and what tools expect to find.
void complete(ControllerState& state, const cib::Outcome& outcome, const cib::Request& request,
              const Now& now) {
  using Operation = cib::Operation;
  const Operation operation = request.operation;
  const bool replaced = operation == Operation::kReplace || operation == Operation::kErase;
  if (!replaced && operation != Operation::kDelete && operation != Operation::kApplyDiff) return;
  if (outcome.configuration_changed) {
    keep_nodes(state.membership_context(), request.origin.node, now);
    if (replaced) state.coordination.described = false;
  }
  show_members(state.membership_context());
}

}  // namespace

void on_cib_call(ControllerState& state, const event::CibCall& call) {
  if (answer_daemon_operation(state, call)) return;
  const bool dry_run = cib::CallOptions(call.request.options).has(cib::CallOption::kDryRun);
  if (!changes_cib(call.request.operation) || dry_run) {
    base::Result<ParsedRequest> parsed =
        parse_request(state.replica, call.request,
                      origin_of(node_name(state.replica, state.self()), call.request, state.now));
    if (!parsed) {
      reply_error(state, call.token, parsed.error());
      return;
    }
    const cib::Outcome outcome = state.replica.document.apply(parsed->request);
    state.out.push_back(effect::ReplyCib{call.token, answer_of(outcome)});
    return;
  }
  if (!in_group(state.agreement)) {
    reply_error(state, call.token,
                {base::Errc::kNotConnected, "the controller has not joined the cluster yet"});
    return;
  }
  if (call.token.value() != 0) state.storage.calls[call.token.value()] = {};
  state.step().multicast(message::CibChange{call.token.value(), state.now, call.request});
}

void on_cib_change(ControllerState& state, NodeNumber sender, const message::CibChange& message) {
  const CallToken token(message.token);
  const bool ours = sender == state.self() && state.storage.calls.contains(message.token);
  base::Result<ParsedRequest> parsed =
      parse_request(state.replica, message.request,
                    origin_of(node_name(state.replica, sender), message.request, message.now));
  base::Result<void> allowed =
      parsed ? check_deletion(state.replica, state.agreement, state.members, parsed->request)
             : base::Result<void>(parsed.error());
  if (allowed) allowed = check_claims_of_deleted(state, parsed->request);
  if (!allowed) {
    if (!ours) return;
    state.storage.calls.erase(message.token);
    state.step().log(base::LogLevel::kWarning,
                     base::cat("a change of the CIB is refused: ", allowed.error().message));
    reply_error(state, token, allowed.error());
    return;
  }
  std::optional<Present> present;
  if (replaces_all(parsed->request)) present.emplace(state);
  const bool by_controller = message.token == 0 && message.request.client.starts_with("crmd");
  const Cause cause = note_cib_change(state.transition_context(), sender, message);
  const NodeChanges node_changes(state, sender, message, parsed->request);
  const auto first_effect = static_cast<std::ptrdiff_t>(state.out.size());
  const cib::Outcome outcome = apply_change(state.replica_context(), parsed->request, cause);
  if (cause != Cause::kExpected && may_have_changed_status(outcome))
    note_foreign_entries(state.operations);
  if (changed_stored(outcome)) {
    // It goes before the notification, so that the recorder still has the old values for its diff.
    state.out.insert(state.out.begin() + first_effect,
                     change_record(message, parsed->request, outcome));
  }
  if (changed_stored(outcome) && !by_controller) {
    note_user_change(
        state.storage_context(), sender, message,
        is_working_partition(state.replica, state.members, state.operations.under_way));
  }
  pass_reports_on(state);
  CibAnswer answer = answer_of(outcome);
  if (present && outcome.verdict && outcome.changed) present->restore(state);
  node_changes.finish(state, outcome);
  if (outcome.changed) complete(state, outcome, parsed->request, message.now);
  // A node that Corosync knows only by its address may have been given a name.
  if (outcome.configuration_changed) announce_node_names(state);
  if (outcome.configuration_changed || (outcome.changed && cause != Cause::kExpected))
    update_ledger(state, outcome.configuration_changed);
  pass_reports_on(state);
  if (!ours) return;
  if (outcome.verdict && changed_stored(outcome)) {
    answer_when_durable(state.storage_context(), token, std::move(answer));
    return;
  }
  state.storage.calls.erase(message.token);
  state.out.push_back(effect::ReplyCib{token, std::move(answer)});
}

void on_attribute_call(ControllerState& state, const event::AttributeCall& call) {
  const bool by_pattern = call.request.name.empty() && !call.request.pattern.empty();
  if (by_pattern && call.request.task != AttributeRequest::Task::kClearFailure) {
    queue_attribute_changes_by_pattern(state.attribute_context(), call.request);
  } else {
    queue_attribute_change(state.attribute_context(), call.request);
  }
}

void on_attribute_query(ControllerState& state, const event::AttributeQueryCall& call) {
  queue_attribute_query(state.attribute_context(), call);
}

void on_resource_call(ControllerState& state, const event::ResourceCall& call) {
  if (!in_group(state.agreement)) {
    state.out.push_back(effect::ReplyResource{
        call.token, call.request, unreachable("the controller has not joined the cluster yet")});
    return;
  }
  if (call.request.task == ResourceRequest::Task::kReleaseClaim && !state.ledger.active) {
    state.out.push_back(effect::ReplyResource{
        call.token, call.request, unreachable("the controller has not joined the cluster yet")});
    return;
  }
  const auto [parts, notice] = spare_offline_records(state.operation_context(), call.request);
  if (!notice.empty()) state.step().log(base::LogLevel::kWarning, notice);
  if (parts.empty()) {
    state.out.push_back(effect::ReplyResource{call.token, call.request, {.reason = notice}});
  }
  // The client gets one answer, when the last part has been carried out.
  for (const ResourceRequest& part : parts) {
    const CallToken token = &part == &parts.back() ? call.token : CallToken();
    state.step().multicast(message::Resource{token.value(), state.now, part});
  }
}

void on_resource_reply(ControllerState& state, const message::ResourceReply& message) {
  if (message.target != state.self() || state.questions.erase(message.token) == 0) return;
  state.out.push_back(
      effect::ReplyResource{CallToken(message.token), message.request, message.answer});
}

void on_ping_call(ControllerState& state, const event::PingCall& call) {
  const std::string self = node_name(state.replica, state.self());
  const bool about_self =
      call.node == self ||
      (call.node.empty() && coordinator_of(state.agreement, state.members) == state.self());
  if (about_self) {
    state.out.push_back(
        effect::ReplyPing{call.token, {self, coordination_state(state.transition_context())}});
  } else if (in_group(state.agreement)) {
    state.step().multicast(message::Ping{call.token.value(), call.node});
  }
}

void on_ping(ControllerState& state, NodeNumber sender, const message::Ping& message) {
  // Where there is no coordinator to be heard, the next one is asked.
  if (sender == state.self() && message.node.empty()) {
    const std::optional<NodeNumber> coordinator = coordinator_of(state.agreement, state.members);
    if (coordinator) state.questions[message.token] = {*coordinator, message};
  }
  const std::string self = node_name(state.replica, state.self());
  const bool asked = message.node.empty()
                         ? coordinator_of(state.agreement, state.members) == state.self()
                         : message.node == self;
  if (!asked) return;
  state.step().multicast(
      message::Pong{sender, message.token, {self, coordination_state(state.transition_context())}});
}

void on_pong(ControllerState& state, const message::Pong& message) {
  if (message.target != state.self()) return;
  // A member's own question; see silence.h.
  if (message.token == 0) return;
  state.questions.erase(message.token);
  state.out.push_back(effect::ReplyPing{CallToken(message.token), message.answer});
}

void note_unheard(ControllerState& state, const event::ViewChanged& event) {
  for (auto& [token, question] : state.questions) {
    const auto is_asked = [asked = question.asked](NodeNumber node) { return node == asked; };
    question.unheard =
        question.unheard || std::any_of(event.joined.begin(), event.joined.end(), is_asked) ||
        std::any_of(event.left.begin(), event.left.end(),
                    [&](const event::Departure& departure) { return is_asked(departure.node); });
  }
}

void answer_unheard(ControllerState& state) {
  for (auto entry = state.questions.begin(); entry != state.questions.end();) {
    const auto& [token, question] = *entry;
    if (!question.unheard && in_view(state.agreement, question.asked)) {
      ++entry;
      continue;
    }
    if (const auto* request = std::get_if<ResourceRequest>(&question.text)) {
      const std::string why =
          base::cat("the controller of ", node_name(state.replica, question.asked),
                    " was lost before it answered");
      state.out.push_back(effect::ReplyResource{CallToken(token), *request, unreachable(why)});
    } else {
      state.step().multicast(std::get<message::Ping>(question.text));
    }
    entry = state.questions.erase(entry);
  }
}

void on_remove_node_call(ControllerState& state, const event::RemoveNodeCall& call) {
  if (!in_group(state.agreement)) return;
  const std::optional<NodeNumber> node = node_named(state.replica, call.name, call.id);
  // It takes away what the status says of the node.
  if (!node || !may_delete(state.replica, actor_of(call), node_state_path(*node))) {
    state.step().log(
        base::LogLevel::kWarning,
        base::cat("node ", call.name, call.name.empty() ? call.id : "", " is not removed: ",
                  node ? base::cat("user ", call.user, " may not delete its status")
                       : "it is not known"));
    return;
  }
  state.step().multicast(message::RemoveNode{state.now, call.name, call.id});
}

}  // namespace systole::crmd
