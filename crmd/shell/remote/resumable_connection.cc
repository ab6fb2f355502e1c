#include "crmd/shell/remote/resumable_connection.h"

#include <utility>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/client/executor_message.h"
#include "lib/remote/node_settings.h"

namespace systole::crmd {
namespace {

namespace lrmd = client::executor_wire;

constexpr std::chrono::milliseconds kRedialPause{50};
constexpr const char* kResultNumber = "systole_result";
/// The numbers of this class's own requests. Those of its user are positive.
constexpr std::string_view kConfirmationId = "-1";
constexpr std::string_view kRegistrationId = "-2";
constexpr std::string_view kListingId = "-3";

xml::Document own_request(std::string_view id, const char* op) {
  xml::Document request = xml::Document::create(lrmd::kCommand);
  request.root().set_attribute("lrmd_op", op);
  request.root().set_attribute(lrmd::kRemoteId, id);
  request.root().append(lrmd::kCallData);
  return request;
}

/// Such messages can be as large as the CIB, and need not be parsed here.
bool is_proxy_message(std::string_view text) {
  return text.starts_with('<') && text.substr(1).starts_with(lrmd::kProxy);
}

AcceptedOperation accepted_operation(xml::Element resource, xml::Element operation) {
  const auto call = base::parse_integer<std::int32_t>(operation.attribute_or("lrmd_callid", ""));
  return {.resource = std::string(resource.attribute_or("lrmd_rsc_id", "")),
          .user_data = std::string(operation.attribute_or("lrmd_rsc_userdata_str", "")),
          .call = call.value_or(0)};
}

}  // namespace

ResumableConnection::ResumableConnection(std::unique_ptr<remote::Client> client, Options options)
    : client_(std::move(client)),
      options_(std::move(options)),
      registration_(xml::Document::create(lrmd::kCommand)) {}

base::Result<void> ResumableConnection::attach(daemon::EventLoop& loop, Handlers handlers) {
  loop_ = &loop;
  handlers_ = std::move(handlers);
  return attach_client();
}

base::Result<void> ResumableConnection::attach_client() {
  return client_->attach(
      *loop_, [this](const std::string& text) { on_message(text); }, [this] { on_end(); });
}

base::Result<void> ResumableConnection::send(const std::string& text) {
  if (phase_ == Phase::kEnded) return {base::Errc::kNotConnected, "the connection has ended"};
  if (phase_ == Phase::kPlain) return client_->post(text);
  if (!is_proxy_message(text)) {
    base::Result<xml::Document> request = xml::Document::parse(text);
    if (!request) return request.error();
    if (phase_ == Phase::kRegistering) {
      registration_ = std::move(*request);
      registration_.root().set_attribute(remote::kSessionAttribute, remote::kNewSession);
      return client_->post(registration_.compact());
    }
    unanswered_.add(request->root(), text);
  }
  // Requests are repeated when the session has been resumed, but proxy messages are not.
  const bool is_open = phase_ == Phase::kReregistering || phase_ == Phase::kListing;
  const bool sends = phase_ == Phase::kConnected || (is_open && is_proxy_message(text));
  return sends ? post(text) : base::Result<void>();
}

/// A broken connection is no error here: on_end() follows, and decides.
base::Result<void> ResumableConnection::post(std::string_view text) {
  base::Result<void> sent = client_->post(text);
  if (!sent && sent.error().code == base::Errc::kNotConnected) return {};
  return sent;
}

void ResumableConnection::on_message(const std::string& text) {
  if (phase_ == Phase::kPlain || is_proxy_message(text)) {
    deliver(text);
    return;
  }
  base::Result<xml::Document> message = xml::Document::parse(text);
  if (!message) {
    deliver(text);
  } else if (phase_ == Phase::kRegistering) {
    on_registered(*message);
  } else if (phase_ == Phase::kConnected) {
    pass_on(*message);
  } else {
    on_resuming(std::move(*message));
  }
}

void ResumableConnection::on_registered(const xml::Document& reply) {
  if (reply.root().is(lrmd::kReply)) {
    session_ = reply.root().attribute_or(remote::kSessionAttribute, "");
    phase_ = session_.empty() ? Phase::kPlain : Phase::kConnected;
  }
  deliver(reply.compact());
}

bool ResumableConnection::pass_on(const xml::Document& message) {
  xml::Element root = message.root();
  if (root.is(lrmd::kReply)) {
    resumable_ = true;
    unanswered_.on_reply(root);
  }
  const auto number = base::parse_integer<std::uint64_t>(root.attribute_or(kResultNumber, ""));
  if (number) {
    const xml::Document confirmation = own_request(kConfirmationId, lrmd::kOpConfirm);
    confirmation.root().first_child().append("result").set_attribute("number", base::cat(*number));
    // A result whose confirmation is lost comes again, and is confirmed then.
    (void)post(confirmation.compact());
    if (*number <= last_result_) return true;
    last_result_ = *number;
    // The controller would take the number for one of this node's own executor.
    root.remove_attribute(kResultNumber);
  }
  return deliver(message.compact());
}

bool ResumableConnection::deliver(const std::string& text) {
  const std::weak_ptr<bool> alive = alive_;
  const auto handler = handlers_.on_message;
  handler(text);
  return !alive.expired();
}

void ResumableConnection::on_end() {
  if (phase_ == Phase::kReregistering || phase_ == Phase::kListing) {
    on_dialled(base::Error{base::Errc::kNotConnected, "the connection has ended again"});
    return;
  }
  if (!resumable_ || client_->silence() > options_.silence_max) {
    give_up({});
    return;
  }
  base::log(base::LogLevel::kWarning, "The connection to remote node ", options_.node,
            " was closed; waiting for its daemon to come back");
  phase_ = Phase::kDialling;
  client_.reset();
  deadline_ = loop_->call_after(options_.resume_timeout,
                                [this] { give_up("its daemon did not come back in time"); });
  options_.on_interrupted();
  dial();
}

void ResumableConnection::dial() {
  options_.dial([this, alive = std::weak_ptr<bool>(alive_)](
                    base::Result<std::unique_ptr<remote::Client>> client) {
    if (!alive.expired() && phase_ == Phase::kDialling) on_dialled(std::move(client));
  });
}

void ResumableConnection::on_dialled(base::Result<std::unique_ptr<remote::Client>> client) {
  held_.clear();
  client_.reset();
  phase_ = Phase::kDialling;
  if (!client) {
    retry_ = loop_->call_after(kRedialPause, [this] { dial(); });
    return;
  }
  client_ = std::move(*client);
  phase_ = Phase::kReregistering;
  registration_.root().set_attribute(lrmd::kRemoteId, kRegistrationId);
  registration_.root().set_attribute(remote::kSessionAttribute, session_);
  base::Result<void> sent = attach_client();
  if (sent) sent = post(registration_.compact());
  if (!sent) give_up(sent.error().message);
}

void ResumableConnection::on_resuming(xml::Document message) {
  const xml::Element root = message.root();
  const std::string_view id = root.is(lrmd::kReply) ? root.attribute_or(lrmd::kRemoteId, "") : "";
  if (id == kRegistrationId) {
    if (root.attribute(remote::kSessionAttribute) != session_) {
      give_up("its daemon no longer has the session's state");
      return;
    }
    phase_ = Phase::kListing;
    const base::Result<void> sent = post(own_request(kListingId, lrmd::kOpGetRecurring).compact());
    if (!sent) give_up(sent.error().message);
  } else if (phase_ == Phase::kListing && id == kListingId) {
    finish_resuming(root);
  } else if (phase_ == Phase::kListing && root.attribute(kResultNumber)) {
    // It must not be confirmed yet: it may be the only proof that a request was carried out.
    held_.push_back(std::move(message));
  }
}

void ResumableConnection::finish_resuming(xml::Element listing) {
  const std::vector<xml::Document> held = std::exchange(held_, {});
  std::vector<AcceptedOperation> accepted;
  accepted.reserve(held.size());
  for (const xml::Document& result : held) {
    accepted.push_back(accepted_operation(result.root(), result.root()));
  }
  for (const xml::Element resource : listing.children(lrmd::kResource)) {
    for (const xml::Element operation : resource.children(lrmd::kResourceOperation)) {
      accepted.push_back(accepted_operation(resource, operation));
    }
  }
  const RequestLog::Recovery recovery = unanswered_.recover(accepted);
  for (const std::string& request : recovery.requests) {
    if (const base::Result<void> sent = post(request); !sent) {
      give_up(sent.error().message);
      return;
    }
  }
  phase_ = Phase::kConnected;
  deadline_.cancel();
  base::log(base::LogLevel::kNotice, "Resumed the connection to remote node ", options_.node);
  for (const std::string& reply : recovery.replies) {
    if (!deliver(reply)) return;
  }
  for (const xml::Document& result : held) {
    if (!pass_on(result)) return;
  }
}

void ResumableConnection::give_up(std::string_view reason) {
  if (!reason.empty()) {
    base::log(base::LogLevel::kWarning, "Cannot resume the connection to remote node ",
              options_.node, ": ", reason);
  }
  phase_ = Phase::kEnded;
  client_.reset();
  deadline_.cancel();
  retry_.cancel();
  const auto handler = handlers_.on_end;
  handler();
}

}  // namespace systole::crmd
