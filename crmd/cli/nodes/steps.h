#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"
#include "lib/cli/command.h"

namespace systole::crmd::nodes {

/// The progress of a command that works on several machines. After a failure or an interruption,
/// it tells the user whether any machine has been changed. Only one may exist at a time.
class Steps {
 public:
  explicit Steps(cli::Call& call);
  ~Steps();
  Steps(const Steps&) = delete;
  Steps& operator=(const Steps&) = delete;

  void say(const std::string& sentence);
  /// Says what comes next, which changes a machine. The command must be able to run again from
  /// here on.
  void change(const std::string& sentence);

  /// The same without a sentence.
  void note_change();

  /// `error` with a sentence about the state of the machines.
  base::Error explain(const base::Error& error) const;

  /// These two print the JSON of schemas/api/steps-1.schema.json, and return the exit code.
  int finish();
  int refuse(const std::vector<std::string>& objections);

 private:
  int report(std::string_view result, int code);

  cli::Call& call_;
  std::vector<std::string> sentences_;
};

}  // namespace systole::crmd::nodes
