#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <utility>

#include "crmd/admin/cli/what_if/matrix_text.h"
#include "crmd/facts/source.h"
#include "crmd/what_if/analysis.h"
#include "crmd/what_if/report_json.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/cli/command.h"
#include "lib/process/processor.h"

namespace systole::crmd::what_if_command {
namespace {

using base::cat;
using base::Errc;
using what_if::FailureKind;

constexpr cli::CommandOption kPairs{"pairs", 0, "", "Also try the failure of each pair of nodes"};
constexpr cli::CommandOption kFailures{
    "failures", 0, "KINDS",
    "Try only these kinds, separated by commas: node, resource,\n"
    "fence-device, partition, quorum-device, witness"};
constexpr cli::CommandOption kIgnore{"ignore", 0, "RSC",
                                     "Leave out a resource that may be down (may be repeated)"};
constexpr cli::CommandOption kWide{"wide", 'w', "",
                                   "Print a column for each resource instead of each service"};
constexpr cli::CommandOption kProgress{
    "progress", 0, "", "Report the progress even if standard error is not a terminal"};

constexpr std::string_view kHelp =
    "Predicts what the cluster would do after each single failure: a node, a resource on its\n"
    "node, a fence device together with a node that it fences, a network partition, and the\n"
    "quorum device or the witness. The command changes nothing.\n"
    "\n"
    "Examples:\n"
    "  Find the weak points of the running cluster:\n"
    "    systole what-if\n"
    "  Check a configuration in CI:\n"
    "    systole what-if -x cib.xml --corosync-conf corosync.conf\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/what-if-1.schema.json):\n"
    "    systole what-if --output-as=json\n"
    "\n"
    "Exit status: 0 no single failure causes an outage, 1 one does or a resource is down already.\n"
    "Errors have codes from 64 up: 64 incorrect usage, 65 invalid input, 77 permission denied,\n"
    "102 the cluster cannot be reached, 105 a file or resource does not exist.";

base::Result<what_if::Options> read_options(const cli::Call& call) {
  what_if::Options options;
  if (const auto list = call.value(kFailures)) {
    const std::set<FailureKind> known = std::exchange(options.kinds, {});
    for (const std::string_view word : base::split(*list, ", ")) {
      const auto kind = std::ranges::find_if(known, [&](FailureKind candidate) {
        return word == name_of(candidate) || word == cat(name_of(candidate), "s");
      });
      if (kind == known.end()) {
        return {Errc::kUsage, cat("'", word, "' is not a kind of failure; the kinds are node, ",
                                  "resource, fence-device, partition, quorum-device and witness")};
      }
      options.kinds.insert(*kind);
    }
    if (options.kinds.empty()) return {Errc::kUsage, "--failures needs at least one kind"};
  }
  if (call.has(kPairs)) options.kinds.insert(FailureKind::kNodePair);
  for (const std::string& id : call.values(kIgnore)) options.ignored.insert(id);
  options.threads = process::processor_count();
  return options;
}

/// A configuration that was never loaded has no nodes. The cluster would take them from Corosync.
void adopt_nodes(model::Snapshot& snapshot, const corosync_conf::Settings& corosync) {
  if (!snapshot.states.empty()) return;
  for (const corosync_conf::Node& node : corosync.nodes) {
    const std::string id = cat(node.id);
    const bool listed = std::ranges::any_of(snapshot.nodes, [&](const model::NodeConfig& config) {
      return config.id == id || base::equal_ignoring_case(config.name, node.name);
    });
    if (listed) continue;
    model::NodeConfig& added = snapshot.nodes.emplace_back();
    added.name = snapshot.pool->keep(node.name);
    added.id = node.id != 0 ? snapshot.pool->keep(id) : added.name;
  }
}

/// Access control leaves out what the user may not read, and a prediction from the rest would be
/// wrong. A running cluster always has these parts.
base::Result<void> check_visible(const facts::Cib& input) {
  const xml::Element configuration = input.document.root().first_child("configuration");
  bool complete = configuration && !input.snapshot->states.empty();
  for (const char* section : {"crm_config", "nodes", "resources", "constraints"}) {
    complete = complete && configuration.first_child(section);
  }
  if (complete) return {};
  return {Errc::kPermission,
          "permission denied: the prediction needs read access to the whole configuration and to "
          "the status"};
}

base::Result<what_if::Report> make_report(const cli::Call& call) {
  auto options = read_options(call);
  if (!options) return options.error();
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  const auto input = source->read_cib();
  if (!input) return input.error();
  if (source->is_cluster()) {
    if (const auto visible = check_visible(*input); !visible) return visible.error();
  }
  const auto corosync = source->corosync();
  if (!corosync) return corosync.error();
  const auto sbd = source->sbd();
  if (!sbd) return sbd.error();
  std::vector<std::string> notes;
  if (corosync->value) {
    adopt_nodes(*input->snapshot, *corosync->value);
  } else {
    notes.push_back(cat("The quorum settings ",
                        source->is_local() ? cat("cannot be read (", corosync->why_missing, ")")
                                           : "are not in the CIB",
                        " and are assumed; give --corosync-conf FILE."));
  }
  const what_if::NodeNames nodes = facts::cluster_nodes(*input->snapshot);
  if (nodes.empty()) {
    return {Errc::kInvalidArgument, "the CIB has no nodes; add them, or give --corosync-conf FILE"};
  }
  const xml::Element cib = input->document.root();
  if (cib::property_is_true(cib, "enable-acl") && source->is_cluster() && geteuid() != 0) {
    notes.emplace_back("Access control is enabled; the prediction uses only what you may read.");
  }
  cli::Progress progress(call.has(kProgress));
  options->progress = [&](std::size_t done, std::size_t total) {
    progress.update(cat("Tried ", done, " of ", total, " failures"), done == total);
    return true;
  };
  // It uses every processor, but the services that run on this node go first.
  constexpr int kNicer = 10;
  (void)setpriority(PRIO_PROCESS, 0, getpriority(PRIO_PROCESS, 0) + kNicer);
  auto report =
      what_if::analyze(*input->snapshot, {cib, nodes, sbd->value}, corosync->value, *options);
  if (report) report->notes.insert(report->notes.begin(), notes.begin(), notes.end());
  return report;
}

std::size_t output_width(const cli::Call& call) {
  constexpr std::size_t kWithoutTerminal = 160;
  if (call.has(kWide)) return kEveryResource;
  return call.terminal().columns > 0 ? call.terminal().columns : kWithoutTerminal;
}

base::Result<int> run(cli::Call& call) {
  const auto report = make_report(call);
  if (!report) return report.error();
  call.print(call.wants_json() ? what_if::report_json(*report)
                               : matrix_text(*report, output_width(call), call.terminal()));
  return report->single_points_of_failure() == 0 && report->already_down.empty() ? 0 : 1;
}

}  // namespace

cli::Command command() {
  return {.name = "what-if",
          .summary = "show which single failure would cause an outage",
          .options = {facts::kCorosyncConf, facts::kSbdConfig, kPairs, kFailures, kIgnore, kWide,
                      kProgress},
          .source_options = {facts::kLive, facts::kFile, facts::kPipe, facts::kDate},
          .help = kHelp,
          .run = run};
}

}  // namespace systole::crmd::what_if_command
