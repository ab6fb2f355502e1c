#include "fencing/shell/guard_watch.h"

#include <utility>

#include "lib/process/boot_clock.h"
#include "lib/witness/requests.h"
#include "lib/witness/settings.h"

namespace systole::fencing {
namespace {

constexpr milliseconds kLookInterval{500};
/// After 30 s, systemd has had enough attempts to restart the guard.
constexpr int kLooksUntilReset = 60;
/// The guards need 2.5 s to notice that the witness has died.
constexpr milliseconds kGoodbyeTime{5000};

}  // namespace

void GuardWatch::wake() {
  if (!next_look_.pending()) look();
}

void GuardWatch::look() {
  const std::optional<witness::Board> board = board_.read();
  const bool is_expected = board || state_.configuration.witness != WitnessUse::kNone;
  const model::WitnessReport current =
      board.value_or(witness::Board()).current_report(process::time_since_boot());
  const std::string text = is_expected ? model::to_text(current) : "";
  if (is_expected) next_look_ = loop_.call_after(kLookInterval, [this] { look(); });
  if (std::exchange(report_, text) != text) handlers_.changed();
  // The executor reports no failure in a hold, so nothing else would move the services.
  const bool is_stuck = current.trouble == model::witness_trouble::kNoGuard && current.is_held &&
                        state_.sync.members.size() > 1;
  looks_without_guard_ = is_stuck ? looks_without_guard_ + 1 : 0;
  if (looks_without_guard_ == kLooksUntilReset) {
    handlers_.reset({"systole-guard has not run for 30 s, so this node cannot serve"});
  }
}

GuardAnswered GuardWatch::ask(const AskGuard& question) {
  const bool says_yes = witness::ask_guard(question.deposes ? model::GuardRequest::kDepose
                                                            : model::GuardRequest::kOutwait);
  const witness::Board board = board_.read().value_or(witness::Board());
  return {.operation = question.operation,
          .deposes = question.deposes,
          .says_yes = says_yes,
          .obstacle = model::witness_obstacle(board.current_report(process::time_since_boot()))};
}

void say_goodbye_to_guard() {
  if (witness::is_configured()) witness::await_guard(model::GuardRequest::kGoodbye, kGoodbyeTime);
}

}  // namespace systole::fencing
