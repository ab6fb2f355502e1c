// A complete command, to test the frame and to be copied into crmd/admin/cli.

#include "crmd/facts/fence_routes.h"
#include "crmd/facts/source.h"
#include "lib/cli/command.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"

namespace systole::crmd::node_list_command {
namespace {

constexpr cli::CommandOption kMaxDelay{"max-delay", 0, "DURATION",
                                       "Accept this delay before fencing (default: 1min)"};

base::Result<int> run(cli::Call& call) {
  const auto max_delay = call.duration(kMaxDelay, std::chrono::minutes(1));
  if (!max_delay) return max_delay.error();
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  const auto cib = source->read_cib();
  if (!cib) return cib.error();
  const auto corosync = source->corosync();
  if (!corosync) return corosync.error();
  const auto sbd = source->sbd();
  if (!sbd) return sbd.error();

  const std::vector<std::string> nodes = facts::cluster_nodes(*cib->snapshot);
  const facts::FenceRoutes fencing(cib->document.root(), nodes, sbd->value);
  std::vector<cli::Row> rows = {{"NODE", "FENCING"}};
  cli::Json list = cli::Json::array();
  int verdict = 0;
  for (const std::string& node : nodes) {
    const auto routes = fencing.routes(node, facts::single_failure(corosync->value));
    const bool ready =
        !routes.empty() && facts::fence_delay(*routes.front().front(), node).most <= *max_delay;
    if (!ready) verdict = 1;
    rows.push_back({node, ready ? cli::Cell("ready") : cli::Cell("not ready", cli::Tone::kBad)});
    list.push_back({{"name", node}, {"ready", ready}});
  }
  call.print(call.wants_json() ? cli::json_text({{"version", 1}, {"nodes", list}})
                               : cli::table_text(rows, call.terminal()));
  return verdict;
}

}  // namespace

cli::Command command() {
  return {.name = "node-list",
          .summary = "show which nodes can be fenced in time",
          .options = {facts::kLive, facts::kFile, facts::kAt, kMaxDelay},
          .help = "Exit status: 0 all nodes are ready, 1 one is not. Errors have codes from 64 up.",
          .run = run};
}

}  // namespace systole::crmd::node_list_command
