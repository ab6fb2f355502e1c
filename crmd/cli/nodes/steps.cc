#include "crmd/cli/nodes/steps.h"

#include <unistd.h>

#include <array>
#include <csignal>

#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/process/file.h"

namespace systole::crmd::nodes {
namespace {

constexpr std::array kEndingSignals = {SIGINT, SIGTERM, SIGHUP};

volatile std::sig_atomic_t has_changed = 0;

std::string_view state_sentence() {
  return has_changed != 0 ? "The work is incomplete. Run the same command again to finish it."
                          : "No machine was changed.";
}

void on_interruption(int number) {
  const std::array<std::string_view, 3> texts = {"\nInterrupted. ", state_sentence(), "\n"};
  for (const std::string_view text : texts) {
    if (!process::write_all(STDERR_FILENO, text)) break;
  }
  std::signal(number, SIG_DFL);
  std::raise(number);
}

}  // namespace

Steps::Steps(cli::Call& call) : call_(call) {
  has_changed = 0;
  for (const int number : kEndingSignals) {
    // Under nohup, a signal that is ignored stays so.
    if (std::signal(number, on_interruption) == SIG_IGN) std::signal(number, SIG_IGN);
  }
}

Steps::~Steps() {
  for (const int number : kEndingSignals) {
    if (std::signal(number, SIG_DFL) == SIG_IGN) std::signal(number, SIG_IGN);
  }
}

void Steps::say(const std::string& sentence) {
  sentences_.push_back(sentence);
  if (call_.wants_text()) call_.print(base::printable(sentence) + "\n");
}

void Steps::note_change() {
  has_changed = 1;
}

void Steps::change(const std::string& sentence) {
  note_change();
  say(sentence);
}

base::Error Steps::explain(const base::Error& error) const {
  if (error.code == base::Errc::kUsage || error.code == base::Errc::kCancelled) return error;
  return {error.code, base::cat(error.message, "\n", state_sentence())};
}

int Steps::report(std::string_view result, int code) {
  if (call_.wants_json()) {
    call_.print(cli::json_text({{"version", 1},
                                {"result", result},
                                {"changed", has_changed != 0},
                                {"steps", sentences_}}));
  }
  return code;
}

int Steps::finish() {
  return report(has_changed != 0 ? "done" : "unchanged", 0);
}

int Steps::refuse(const std::vector<std::string>& objections) {
  call_.warn(base::cat("refused, because ", base::join(objections, ",\n  and "), ".\n",
                       state_sentence(), " To go on anyway, add --force."));
  sentences_.insert(sentences_.end(), objections.begin(), objections.end());
  return report("refused", 3);
}

}  // namespace systole::crmd::nodes
