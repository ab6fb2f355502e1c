#include <algorithm>

#include "crmd/facts/fence_routes.h"
#include "crmd/facts/source.h"
#include "crmd/fences/ask_fencer.h"
#include "crmd/fences/result_text.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"

namespace systole::crmd::fence_test_command {
namespace {

using base::cat;
using base::Errc;
using Verdict = model::FenceTestTarget::Verdict;

constexpr auto kLive = facts::kLive.with_help("Test the running cluster (the default)");
constexpr auto kFile =
    facts::kFile.with_help("Only list the paths in this CIB (\"-\": standard input)");
constexpr cli::CommandOption kTimeout{"timeout", 't', "DURATION",
                                      "How long a device may take to answer (default: 20s);\n"
                                      "its pcmk_status_timeout takes precedence"};

constexpr std::string_view kTestHelp =
    "Each node asks each of its fence devices for the power status of NODE, or of every other\n"
    "node. Nobody is fenced. The result is recorded in the history.\n"
    "\n"
    "Examples:\n"
    "  Could every node be fenced now?\n"
    "    systole fence-test\n"
    "  Test one node, and print JSON (its schema is\n"
    "  /usr/share/systole/schemas/fence-test-1.schema.json):\n"
    "    systole fence-test node2 --output-as=json\n"
    "\n"
    "Exit status: 0 every path works, 1 a path fails or a verdict is unknown, 2 a node has no\n"
    "working path or is unsafe. Failures of the command have codes from 64 up: 64 incorrect\n"
    "usage, 69 the fencer cannot run the test, 77 permission denied, 102 the cluster cannot be\n"
    "reached, 105 there is no such node or file.";

base::Result<std::vector<std::string>> choose_targets(const std::vector<std::string>& arguments,
                                                      const policy::Status& status) {
  std::vector<std::string> targets;
  for (const policy::NodeId id : status.node_order) {
    const policy::Node& node = status.node(id);
    const bool named =
        !arguments.empty() && base::equal_ignoring_case(arguments.front(), node.name);
    if (named && node.is_guest()) {
      return {Errc::kUsage, cat(node.name, " is a guest node. The cluster fences it by stopping ",
                                "its resource; test the node that hosts it")};
    }
    if (named || (arguments.empty() && !node.is_guest())) targets.emplace_back(node.name);
  }
  if (!targets.empty()) return targets;
  if (arguments.empty()) return {Errc::kNotFound, "the CIB has no nodes that you may see"};
  return {Errc::kNotFound, cat("there is no node '", arguments.front(), "'")};
}

model::FenceTest list_paths(const facts::Cib& input, const std::vector<std::string>& targets) {
  const facts::FenceRoutes fencing(input.document.root(), facts::cluster_nodes(*input.snapshot),
                                   {});
  model::FenceTest test;
  for (const std::string& name : targets) {
    const bool has_route = !fencing.routes(name).empty();
    model::FenceTestTarget target{name, has_route ? Verdict::kUnknown : Verdict::kNoPath};
    for (const auto& [executor, device] : fencing.offers(name)) {
      target.paths.push_back({.target = name, .executor = executor, .device = device->id});
    }
    test.targets.push_back(std::move(target));
  }
  return test;
}

base::Result<model::FenceTest> run_test(cli::Call& call) {
  using std::chrono::seconds;
  const auto timeout = call.duration(kTimeout, seconds(20), seconds(1), std::chrono::hours(1));
  if (!timeout) return timeout.error();
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (const auto here = source->require_node("a fence test"); !here) return here.error();
  const auto input = source->read_cib();
  if (!input) return input.error();
  const policy::Status status = policy::read_status(*input->snapshot);
  const auto targets = choose_targets(call.arguments(), status);
  if (!targets) return targets.error();
  if (!status.options.fencing_enabled) {
    call.output().error("Warning: fencing is disabled, so the cluster does not use these devices.");
  }
  if (!source->is_local()) return list_paths(*input, *targets);
  return fences::ask_fencer(*targets, std::chrono::ceil<seconds>(*timeout));
}

base::Result<int> run(cli::Call& call) {
  const auto test = run_test(call);
  if (!test) return test.error();
  call.print(call.wants_json() ? fences::result_json(*test)
                               : fences::result_text(*test, call.terminal()));
  Verdict worst = Verdict::kWorking;
  for (const model::FenceTestTarget& target : test->targets)
    worst = std::max(worst, target.verdict);
  if (worst >= Verdict::kNoPath) return 2;
  return worst == Verdict::kWorking ? 0 : 1;
}

}  // namespace

cli::Command command() {
  return {.name = "fence-test",
          .summary = "test whether fencing would work now, without fencing",
          .usage = "[NODE]",
          .max_arguments = 1,
          .options = {kLive, kFile, kTimeout},
          .help = kTestHelp,
          .run = run};
}

}  // namespace systole::crmd::fence_test_command
