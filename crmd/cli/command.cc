#include "crmd/cli/command.h"

#include <algorithm>
#include <string>
#include <vector>

#include "crmd/cli/agent/agent.h"
#include "crmd/cli/apply/apply.h"
#include "crmd/cli/check/check.h"
#include "crmd/cli/dashboard/dashboard.h"
#include "crmd/cli/explain/explain.h"
#include "crmd/cli/fence_test/fence_test.h"
#include "crmd/cli/history/history.h"
#include "crmd/cli/import/import.h"
#include "crmd/cli/lvs/lvs.h"
#include "crmd/cli/plan/plan.h"
#include "crmd/cli/status/status.h"
#include "crmd/cli/what_if/what_if.h"
#include "lib/base/strings.h"

namespace systole::policy {

namespace {

constexpr cli::Program kProgram{
    .name = "systole",
    .summary = "systole - ask the cluster why, and what would be",
    .groups = {},
    .usage_tail = "COMMAND [ARGUMENT…]",
    .formats = {},
};

std::string help() {
  std::size_t width = 0;
  for (const Command& command : commands()) width = std::max(width, command.name.size());
  std::string out = base::cat("Usage:\n  ", kProgram.name, " ", kProgram.usage_tail, "\n\n",
                              kProgram.summary, "\n\nCommands:\n");
  for (const Command& command : commands()) {
    const std::string_view summary = command.program.summary;
    const std::size_t dash = summary.find(" - ");
    out += base::cat("  ", command.name, std::string(width - command.name.size() + 4, ' '),
                     dash == std::string_view::npos ? summary : summary.substr(dash + 3), "\n");
  }
  return out + "\n'systole COMMAND --help' tells more about a command.\n";
}

cli::ExitCode answer_for_all(const cli::CommandLine& line, cli::Output& output) {
  if (line.arguments.empty()) {
    output.raw(help());
    return cli::ExitCode::kUsage;
  }
  output.error(base::cat("systole: there is no command '", line.arguments.front(),
                         "'; systole --help lists them"));
  return cli::ExitCode::kUsage;
}

}  // namespace

std::span<const Command> commands() {
  static const Command kCommands[] = {
      {"status", crmd::status::kProgram, crmd::status::run},
      {"explain", kExplainProgram, run_explain},
      {"history", crmd::history_command::kProgram, crmd::history_command::run},
      {"plan", crmd::plan_command::kProgram, crmd::plan_command::run},
      {"apply", crmd::apply_command::kProgram, crmd::apply_command::run},
      {"what-if", crmd::what_if_command::kProgram, crmd::what_if_command::run},
      {"check", crmd::check_command::kProgram, crmd::check_command::run},
      {"fence-test", crmd::fence_test_command::kProgram, crmd::fence_test_command::run},
      {"dashboard", crmd::dashboard_command::kProgram, crmd::dashboard_command::run},
      {"agent", crmd::agent_command::kProgram, crmd::agent_command::run},
      {"lvs", crmd::lvs_command::kProgram, crmd::lvs_command::run},
      {"import", crmd::import_command::kProgram, crmd::import_command::run},
  };
  return kCommands;
}

int run_systole(int argc, char** argv) {
  const std::string_view word = argc > 1 ? argv[1] : "";
  for (const Command& command : commands()) {
    if (command.name != word) continue;
    std::string name(command.program.name);
    std::vector<char*> words = {name.data()};
    words.insert(words.end(), argv + 2, argv + argc);
    words.push_back(nullptr);
    return cli::run_tool(command.program, command.body, argc - 1, words.data());
  }
  if (word == "--help" || word == "-h" || word == "-?" || word == "help") {
    cli::Output::to_stream(stdout).raw(help());
    return 0;
  }
  return cli::run_tool(kProgram, answer_for_all, argc, argv);
}

}  // namespace systole::policy
