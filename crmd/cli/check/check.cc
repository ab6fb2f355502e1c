#include "crmd/cli/check/check.h"

#include <unistd.h>

#include <array>

#include "crmd/cli/check/gather.h"
#include "crmd/cli/check/report.h"
#include "crmd/cli/input.h"
#include "lib/base/strings.h"
#include "lib/cib/access.h"
#include "lib/client/cib_client.h"
#include "lib/ipc/credentials.h"

namespace systole::crmd::check_command {
namespace {

using base::cat;
using cli::Argument;

enum OptionId : int { kCorosyncConf = policy::kFirstOwnOption, kSbdConfig, kDatabase, kIgnore };

const std::array kCheckOptions = {
    cli::Option{policy::kInputLive, "live-check", 'L', Argument::kNone, "",
                "Check the running cluster (the default)"},
    cli::Option{policy::kInputFile, "xml-file", 'x', Argument::kRequired, "FILE",
                "Check the CIB in the named file (\"-\": standard input)"},
    cli::Option{kCorosyncConf, "corosync-conf", 0, Argument::kRequired, "FILE",
                "Take Corosync's settings from this file"},
    cli::Option{kSbdConfig, "sbd-config", 0, Argument::kRequired, "FILE",
                "Take sbd's settings from this file"},
    cli::Option{kDatabase, "database", 0, Argument::kRequired, "FILE",
                "Take durations from a copy of a history database"},
    cli::Option{kIgnore, "ignore", 'i', Argument::kRequired, "ID[:SUBJECT]",
                "Suppress these findings; separate several with commas,\nor repeat the option"},
};

const std::array kCheckGroups = {cli::OptionGroup{"", "", "", kCheckOptions}};

constexpr std::string_view kCheckHelp =
    "Reads the CIB, the settings of Corosync and sbd, the agents' metadata and the history. Each\n"
    "finding has an id, a severity, its consequence and a fix. The expected failover time "
    "follows.\n"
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

Sources read_sources(const cli::CommandLine& line) {
  client::CibSource cib = client::cib_source_from_environment(kProgram.name);
  if (line.has(policy::kInputLive)) cib.file.clear();
  const bool from_cluster = !line.has(policy::kInputFile) && cib.file.empty();
  Sources sources{.local = from_cluster && !cib.remote,
                  .user = "",
                  .corosync_conf = line.value(kCorosyncConf),
                  .sbd_config = line.value(kSbdConfig),
                  .history = line.value(kDatabase)};
  if (!from_cluster) return sources;
  sources.user = cib.remote ? cib.remote->user : ipc::user_name(geteuid());
  // Only a privileged user can ask on behalf of another.
  const std::string other = client::user_of({});
  if (cib::is_exempt(sources.user) && !other.empty()) sources.user = other;
  return sources;
}

base::Result<Report> make_report(const cli::CommandLine& line) {
  if (!line.arguments.empty()) {
    return {base::Errc::kUsage,
            cat("unexpected argument '", line.arguments.front(), "'; to read a file, use -x FILE")};
  }
  std::string ignored;
  for (const cli::GivenOption& option : line.options) {
    if (option.id == kIgnore) ignored += cat(option.value.value_or(""), ",");
  }
  auto suppressions = parse_suppressions(ignored);
  if (!suppressions) return suppressions.error();
  const auto input = policy::read_cib(line, kProgram.name);
  if (!input) return input.error();
  Facts facts = read_facts(*input->snapshot, input->document.root());
  auto gaps = gather(read_sources(line), input->document.root(), facts);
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
  if (facts.whole_cib && facts.fencers.size() > 1) report.failover = estimate_failover(facts);
  return report;
}

/// The usual codes of some errors are below 64, where a caller would take them for findings.
cli::ExitCode report_check_error(cli::Output& output, const base::Error& error) {
  const cli::ExitCode code = cli::fail(output, kProgram, error);
  if (error.code == base::Errc::kPermission) return cli::ExitCode::kNoPermission;
  const bool invalid = error.code == base::Errc::kSchema || error.code == base::Errc::kVersion ||
                       error.code == base::Errc::kInvalidArgument ||
                       error.code == base::Errc::kDigestMismatch;
  return invalid || code < cli::ExitCode::kUsage ? cli::ExitCode::kInvalidData : code;
}

}  // namespace

const cli::Program kProgram{
    .name = "systole check",
    .summary = "systole check - find risks in the configuration, and estimate the failover time",
    .groups = kCheckGroups,
    .epilogue = kCheckHelp,
    .formats = "text (default), json",
    .output_code = cli::ExitCode::kUsage,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto report = make_report(line);
  if (!report) return report_check_error(output, report.error());
  if (format == cli::OutputFormat::kJson) output.raw(report_json(*report));
  if (format == cli::OutputFormat::kText) output.raw(report_text(*report));
  if (std::fflush(output.stream()) != 0 || std::ferror(output.stream()) != 0) {
    return cli::ExitCode::kIoError;
  }
  if (report->count(Severity::kError) > 0) return static_cast<cli::ExitCode>(2);
  return report->count(Severity::kWarning) > 0 ? cli::ExitCode::kError : cli::ExitCode::kOk;
}

}  // namespace systole::crmd::check_command
