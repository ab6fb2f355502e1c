#include "crmd/core/transition/coordinator_watch.h"

#include "crmd/core/membership/membership.h"
#include "crmd/core/replication/node_names.h"
#include "crmd/core/replication/silence.h"

namespace systole::crmd {

void await_word(const TransitionContext& state) {
  if (!state.agreement.synchronized() || state.observations.awaited_word != AwaitedWord::kNone)
    return;
  if (coordinator_of(state.agreement, state.members) == state.self()) return;
  state.observations.awaited_word = AwaitedWord::kAny;
  state.out.push_back(
      effect::ArmTimer{{TimerId::Kind::kWord, 0}, patience(state.agreement, state.self())});
}

void note_word(const TransitionContext& state, NodeNumber sender, const Message& message) {
  if (state.observations.awaited_word == AwaitedWord::kNone) return;
  if (!state.agreement.synchronized() || coordinator_of(state.agreement, state.members) == sender) {
    state.observations.awaited_word = AwaitedWord::kNone;
  } else if (sender == state.self() && std::holds_alternative<message::Ping>(message) &&
             state.observations.awaited_word == AwaitedWord::kAsked) {
    state.observations.awaited_word = AwaitedWord::kAnswer;
    // The time that this node took to read its own question must not count against the coordinator.
    state.out.push_back(
        effect::ArmTimer{{TimerId::Kind::kWord, 0}, patience(state.agreement, state.self())});
  }
}

std::optional<NodeNumber> on_word_overdue(const TransitionContext& state) {
  const std::optional<NodeNumber> coordinator = coordinator_of(state.agreement, state.members);
  if (state.observations.awaited_word == AwaitedWord::kNone || !state.agreement.synchronized() ||
      !coordinator)
    return std::nullopt;
  if (state.observations.awaited_word == AwaitedWord::kAnswer) return coordinator;
  state.observations.awaited_word = AwaitedWord::kAsked;
  state.multicast(message::Ping{0, node_name(state.replica, *coordinator)});
  state.out.push_back(
      effect::ArmTimer{{TimerId::Kind::kWord, 0}, patience(state.agreement, state.self())});
  return std::nullopt;
}

}  // namespace systole::crmd
