#include "crmd/shell/adapters/fencer_adapter.h"

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/log.h"
#include "lib/base/strings.h"
#include "lib/cib/fence_devices.h"
#include "lib/model/execution.h"

namespace systole::crmd {
namespace {

using base::Errc;
using base::log;
using base::LogLevel;

constexpr std::string_view kFencerClientName = "pacemaker-controld";

std::chrono::seconds whole_seconds(Milliseconds length) {
  return std::chrono::ceil<std::chrono::seconds>(length);
}

std::string reason_of(const client::FencerResult& result) {
  if (!result.reason.empty()) return result.reason;
  return base::cat("status ", result.status, ", code ", result.code);
}

/// In the words of Pacemaker 2.1.5, which alert agents forward and people filter their mail by.
std::string description_of(const client::FenceEvent& fencing) {
  const client::FencerResult& result = fencing.result;
  const std::string by = fencing.delegate.empty() ? "the cluster" : fencing.delegate;
  const auto status = static_cast<model::ExecutionStatus>(result.status);
  const bool answered = status == model::ExecutionStatus::kDone;
  const std::string_view failed = answered ? "Error" : model::describe(status);
  const std::string_view end = result.ok() ? "OK" : failed;
  return base::cat("Operation ", fencing.action, " of ", fencing.target, " by ", by, " for ",
                   fencing.client, "@", fencing.origin, ": ", end, " (ref=", fencing.id, ")");
}

}  // namespace

FencerAdapter::FencerAdapter(daemon::EventLoop& loop, Deliver deliver, OnFenceTest on_fence_test)
    : deliver_(std::move(deliver)),
      client_(loop, std::string(kFencerClientName),
              {.on_connected = [this] { on_connected(); },
               .on_disconnected =
                   [] { log(LogLevel::kWarning, "The connection to the fencer is lost"); },
               .on_fence = [this](const client::FenceEvent& fencing) { on_fence(fencing); },
               .on_fence_test = std::move(on_fence_test),
               .on_history_changed = [this] { list_fencings_in_flight(); }}) {}

void FencerAdapter::fence(const effect::Fence& request, xml::Element cib) {
  client::FenceRequest wanted;
  wanted.target = request.target;
  wanted.action = request.action;
  wanted.lost_contact = request.lost_contact;
  wanted.timeout = whole_seconds(request.timeout);
  wanted.delay =
      request.delay.count() < 0 ? std::chrono::seconds(-1) : whole_seconds(request.delay);
  if (request.action == "on") {
    wanted.configuration = cib::read_version(cib);
    wanted.devices = cib::fence_devices_digest(cib);
  }
  requests_[request.token] = wanted;
  if (client_.connected()) ask(request.token, wanted);
}

void FencerAdapter::report_sbd(bool follows) {
  sbd_follows_ = follows;
  if (!client_.connected()) return;
  // A fencer that misses this has lost the connection, and counts sbd as not following.
  client_.report_sbd(follows, [](const base::Result<client::FencerResult>&) {});
}

void FencerAdapter::ask(FenceToken token, const client::FenceRequest& request) {
  client_.fence(request, [this, token](const base::Result<client::FencerResult>& answer) {
    if (!answer && answer.error().code == Errc::kNotConnected) return;
    if (requests_.erase(token) == 0) return;
    event::FenceFinished finished{token, answer && answer->ok(), ""};
    finished.by_hand = answer && answer->delegate == client::kHumanDelegate;
    finished.cancelled =
        answer && answer->status == static_cast<int>(model::ExecutionStatus::kCancelled);
    if (!finished.succeeded) finished.reason = answer ? reason_of(*answer) : answer.error().message;
    deliver_(std::move(finished));
  });
}

void FencerAdapter::on_connected() {
  if (sbd_follows_) report_sbd(true);
  const std::map<FenceToken, client::FenceRequest> again = requests_;
  for (const auto& [token, request] : again) ask(token, request);
  list_fencings_in_flight();
}

/// While the fencer is away the last list stays valid, because other fencers carry on.
void FencerAdapter::list_fencings_in_flight() {
  client_.history("", [this](const base::Result<std::vector<client::FenceEvent>>& history) {
    if (!history) {
      // Without a newer list, a node whose fencing has failed would stay unused.
      if (history.error().code == Errc::kTimeout) list_fencings_in_flight();
      return;
    }
    event::FencingsInFlight in_flight;
    for (const client::FenceEvent& fencing : *history) {
      if (fencing.pending() && fencing.action != "on") in_flight.targets.push_back(fencing.target);
    }
    deliver_(std::move(in_flight));
  });
}

void FencerAdapter::on_fence(const client::FenceEvent& fencing) {
  if (fencing.pending()) return;
  deliver_(event::FenceObserved{.target = fencing.target,
                                .action = fencing.action,
                                .succeeded = fencing.result.ok(),
                                .origin = fencing.origin,
                                .by_hand = fencing.delegate == client::kHumanDelegate,
                                .description = description_of(fencing),
                                .rc = fencing.result.legacy_rc,
                                .id = fencing.id,
                                .executor = fencing.delegate,
                                .client = fencing.client,
                                .reason = fencing.result.ok() ? "" : reason_of(fencing.result),
                                .target_returned = fencing.target_returned,
                                .sudo_user = fencing.sudo_user});
}

}  // namespace systole::crmd
