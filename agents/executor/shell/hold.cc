#include "agents/executor/shell/hold.h"

#include <memory>

#include "lib/process/boot_clock.h"

namespace systole::executor {

Hold::Hold()
    : read_([reader = std::make_shared<witness::BoardReader>()] { return reader->read(); }) {}

std::optional<AgentResult> Hold::before_run(RunId run, const Operation& operation) {
  const std::optional<witness::Board> board = read_();
  if (!board || !board->needs_lease(operation.resource)) return std::nullopt;
  const auto waited = waiting_.extract(operation.resource);
  if (waited && waited.mapped().order == operation.user_data &&
      waited.mapped().last_fencing != board->last_fencing) {
    // The winner may have started the resource.
    return AgentResult{.code = model::ExitCode::kGenericError,
                       .status = model::ExecutionStatus::kError,
                       .exit_reason = "this node was fenced while the start waited for a lease"};
  }
  // An idle node still answers probes, and its starts fail in the end, so that the peer gets them.
  if (board->has_lease(process::time_since_boot()) ||
      (!board->is_active && operation.action != "start")) {
    starts_[operation.resource] = {run, board->lapses};
    return std::nullopt;
  }
  if (operation.action == "start")
    waiting_[operation.resource] = {operation.user_data, board->last_fencing};
  return AgentResult{.code = model::ExitCode::kGenericError,
                     .status = model::ExecutionStatus::kError,
                     .exit_reason = "neither the witness nor the other node lets this node serve",
                     .inconclusive = true,
                     .was_held = board->is_active};
}

AgentResult Hold::after_run(RunId run, const Operation& operation, AgentResult result) {
  const auto start = starts_.extract(operation.resource);
  const bool is_good =
      result.status == model::ExecutionStatus::kDone &&
      (result.code == model::ExitCode::kOk || result.code == model::ExitCode::kRunningPromoted);
  // A migration cannot be repeated.
  if (is_good || result.was_held || operation.action.starts_with("migrate")) return result;
  const std::optional<witness::Board> board = read_();
  if (!board || !board->is_active || !board->needs_lease(operation.resource)) return result;
  const bool has_lapsed =
      start && start.mapped().run == run && start.mapped().lapses != board->lapses;
  result.was_held = has_lapsed || !board->has_lease(process::time_since_boot());
  return result;
}

}  // namespace systole::executor
