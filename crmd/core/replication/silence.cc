#include "crmd/core/replication/silence.h"

#include <algorithm>
#include <set>
#include <utility>

#include "crmd/core/replication/agreement.h"
#include "crmd/core/replication/node_names.h"
#include "lib/base/hang_detector.h"
#include "lib/base/strings.h"

namespace systole::crmd {
namespace {

using Phase = Agreement::Phase;

/// Longer than a supervisor takes to find and kill a process that hangs, and than any replica takes
/// to travel: who is left out although he lives has to start again.
constexpr Milliseconds kSilenceBound = std::chrono::seconds(30);
/// Each member waits this much longer than the next smaller one, which may be silent itself.
constexpr Milliseconds kForEachBefore = std::chrono::seconds(5);

std::set<NodeNumber> awaited(const Agreement& agreement, const std::set<NodeNumber>& reporting) {
  std::set<NodeNumber> out;
  switch (agreement.phase) {
    case Phase::kAlone:
      break;
    case Phase::kWaiting:
      out.insert(agreement.view.front());
      break;
    case Phase::kSummaries:
      for (const NodeNumber node : agreement.view) {
        if (!agreement.summaries.contains(node)) out.insert(node);
      }
      break;
    case Phase::kImage:
      out = missing_senders(agreement);
      break;
    case Phase::kDone:
      out = reporting;
      break;
  }
  return out;
}

void arm_silence_timer(const AgreementContext& state) {
  state.out.push_back(
      effect::ArmTimer{{TimerId::Kind::kSilence, 0}, patience(state.agreement, state.self())});
}

}  // namespace

void watch_silence(const AgreementContext& state) {
  state.agreement.waiting_since = state.now.steady;
  arm_silence_timer(state);
}

message::Pong sign_of_life() {
  return {};
}

bool is_sign_of_life(const Message& message) {
  const auto* pong = std::get_if<message::Pong>(&message);
  return pong != nullptr && pong->target == NodeNumber();
}

void on_sign_of_life(const AgreementContext& state, NodeNumber sender,
                     const std::set<NodeNumber>& reporting) {
  if (state.now.steady - state.agreement.waiting_since >= base::kSlowDaemonLimit) return;
  const std::set<NodeNumber> missing = awaited(state.agreement, reporting);
  // A smaller member acts first, and leave_out() would exclude it for being slow at that.
  if (missing.contains(sender) || (!missing.empty() && sender < state.self())) {
    arm_silence_timer(state);
  }
}

void on_silence(const AgreementContext& state, const std::set<NodeNumber>& reporting) {
  std::set<NodeNumber> silent = awaited(state.agreement, reporting);
  if (silent.empty()) return;
  watch_silence(state);
  // What this node said did not come back: it is not the others that nothing is heard of.
  if (!silent.contains(state.self())) leave_out(state, std::move(silent));
}

void leave_as_silent(const AgreementContext& state) {
  state.exiting = true;
  state.out.push_back(effect::Exit{
      effect::After::kRestart,
      "the other nodes excluded this controller because it did not respond; restarting it"});
}

Milliseconds patience(const Agreement& agreement, NodeNumber self) {
  const std::vector<NodeNumber>& view = agreement.view;
  const auto before =
      std::count_if(view.begin(), view.end(), [&](NodeNumber node) { return node < self; });
  return kSilenceBound + kForEachBefore * before;
}

void leave_out(const AgreementContext& state, std::set<NodeNumber> silent) {
  // Smaller ones had the time to do this.
  for (const NodeNumber node : state.agreement.view) {
    if (node < state.self()) silent.insert(node);
  }
  std::string names;
  for (const NodeNumber node : silent) names += base::cat(" ", node_name(state.replica, node));
  state.log(base::LogLevel::kError,
            base::cat("nothing is heard of the controllers of these nodes, going on without them:",
                      names));
  silent.insert(state.agreement.silent.begin(), state.agreement.silent.end());
  begin_round(state, std::move(silent));
}

}  // namespace systole::crmd
