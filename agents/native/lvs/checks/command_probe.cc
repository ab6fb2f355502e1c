#include "agents/native/lvs/checks/command_probe.h"

#include <utility>

#include "lib/base/strings.h"

namespace systole::lvs {
namespace {

Verdict judge_command(const Check& check, const process::Outcome& outcome) {
  if (outcome.end == process::End::kSignaled) {
    return {Outcome::kFailed, base::cat("the command was killed by signal ", outcome.code)};
  }
  if (outcome.end != process::End::kExited) {
    return {Outcome::kInconclusive, "the exit status of the command was lost"};
  }
  if (outcome.code != 0) {
    const std::string said =
        excerpt(outcome.out.head.empty() ? outcome.err.head : outcome.out.head);
    return {Outcome::kFailed, base::cat("the command exited with status ", outcome.code,
                                        said.empty() ? "" : ": ", said)};
  }
  const std::string output = outcome.out.head + outcome.out.tail;
  return matches_expectation(check, output) ? Verdict{} : unexpected_answer(output);
}

class CommandProbe final : public Probe {
 public:
  /// The runner reports the end of a killed command too, when the probe no longer exists. Its
  /// callback therefore holds only a weak pointer to `done`.
  CommandProbe(process::Runner& runner, process::RunNumber run, std::shared_ptr<Done> done)
      : runner_(runner), run_(run), done_(std::move(done)) {}
  ~CommandProbe() override { runner_.stop(run_); }

 private:
  process::Runner& runner_;
  process::RunNumber run_;
  std::shared_ptr<Done> done_;
};

}  // namespace

StartedProbe start_command_probe(process::Runner& runner, const Check& check, Probe::Done done) {
  auto shared = std::make_shared<Probe::Done>(std::move(done));
  const process::Command command{
      .argv = check.command,
      .environment = {"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}};
  const process::Limits limits{.head_bytes = kLongestAnswer, .tail_bytes = 1024};
  const auto run = runner.start(
      command, limits, [&check, weak = std::weak_ptr(shared)](const process::Outcome& outcome) {
        if (const auto report = weak.lock()) (*report)(judge_command(check, outcome));
      });
  if (!run) return Verdict{Outcome::kInconclusive, run.error().message};
  return std::make_unique<CommandProbe>(runner, *run, std::move(shared));
}

}  // namespace systole::lvs
