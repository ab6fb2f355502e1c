#include <algorithm>

#include "crmd/admin/cli/fence/actions.h"
#include "crmd/admin/cli/fence/delay.h"
#include "crmd/admin/cli/fence/manual.h"
#include "crmd/admin/cli/fence/witness.h"
#include "crmd/admin/fences/ask_fencer.h"
#include "crmd/admin/fences/fencer.h"
#include "crmd/admin/fences/path_testing.h"
#include "crmd/admin/fences/result_text.h"
#include "crmd/admin/fences/witness_paths.h"
#include "crmd/admin/machines/connector.h"
#include "crmd/facts/fence_routes.h"
#include "lib/base/strings.h"
#include "lib/cli/error_codes.h"

namespace systole::crmd::fence_command {

cli::Command command();

namespace {

constexpr std::string_view kFenceHelp =
    "Before a node takes over a service, the cluster fences the node that has failed, so that\n"
    "the service cannot run twice. Begin with 'systole fence add --help'.\n"
    "\n"
    "The exit status and the JSON are those of 'systole apply'. The help of an action says\n"
    "where they differ.";

base::Result<void> test_fencing(cli::Call& call, change::Application& application) {
  const auto cib = application.source().read_cib();
  if (!cib) return cib.error();
  const auto test = fences::Fencer::current().test(facts::cluster_nodes(*cib->snapshot),
                                                   std::chrono::seconds(20));
  if (!test) return {test.error().code, "the device is configured, but " + test.error().message};
  if (call.wants_text()) call.print("\n" + fences::result_text(*test, call.terminal()));
  for (const model::FenceTestTarget& target : test->targets) {
    for (const model::FencePath& path : target.paths) {
      if (path.works() || path.result == model::FencePath::Result::kSkipped) continue;
      application.add_difference(base::cat(path.executor, " cannot fence ", path.target, " with ",
                                           path.device, ": ", path.reason));
    }
  }
  return {};
}

base::Result<fences::Relation> read_relation(const cli::Call& call, const std::string& agent) {
  using facts::FenceMethod;
  const FenceMethod method = facts::fence_method(agent);
  if (method == FenceMethod::kWatchdog) {
    return {base::Errc::kUsage, "the watchdog needs sbd; run 'systole fence add sbd'"};
  }
  if (call.has(kSecondSupply)) {
    if (call.has(kFallback))
      return {base::Errc::kUsage, "give either --second-supply or --fallback"};
    if (method == FenceMethod::kExternalPower) return fences::Relation::kSecondSupply;
    return {base::Errc::kUsage,
            base::cat("--second-supply is for power switches, not for ", agent)};
  }
  if (!call.has(kFallback)) return fences::Relation::kUnstated;
  if (method != FenceMethod::kPing && method != FenceMethod::kKdump)
    return fences::Relation::kFallback;
  return {base::Errc::kUsage,
          base::cat(agent, " cannot stop a running node, so it cannot be a fallback")};
}

/// The arguments after the action, if the call has only the options that the action's help shows.
base::Result<std::vector<std::string>> arguments_of_action(const cli::Call& call) {
  const cli::Command whole = command();
  const std::vector<std::string>& words = call.arguments();
  const auto action = std::ranges::find(whole.actions, words.front(), &cli::CommandAction::name);
  for (const cli::CommandOption& option : whole.options) {
    if (call.has(option) &&
        std::ranges::count(action->options, option.name, &cli::CommandOption::name) == 0) {
      return {base::Errc::kUsage, base::cat("'", action->name, "' does not take --", option.name)};
    }
  }
  return std::vector(words.begin() + 1, words.end());
}

base::Result<int> run_list(cli::Call& call) {
  const auto words = arguments_of_action(call);
  if (!words) return words.error();
  if (!words->empty()) return {base::Errc::kUsage, "'list' takes no arguments"};
  return list_devices(call);
}

base::Result<int> run_remove(cli::Call& call) {
  const auto ids = arguments_of_action(call);
  if (!ids) return ids.error();
  if (ids->empty()) return {base::Errc::kUsage, "name a device; systole fence list shows them"};
  return remove_devices(call, *ids);
}

/// The other actions exit with 1 for an error, but here that is a verdict.
int run_test(cli::Call& call) {
  auto nodes = arguments_of_action(call);
  if (nodes && nodes->size() > 1) nodes = base::Error{base::Errc::kUsage, "name at most one node"};
  const auto code = nodes ? fences::run_fence_test(call, *nodes) : nodes.error();
  if (code) return *code;
  call.warn(code.error().message);
  return cli::error_code("fence-test", code.error().code);
}

base::Result<int> run_fence(cli::Call& call) {
  const std::vector<std::string>& arguments = call.arguments();
  const std::string action = arguments.empty() ? "" : arguments.front();
  if (action == "list") return run_list(call);
  if (action == "remove") return run_remove(call);
  if (action == "test") return run_test(call);
  if (action == "node" || action == "confirm") {
    return run_manual_action(call, command());
  }
  if (action == "delay") return set_delay(call);
  if (arguments.size() == 1 && arguments[0] == "add") {
    return {base::Errc::kUsage,
            base::cat("name a fence agent, such as ipmilan. ", facts::kFencingChoices)};
  }
  if (arguments.size() < 2 || arguments[0] != "add") {
    return {
        base::Errc::kUsage,
        "say 'add AGENT', 'list', 'test', 'remove DEVICE', 'delay', 'node NODE' or 'confirm NODE'"};
  }
  auto application = change::Application::open(call);
  if (!application) return application.error();
  machines::Runner runner(call);
  const std::string agent = (arguments[1].starts_with("fence_") ? "" : "fence_") + arguments[1];
  const auto relation = read_relation(call, agent);
  if (!relation) return relation.error();
  const Addition addition{
      call, *application, runner, {arguments.begin() + 2, arguments.end()}, *relation};
  if (arguments[1] == fences::kWitnessWord) return add_witness(addition);
  auto plan = agent == "fence_sbd" ? add_sbd(addition) : add_power_device(addition, agent);
  const auto done = plan ? application->run(*std::move(plan), &runner) : plan.error();
  if (!done) return runner.explain(done.error());
  const bool has_waited = application->verdict() != change::Verdict::kCommitted;
  if (*done && has_waited && application->source().is_local() && !call.has(change::kDryRun)) {
    if (auto tested = test_fencing(call, *application); !tested) return tested.error();
  }
  return application->finish();
}

}  // namespace

cli::Command command() {
  return {.name = "fence",
          .summary = "manage the fence devices, fence a node, or confirm that it is off",
          .usage = "ACTION [ARGUMENT...]",
          .max_arguments = cli::kAnyNumber,
          .options = change::with_verb_options(
              {kSecondSupply, kFallback, kPasswordFile, kSecret, kDelay, machines::kSshUser}),
          .help = kFenceHelp,
          .run = run_fence,
          .actions = fence_actions()};
}

}  // namespace systole::crmd::fence_command
