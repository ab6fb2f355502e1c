#include <algorithm>

#include "crmd/admin/fences/questions.h"
#include "crmd/admin/machines/runner.h"
#include "crmd/facts/source.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "lib/cli/json.h"
#include "lib/cli/table.h"
#include "lib/client/claims_client.h"

namespace systole::crmd::claims_command {
namespace {

using base::cat;
using base::Errc;

constexpr cli::CommandOption kJson{"json", 0, {}, "List the claims as --output-as=json does"};
constexpr cli::CommandOption kYes{"yes", 'y', {}, "Release without asking"};

constexpr std::string_view kReleaseHelp =
    "Release a claim only after you have checked that the service is stopped on NODE.\n"
    "Otherwise it can run twice.\n"
    "\n"
    "Example:\n"
    "  Let another node start db:\n"
    "    systole claims release db node2";

std::string notes_of(const client::Claim& claim) {
  std::vector<std::string> notes;
  if (claim.pinned) notes.emplace_back("operation in progress");
  if (claim.assumed) notes.emplace_back("not probed yet");
  if (claim.deleted) notes.emplace_back("no longer configured");
  if (claim.node_down) notes.emplace_back("node has left");
  return base::join(notes, ", ");
}

std::string list_text(const client::ClaimList& list, const cli::Terminal& terminal) {
  std::vector<cli::Row> rows = {{"RESOURCE", "NODE", "ROLE", "AGENT", "NOTES"}};
  for (const client::Claim& claim : list.claims) {
    rows.push_back({claim.resource, claim.node, claim.promoted ? "promoted" : "active", claim.agent,
                    notes_of(claim)});
  }
  for (const std::string& node : list.unknown_nodes) {
    rows.push_back({"(any)", node, "unknown", "-", "until the node returns or is fenced"});
  }
  return rows.size() == 1 ? "There are no claims.\n" : cli::table_text(rows, terminal);
}

std::string list_json(const client::ClaimList& list) {
  cli::Json claims = cli::Json::array();
  for (const client::Claim& claim : list.claims) {
    claims.push_back({{"resource", claim.resource},
                      {"node", claim.node},
                      {"agent", claim.agent},
                      {"promoted", claim.promoted},
                      {"pinned", claim.pinned},
                      {"assumed", claim.assumed},
                      {"deleted", claim.deleted},
                      {"node_down", claim.node_down}});
  }
  return cli::json_text(
      {{"version", 1}, {"claims", claims}, {"unknown_nodes", list.unknown_nodes}});
}

base::Result<client::Claim> find_claim(const client::ClaimList& list, const std::string& resource,
                                       const std::string& node) {
  for (const client::Claim& claim : list.claims) {
    if (claim.resource == resource && claim.node == node) return claim;
  }
  if (std::ranges::count(list.unknown_nodes, node) > 0) {
    return {Errc::kNotFound,
            cat("the claims of ", node,
                " are unknown; start the cluster there, or run: systole fence node ", node)};
  }
  return {Errc::kNotFound,
          cat("there is no claim on '", resource, "' for node '", node, "'; see systole claims")};
}

base::Result<int> release(cli::Call& call, const std::string& resource, const std::string& node) {
  std::string question =
      cat("Releasing a service that still runs lets it start twice, which can corrupt data.\n",
          "Have you checked that ", resource, " is stopped on ", node, "?");
  // A user may have the right to release a claim without the right to list all of them.
  const auto list = client::list_claims();
  if (list || list.error().code != Errc::kPermission) {
    const auto claim = list ? find_claim(*list, resource, node) : list.error();
    if (!claim) return claim.error();
    if (claim->pinned) question.insert(0, "An operation in progress may still start it there.\n");
  }
  if (auto agreed = fences::ask_unless_yes(call, question); !agreed) return agreed.error();
  machines::Runner runner(call);
  const machines::Step step{.run = [&] { return client::release_claim(resource, node); }};
  if (auto done = runner.run({step}); !done) return done.error();
  runner.say(cat("Released the claim of ", node, " on ", resource, "."));
  return runner.finish();
}

base::Result<void> require_local_cluster(const cli::Call& call) {
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (auto here = source->require_node("the list of claims"); !here) return here;
  if (!source->is_local()) {
    return {Errc::kUsage, "CIB_file or CIB_shadow is set, but only a running cluster has claims"};
  }
  if (const auto cib = facts::connect(source->cib); !cib) return cib.error();
  return {};
}

base::Result<int> run(cli::Call& call) {
  const std::vector<std::string>& words = call.arguments();
  const bool releases = !words.empty();
  if (releases && (words.size() != 3 || words[0] != "release")) {
    return {Errc::kUsage, "give no arguments, or: release RESOURCE NODE"};
  }
  if (releases && call.has(kJson)) return {Errc::kUsage, "use --output-as=json with 'release'"};
  if (auto local = require_local_cluster(call); !local) return local.error();
  if (releases) return release(call, words[1], words[2]);
  const auto list = client::list_claims();
  if (!list) return list.error();
  call.print(call.wants_json() || call.has(kJson) ? list_json(*list)
                                                  : list_text(*list, call.terminal()));
  return 0;
}

}  // namespace

cli::Command command() {
  return {.name = "claims",
          .summary = "show where each service may be running, or release such a claim",
          .usage = "[release RESOURCE NODE]",
          .max_arguments = 3,
          .options = {kJson, kYes},
          .help =
              "The interlock does not start a service while another node has a claim on it.\n"
              "Release a claim only after you have checked that the service is stopped there.\n\n"
              "Exit status: 0 success, 1 not confirmed. Errors have codes from 64 up.",
          .run = run,
          .actions = {
              {"release", "release the claim of a node", "RESOURCE NODE", {kYes}, kReleaseHelp}}};
}

}  // namespace systole::crmd::claims_command
