#include "crmd/admin/fences/path_testing.h"

#include <algorithm>

#include "crmd/admin/fences/ask_fencer.h"
#include "crmd/admin/fences/result_text.h"
#include "crmd/admin/fences/witness_paths.h"
#include "crmd/facts/fence_routes.h"
#include "lib/base/strings.h"

namespace systole::crmd::fences {
namespace {

using base::cat;
using base::Errc;
using Verdict = model::FenceTestTarget::Verdict;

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

base::Result<model::FenceTest> test_paths(cli::Call& call, const std::vector<std::string>& nodes) {
  using std::chrono::seconds;
  const auto timeout = call.duration(kTestTimeout, seconds(20), seconds(1), std::chrono::hours(1));
  if (!timeout) return timeout.error();
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (const auto here = source->require_node("a fence test"); !here) return here.error();
  const auto input = source->read_cib();
  if (!input) return input.error();
  const policy::Status status = policy::read_status(*input->snapshot);
  const auto targets = choose_targets(nodes, status);
  if (!targets) return targets.error();
  if (!status.options.fencing_enabled) {
    call.output().error("Warning: fencing is disabled, so the cluster does not use these devices.");
  }
  auto test = source->is_local() ? ask_fencer(*targets, std::chrono::ceil<seconds>(*timeout))
                                 : list_paths(*input, *targets);
  const xml::Element root = input->document.root();
  if (test)
    add_witness_paths(root, {root, facts::cluster_nodes(*input->snapshot), {}}, source->is_local(),
                      *test);
  return test;
}

}  // namespace

base::Result<int> run_fence_test(cli::Call& call, const std::vector<std::string>& nodes) {
  const auto test = test_paths(call, nodes);
  if (!test) return test.error();
  call.print(call.wants_json() ? result_json(*test) : result_text(*test, call.terminal()));
  Verdict worst = Verdict::kWorking;
  for (const model::FenceTestTarget& target : test->targets)
    worst = std::max(worst, target.verdict);
  if (worst >= Verdict::kNoPath) return 2;
  return worst == Verdict::kWorking ? 0 : 1;
}

}  // namespace systole::crmd::fences
