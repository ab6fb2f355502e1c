#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/daemon/event_loop.h"
#include "lib/process/runner.h"

namespace systole::executor {

/// Asks the program systole-watch-finder (agents/executor/finder/main.cc), without ever waiting for
/// it. Equal queries share a run, so that many resources that start together cause few scans.
class FinderClient {
 public:
  /// The arguments of the program.
  using Query = std::vector<std::string>;
  /// Gets the program's output, or an error if it failed or ran out of time.
  using Answer = std::function<void(const base::Result<std::string>&)>;

  FinderClient(daemon::EventLoop& loop, std::string program);

  /// Calls `answer` once, from the event loop, with the result of a run that starts after this
  /// call. It is not called if this object is destroyed first.
  void ask(const Query& query, Answer answer);

 private:
  /// A query that runs, is about to, or has just run.
  struct Pending {
    std::vector<Answer> waiting{};  ///< for the next run
    daemon::Timer next_run{};
  };

  void run(const Query& query);
  void finish(const Query& query, const std::vector<Answer>& answers,
              const base::Result<std::string>& output);

  daemon::EventLoop& loop_;
  std::string program_;
  process::Runner runner_;
  std::map<Query, Pending> pending_;
};

}  // namespace systole::executor
