#include "crmd/shell/remote/request_log.h"

#include <algorithm>
#include <cerrno>
#include <utility>

#include "lib/base/strings.h"
#include "lib/client/executor_message.h"
#include "lib/xml/document.h"

namespace systole::crmd {
namespace {

std::string reply_text(const std::string& id, int rc) {
  const xml::Document reply = xml::Document::create(client::executor_wire::kReply);
  reply.root().set_attribute(client::executor_wire::kRemoteId, id);
  reply.root().set_attribute("lrmd_rc", rc);
  return reply.compact();
}

bool only_reads(const std::string& op) {
  return op == client::executor_wire::kOpResourceInfo ||
         op == client::executor_wire::kOpGetRecurring;
}

}  // namespace

void RequestLog::add(xml::Element request, std::string text) {
  Request& added = requests_.emplace_back();
  added.id = request.attribute_or(client::executor_wire::kRemoteId, "");
  added.op = request.attribute_or("lrmd_op", "");
  added.text = std::move(text);
  const xml::Element data = request.first_child(client::executor_wire::kCallData);
  const xml::Element resource = data ? data.first_child(client::executor_wire::kResource) : data;
  if (!resource) return;
  added.resource = resource.attribute_or("lrmd_rsc_id", "");
  added.user_data = resource.attribute_or("lrmd_rsc_userdata_str", "");
  added.recurring = resource.attribute_or("lrmd_rsc_interval", "0") != "0";
}

void RequestLog::on_reply(xml::Element reply) {
  const std::string_view id = reply.attribute_or(client::executor_wire::kRemoteId, "");
  const auto found = std::find_if(requests_.begin(), requests_.end(),
                                  [id](const Request& request) { return request.id == id; });
  if (found == requests_.end()) return;
  requests_.erase(found);
  const auto call = base::parse_integer<std::int32_t>(reply.attribute_or("lrmd_callid", ""));
  last_call_ = std::max(last_call_, call.value_or(0));
}

/// Returns 0 unless the request has started one of the operations.
std::int32_t RequestLog::call_of(const Request& request,
                                 const std::vector<AcceptedOperation>& accepted) const {
  if (request.op != client::executor_wire::kOpExecute) return 0;
  for (const AcceptedOperation& operation : accepted) {
    if (operation.call > last_call_ && operation.resource == request.resource &&
        operation.user_data == request.user_data) {
      return operation.call;
    }
  }
  return 0;
}

RequestLog::Recovery RequestLog::recover(const std::vector<AcceptedOperation>& accepted) {
  std::size_t done = requests_.size();
  while (done > 0 && call_of(requests_[done - 1], accepted) == 0) --done;
  Recovery recovery;
  std::size_t index = 0;
  for (Request& request : std::exchange(requests_, {})) {
    if (index++ >= done || only_reads(request.op)) {
      recovery.requests.push_back(request.text);
      requests_.push_back(std::move(request));
      continue;
    }
    const std::int32_t call = call_of(request, accepted);
    // A recurring operation also leaves no trace when a later request has replaced it.
    const bool refused =
        request.op == client::executor_wire::kOpExecute && call == 0 && !request.recurring;
    recovery.replies.push_back(reply_text(request.id, refused ? -EINVAL : call));
  }
  return recovery;
}

}  // namespace systole::crmd
