#include "agents/executor/shell/finder_client.h"

#include <utility>

#include "lib/base/strings.h"

namespace systole::executor {
namespace {

constexpr base::Milliseconds kFinderTimeout{10000};
/// Between two runs of one query. Those who ask in this time share the second run.
constexpr base::Milliseconds kBetweenEqualQueries{100};

base::Result<std::string> finder_output(const std::string& program,
                                        const process::Outcome& outcome) {
  if (outcome.end == process::End::kExited && outcome.code == 0) return outcome.out.complete();
  if (outcome.end == process::End::kTimedOut) {
    return {base::Errc::kBusy, base::cat(program, " timed out; a file system or device may hang")};
  }
  return {base::Errc::kIo, base::cat(program, " failed: ", base::trim(outcome.err.text()))};
}

}  // namespace

FinderClient::FinderClient(daemon::EventLoop& loop, std::string program)
    : loop_(loop), program_(std::move(program)), runner_(loop) {}

void FinderClient::ask(const Query& query, Answer answer) {
  const auto [entry, is_new] = pending_.try_emplace(query);
  entry->second.waiting.push_back(std::move(answer));
  if (!is_new) return;
  entry->second.next_run = loop_.call_after(base::Milliseconds(0), [this, query] { run(query); });
}

void FinderClient::run(const Query& query) {
  const std::vector<Answer> answers = std::exchange(pending_.at(query).waiting, {});
  if (answers.empty()) {
    pending_.erase(query);
    return;
  }
  process::Command command{.argv = {program_}};
  command.argv.insert(command.argv.end(), query.begin(), query.end());
  const base::Result<process::RunNumber> started =
      runner_.start(command, {.timeout = kFinderTimeout, .head_bytes = process::kParsedOutputMax},
                    [this, query, answers](const process::Outcome& outcome) {
                      finish(query, answers, finder_output(program_, outcome));
                    });
  if (!started) finish(query, answers, started.error());
}

void FinderClient::finish(const Query& query, const std::vector<Answer>& answers,
                          const base::Result<std::string>& output) {
  pending_.at(query).next_run =
      loop_.call_after(kBetweenEqualQueries, [this, query] { run(query); });
  for (const Answer& answer : answers) answer(output);
}

}  // namespace systole::executor
