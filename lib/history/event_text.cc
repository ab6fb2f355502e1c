#include "lib/history/event_text.h"

#include <variant>

#include "lib/base/strings.h"
#include "lib/history/cancelled_fencing.h"
#include "lib/history/sightings.h"
#include "lib/model/execution.h"
#include "lib/text/time_text.h"

namespace systole::history {
namespace {

using base::cat;

struct Describer {
  std::string operator()(const NodeChange& change) const {
    using Kind = NodeChange::Kind;
    if (change.kind == Kind::kJoined) return cat(change.node, " joined");
    if (change.kind == Kind::kLeft) return cat(change.node, " left");
    if (is_unseen_boot(change)) return cat(change.node, " rebooted without a shutdown");
    if (change.kind == Kind::kLost) return cat(change.node, " lost");
    if (change.kind == Kind::kControllerLost) return cat("controller of ", change.node, " lost");
    return cat(change.node, change.kind == Kind::kFenced ? " confirmed down" : " changed");
  }
  std::string operator()(const QuorumChange& change) const {
    return cat(change.quorate ? "quorum gained by " : "quorum lost on ",
               base::join(change.members, ", "));
  }
  std::string operator()(const RollCall& call) const {
    return cat("members are ", base::join(call.members, ", "),
               call.quorate ? "" : ", without quorum");
  }
  std::string operator()(const DcChange& change) const {
    return cat(change.node, " became the DC");
  }
  std::string operator()(const Decision& decision) const {
    return cat("the DC ", decision.dc, " planned ", decision.actions,
               decision.actions == 1 ? " action" : " actions", " in ",
               text::duration_text(decision.duration));
  }
  std::string operator()(const Action& action) const {
    const bool monitor = action.operation == "monitor";
    const bool probe = monitor && action.interval == Milliseconds::zero();
    const std::string what =
        cat(probe ? "probe" : action.operation, " of ", action.resource, " on ", action.node);
    const std::string length = text::duration_text(action.duration);
    const std::string reason = action.exit_reason.empty() ? "" : cat(": ", action.exit_reason);
    if (action.failed)
      return cat(what, " failed in ", length, " (", result_text(action), reason, ")");
    if (monitor) return cat(what, " returned '", result_text(action), "' in ", length, reason);
    return cat(what, " succeeded in ", length);
  }
  std::string operator()(const Fencing& fencing) const {
    const bool on = fencing.action == "on";
    const std::string by = fencing.executor.empty() ? "" : cat(" by ", fencing.executor);
    const std::string request = cat(" (", fencing.action, ", requested by ", requester_of(fencing),
                                    " on ", fencing.origin, ")");
    if (fencing.succeeded) return cat(fencing.target, on ? " unfenced" : " fenced", by, request);
    if (is_cancelled(fencing)) return cat("fencing of ", fencing.target, " ", fencing.reason);
    return cat(on ? "unfencing of " : "fencing of ", fencing.target, " failed", request,
               fencing.reason.empty() ? "" : ": ", fencing.reason);
  }
  std::string operator()(const ConfigurationChange& change) const {
    if (change.node.empty()) return "the configuration changed";
    return cat(author_of(change), " changed the configuration",
               change.client.empty() ? "" : " with ", change.client, " on ", change.node);
  }
  std::string operator()(const Notice& notice) const { return notice.text; }
  std::string operator()(const FenceTest& test) const {
    std::string text = cat("fence test of ", test.target, ": ", test.verdict);
    for (const TestedPath& path : test.paths) {
      text += cat("; ", path.device, " from ", path.executor, ": ", path.result, " in ",
                  text::duration_text(path.duration));
    }
    return text;
  }
  std::string operator()(const LinkChange& change) const {
    return cat("link ", change.link, " from ", change.node, " to ", change.peer,
               change.up ? " came up" : " went down");
  }
  std::string operator()(const NearMiss& miss) const {
    const bool paused = miss.kind == NearMiss::Kind::kSchedulingPause;
    return cat(paused ? "Corosync was not scheduled on " : "the token did not reach ", miss.node,
               " for ", text::duration_text(miss.silence), " (the limit is ",
               text::duration_text(miss.limit), ")");
  }
};

struct KindName {
  std::string_view operator()(const NodeChange&) const { return "node"; }
  std::string_view operator()(const QuorumChange&) const { return "quorum"; }
  std::string_view operator()(const DcChange&) const { return "dc"; }
  std::string_view operator()(const Decision&) const { return "decision"; }
  std::string_view operator()(const Action& it) const { return it.failed ? "failure" : "action"; }
  std::string_view operator()(const Fencing&) const { return "fencing"; }
  std::string_view operator()(const ConfigurationChange&) const { return "configuration"; }
  std::string_view operator()(const Notice&) const { return "notice"; }
  std::string_view operator()(const FenceTest&) const { return "fence_test"; }
  std::string_view operator()(const LinkChange&) const { return "link"; }
  std::string_view operator()(const NearMiss&) const { return "near_miss"; }
  std::string_view operator()(const RollCall&) const { return "members"; }
};

}  // namespace

std::string_view kind_name(const Event& event) {
  return std::visit(KindName{}, event.details);
}

std::string describe(const Event& event) {
  return std::visit(Describer{}, event.details);
}

std::string describe(const DecisionStep& step) {
  std::string text = cat(step.verb, " ", step.subject);
  if (!step.from.empty() && !step.to.empty() && step.from != step.to) {
    text += cat(" from ", step.from, " to ", step.to);
  } else if (!step.from.empty() || !step.to.empty()) {
    text += cat(" on ", step.to.empty() ? step.from : step.to);
  }
  if (!step.reason.empty()) text += cat(" (", step.reason, ")");
  return step.blocked ? cat(text, ": blocked") : text;
}

std::string_view result_text(const Action& action) {
  const auto status = model::execution_status(static_cast<int>(action.status));
  if (status == model::ExecutionStatus::kDone) {
    return model::describe(static_cast<model::ExitCode>(action.exit_code));
  }
  return model::describe(status.value_or(model::ExecutionStatus::kUnknown));
}

std::string id_text(EventId id) {
  std::string text(16, '0');
  std::uint64_t rest = id.value();
  for (auto digit = text.rbegin(); digit != text.rend(); ++digit, rest >>= 4U) {
    *digit = "0123456789abcdef"[rest & 15U];
  }
  return text;
}

std::string author_of(const ConfigurationChange& change) {
  if (change.user.empty()) return "somebody";
  return change.sudo_user.empty() ? change.user : cat(change.sudo_user, " (as ", change.user, ")");
}

std::string requester_of(const Fencing& fencing) {
  return cat(fencing.sudo_user, fencing.sudo_user.empty() ? "" : " with ", fencing.client);
}

}  // namespace systole::history
