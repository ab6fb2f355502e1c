#include "crmd/admin/cli/check/gather.h"
#include "crmd/admin/cli/check/report.h"
#include "crmd/admin/cli/check/suggestions.h"
#include "crmd/admin/cli/check/switch_check.h"
#include "crmd/admin/machines/connector.h"
#include "crmd/facts/source.h"
#include "lib/base/strings.h"
#include "lib/cli/command.h"
#include "policy/view/last_drill.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;

constexpr auto kDatabase =
    facts::kDatabase.with_help("Take durations from a copy of a history database");
constexpr cli::CommandOption kIgnore{
    "ignore", 'i', "ID[:SUBJECT]",
    "Suppress these findings; separate several with commas,\nor repeat the option"};
constexpr cli::CommandOption kSwitch{"switch", 0, "",
                                     "Instead, report what Systole would refuse or plan "
                                     "differently\nin a cluster that runs Pacemaker"};

constexpr std::string_view kCheckHelp =
    "Lists the problems of the status, and the risks that do not degrade the cluster yet.\n"
    "Reads the CIB, the settings of Corosync and sbd, the agents' metadata and the history. Each\n"
    "finding has an id, a severity, its consequence and a fix. The expected failover time "
    "follows.\n"
    "As root, it also asks each node over ssh whether it has the same agents, units and files.\n"
    "The command changes nothing. The cluster property check-ignore works like --ignore.\n"
    "\n"
    "Examples:\n"
    "  Check the running cluster:\n"
    "    systole check\n"
    "  Check files before they are deployed:\n"
    "    systole check -x cib.xml --corosync-conf corosync.conf\n"
    "  Accept a single link, and one resource without a monitor:\n"
    "    systole check --ignore single-link,no-monitor:backup\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/check-1.schema.json):\n"
    "    systole check --output-as=json\n"
    "\n"
    "Exit status: 0 no findings, 1 only warnings, 2 errors. Failures of the command have codes\n"
    "from 64 up: 64 incorrect usage, 65 invalid input, 77 permission denied, 102 the cluster\n"
    "cannot be reached, 105 a file does not exist.";

base::Result<Report> make_report(const cli::Call& call) {
  auto suppressions = parse_suppressions(base::join(call.values(kIgnore), ","));
  if (!suppressions) return suppressions.error();
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (call.has(kSwitch)) {
    if (!call.has(kIgnore)) return check_switch(*source);
    return {base::Errc::kUsage, "--ignore cannot be combined with --switch"};
  }
  const auto input = source->read_cib();
  if (!input) return input.error();
  Facts facts = read_facts(*input->snapshot, input->document.root());
  auto gaps = gather(call, *source, input->document.root(), facts);
  if (!gaps) return gaps.error();
  // The property may name a rule of a later release, which must not disable the other entries.
  for (const auto word : base::split(facts.properties.value_or(kIgnoreProperty, ""), ", \t\n")) {
    if (const auto more = parse_suppressions(word)) {
      suppressions->push_back(more->front());
    } else {
      gaps->push_back(cat("'", word, "' in the property ", kIgnoreProperty, " names no rule."));
    }
  }
  Report report{run_rules(facts, *suppressions), std::nullopt, *std::move(gaps)};
  if (facts.whole_cib && facts.fencing.fencers().size() > 1)
    report.failover = estimate_failover(facts);
  report.suggestions = list_suggestions(facts);
  report.silences = facts.silences;
  report.last_drill = policy::view::find_last_drill(facts.snapshot());
  if (facts.corosync && facts.corosync->nodes.size() > 1) {
    report.silence_limit = facts.corosync->token + facts.corosync->consensus;
  }
  return report;
}

base::Result<int> run(cli::Call& call) {
  const auto report = make_report(call);
  if (!report) return report.error();
  call.print(call.wants_json() ? report_json(*report) : report_text(*report, call.terminal()));
  if (report->count(Severity::kError) > 0) return 2;
  return report->count(Severity::kWarning) > 0 ? 1 : 0;
}

}  // namespace

cli::Command command() {
  return {.name = "check",
          .summary = "find risks in the configuration, and estimate the failover time",
          .options = {facts::kLive, facts::kFile, facts::kCorosyncConf, facts::kSbdConfig,
                      kDatabase, kIgnore, kSwitch, kNoSsh, machines::kSshUser},
          .help = kCheckHelp,
          .run = run};
}

}  // namespace systole::crmd::check_command
