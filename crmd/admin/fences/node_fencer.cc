#include "crmd/admin/fences/node_fencer.h"

#include <algorithm>
#include <thread>

#include "crmd/admin/machines/retry.h"
#include "crmd/facts/source.h"
#include "lib/base/duration.h"
#include "lib/base/strings.h"
#include "lib/client/fencer_connection.h"
#include "lib/model/execution.h"
#include "lib/text/masking.h"
#include "policy/plan.h"
#include "policy/status/node_named.h"

namespace systole::crmd::fences {
namespace {

/// Just after a boot, the fencer answers before it has read its devices from the CIB.
constexpr std::chrono::seconds kFencerReadsCib{3};
constexpr std::chrono::seconds kConfirmationShows{3};
constexpr int kConfirmations = 3;

base::Result<xml::Document> call_fencer(const client::FencerCall& call,
                                        const xml::Document& input) {
  const auto fencer = client::FencerConnection::open("systole");
  auto reply = fencer ? (*fencer)->call(call, &input) : fencer.error();
  if (reply) return reply;
  return {reply.error().code, base::cat("the fencer did not answer: ", reply.error().message)};
}

base::Result<void> request_fencing(const client::FenceRequest& request, int options) {
  const auto reply = call_fencer(
      {.op = "st_fence", .options = options, .timeout = request.timeout, .delay = request.delay},
      client::fence_input(request));
  if (!reply) return reply.error();
  const client::FencerResult result = client::read_fencer_result(reply->root());
  if (result.ok()) return {};
  const std::string reason =
      result.reason.empty() ? "see systole fence-test" : text::mask_text(result.reason);
  const bool lacks_device =
      model::execution_status(result.status) == model::ExecutionStatus::kNoFenceDevice;
  return {lacks_device ? base::Errc::kNoDevice : base::Errc::kInternal,
          base::cat(request.target, " was not fenced: ", reason)};
}

bool is_lost(const std::string& name) {
  const auto cib = facts::Source().read_cib();
  if (!cib) return false;
  const policy::Plan plan = policy::plan(*cib->snapshot);
  const auto id = policy::node_named(*plan.status, name);
  if (!id) return false;
  const policy::Node& node = plan.status->node(*id);
  return node.unclean && !node.online && !node.pending;
}

/// Whether the node is still absent and unclean when a confirmation should have taken effect.
bool stays_lost(const std::string& name) {
  return !machines::retry(kConfirmationShows, [&]() -> base::Result<void> {
    if (is_lost(name)) return {base::Errc::kBusy, "the node is unclean"};
    return {};
  });
}

}  // namespace

base::Result<void> fence_now(const std::string& node, const std::string& action,
                             const policy::ClusterOptions& options, Delays delays) {
  client::FenceRequest request{.target = node, .action = action};
  if (const auto timeout = base::parse_duration(options.fencing_timeout)) {
    request.timeout = std::chrono::ceil<std::chrono::seconds>(*timeout);
  }
  if (delays == Delays::kSkipped) request.delay = std::chrono::seconds(-1);
  base::Result<void> fenced = request_fencing(request, 0);
  if (fenced || fenced.error().code != base::Errc::kNoDevice) return fenced;
  std::this_thread::sleep_for(kFencerReadsCib);
  return request_fencing(request, 0);
}

base::Result<void> confirm_off(const std::string& node) {
  // The fencer tells only a controller that is connected, which it is not just after their start.
  for (int attempt = 1;; ++attempt) {
    auto done = request_fencing({.target = node, .action = "off"}, client::fencer_wire::kManualAck);
    if (!done || attempt == kConfirmations || !stays_lost(node)) return done;
  }
}

bool was_confirmed_off(const std::string& node, std::chrono::seconds period) {
  const auto reply = call_fencer({.op = "st_fence_history"}, client::history_input(node));
  if (!reply) return false;
  const std::int64_t now = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
  return std::ranges::any_of(client::read_fence_history(reply->root()),
                             [&](const client::FenceEvent& event) {
                               return event.delegate == client::kHumanDelegate &&
                                      event.date <= now && now - event.date < period.count();
                             });
}

}  // namespace systole::crmd::fences
