#pragma once

#include <string>
#include <vector>

#include "crmd/facts/source.h"
#include "lib/cli/command.h"

/// What `systole fence test` and `systole fence-test` share.
namespace systole::crmd::fences {

inline constexpr auto kTestLive = facts::kLive.with_help("Test the running cluster (the default)");
inline constexpr auto kTestFile =
    facts::kFile.with_help("Only list the paths in this CIB (\"-\": standard input)");
inline constexpr cli::CommandOption kTestTimeout{
    "timeout", 't', "DURATION",
    "How long a device may take to answer (default: 20s);\n"
    "its pcmk_status_timeout takes precedence"};

inline constexpr std::string_view kTestHelp =
    "Each node asks each of its fence devices for the power status of NODE, or of every other\n"
    "node. Nobody is fenced. The result is recorded in the history.\n"
    "'systole fence test' and 'systole fence-test' do the same.\n"
    "\n"
    "Examples:\n"
    "  Could every node be fenced now?\n"
    "    systole fence test\n"
    "  Test one node, and print JSON (its schema is\n"
    "  /usr/share/systole/schemas/fence-test-1.schema.json):\n"
    "    systole fence test node2 --output-as=json\n"
    "\n"
    "Exit status: 0 every path works, 1 a path fails or a verdict is unknown, 2 a node has no\n"
    "working path or is unsafe. Failures of the command have codes from 64 up: 64 incorrect\n"
    "usage, 69 the fencer cannot run the test, 77 permission denied, 102 the cluster cannot be\n"
    "reached, 105 there is no such node or file.";

/// Tests the one node in `nodes`, or all if it is empty. Prints the result, and returns its code.
base::Result<int> run_fence_test(cli::Call& call, const std::vector<std::string>& nodes);

}  // namespace systole::crmd::fences
