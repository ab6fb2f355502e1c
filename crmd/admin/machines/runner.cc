#include "crmd/admin/machines/runner.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <utility>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/process/file.h"

namespace systole::crmd::machines {
namespace {

constexpr std::array kEndingSignals = {SIGINT, SIGTERM, SIGHUP};

volatile std::sig_atomic_t has_changed = 0;

std::string_view state_sentence() {
  return has_changed != 0 ? "The work is incomplete. Run the same command again to finish it."
                          : "No machine was changed.";
}

void on_interruption(int number) {
  const std::array<std::string_view, 3> texts = {
      "\nInterrupted. ", state_sentence(),
      has_changed != 0 ? " What it has stopped stays stopped until then.\n" : "\n"};
  for (const std::string_view text : texts) {
    if (!process::write_all(STDERR_FILENO, text)) break;
  }
  std::signal(number, SIG_DFL);
  std::raise(number);
}

}  // namespace

void survive_lost_terminal() {
  for (const int number : {SIGHUP, SIGPIPE}) std::signal(number, SIG_IGN);
}

Runner::Runner(cli::Call& call) : call_(call) {
  has_changed = 0;
  for (const int number : kEndingSignals) {
    // Under nohup, a signal that is ignored stays so.
    if (std::signal(number, on_interruption) == SIG_IGN) std::signal(number, SIG_IGN);
  }
}

Runner::~Runner() {
  for (const int number : kEndingSignals) {
    if (std::signal(number, SIG_DFL) == SIG_IGN) std::signal(number, SIG_IGN);
  }
}

base::Result<void> Runner::run(const Steps& steps) {
  base::Result<void> done = run_before_commit(steps);
  if (!reversible_.empty()) note_change();
  return done;
}

base::Result<void> Runner::run_before_commit(const Steps& steps) {
  for (const Step& step : steps) {
    if (step.plan) {
      const auto more = step.plan();
      if (auto done = more ? run_before_commit(*more) : take_back(more.error()); !done) return done;
      continue;
    }
    const base::Result<bool> is_done = step.is_done ? step.is_done() : false;
    if (!is_done) return take_back(is_done.error());
    if (*is_done) continue;
    has_changed = 1;
    survive_lost_terminal();
    if (step.take_back) {
      reversible_.push_back(step);
    } else if (!step.is_atomic) {
      note_change();
    }
    if (!step.description.empty()) say(step.description);
    const auto done = step.run();
    if (done) continue;
    if (step.is_atomic && reversible_.empty() && !has_lasting_change_) has_changed = 0;
    return take_back(done.error());
  }
  return {};
}

base::Error Runner::take_back(base::Error error) {
  if (reversible_.empty()) return error;
  say("Taking the steps back.");
  std::stable_partition(reversible_.begin(), reversible_.end(),
                        [](const Step& each) { return each.is_taken_back_last; });
  // A lost machine must not keep the others from getting their services back.
  for (Steps steps = std::exchange(reversible_, {}); !steps.empty(); steps.pop_back()) {
    const auto done = steps.back().take_back();
    if (done) continue;
    has_lasting_change_ = true;
    const std::string& description = steps.back().description;
    error.message +=
        base::cat(description.empty() ? "\nA step" : base::cat("\nThe step \"", description, "\""),
                  " could not be taken back: ", done.error().message);
    if (steps.back().protects_earlier_steps) break;
  }
  has_taken_back_ = true;
  has_changed = has_lasting_change_ ? 1 : 0;
  return error;
}

void Runner::say(const std::string& sentence) {
  sentences_.push_back(sentence);
  if (call_.wants_text()) call_.print(base::printable(sentence) + "\n");
}

void Runner::note_change() {
  has_changed = 1;
  has_lasting_change_ = true;
  reversible_.clear();
}

base::Error Runner::explain(const base::Error& error) const {
  if (error.code == base::Errc::kUsage || error.code == base::Errc::kCancelled) return error;
  const bool is_restored = has_taken_back_ && has_changed == 0;
  return {error.code,
          base::cat(error.message, "\n",
                    is_restored ? "The machines are as they were before." : state_sentence())};
}

int Runner::report(std::string_view result, int code) {
  if (call_.wants_json()) {
    call_.print(cli::json_text({{"version", 1},
                                {"result", result},
                                {"changed", has_changed != 0},
                                {"steps", sentences_}}));
  }
  return code;
}

int Runner::finish() {
  return report(has_changed != 0 ? "done" : "unchanged", 0);
}

int Runner::refuse(const std::vector<std::string>& objections) {
  call_.warn(base::cat("refused, because ", base::join(objections, ",\n  and "), ".\n",
                       state_sentence(), " To go on anyway, add --force."));
  sentences_.insert(sentences_.end(), objections.begin(), objections.end());
  return report("refused", 3);
}

int Runner::show_conf(const std::string& text) {
  call_.print(call_.wants_json() ? cli::json_text({{"version", 1},
                                                   {"result", "planned"},
                                                   {"changed", false},
                                                   {"steps", sentences_},
                                                   {"corosync_conf", text}})
                                 : text);
  return 0;
}

}  // namespace systole::crmd::machines
