#include "crmd/cli/plan/plan.h"

#include <array>

#include "crmd/cli/plan/preview_output.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::crmd::plan_command {
namespace {

constexpr cli::ExitCode kChanges{2};
constexpr cli::ExitCode kInterruptions{3};

const std::vector<cli::Option> kPlanOptions = [] {
  std::vector<cli::Option> options(kChangeOptions.begin(), kChangeOptions.end());
  options.insert(options.end(), policy::kInputOptions.begin(), policy::kInputOptions.end());
  return options;
}();

const std::array kPlanGroups = {cli::OptionGroup{"", "", "", kPlanOptions}};

constexpr std::string_view kPlanHelp =
    "Shows how the configuration would change, and everything that the cluster would then do.\n"
    "The command changes nothing; 'systole apply' takes the same arguments.\n"
    "\n"
    "FILE is a whole configuration (a CIB, a <configuration> element or crmsh's syntax), or a\n"
    "patch from crm_diff. \"-\" is standard input. Nodes are never removed.\n"
    "\n"
    "Examples:\n"
    "  What would this configuration do?\n"
    "    systole plan cluster.xml\n"
    "  What would move if node2 were in standby?\n"
    "    systole plan --standby node2\n"
    "  Check a change against a saved state, and print JSON (its schema is\n"
    "  /usr/share/systole/schemas/plan-1.schema.json):\n"
    "    systole plan -x saved-cib.xml cluster.xml --output-as=json\n"
    "\n"
    "Exit status: 0 no change, 2 changes, 3 changes that interrupt a service, 1 error.";

}  // namespace

const cli::Program kProgram{
    .name = "systole plan",
    .summary = "systole plan - show what a change of the configuration would do",
    .groups = kPlanGroups,
    .usage_tail = "[FILE]",
    .epilogue = kPlanHelp,
    .formats = "text (default), json",
    .usage_code = cli::ExitCode::kError,
};

cli::ExitCode report_error(cli::Output& output, const cli::Program& program,
                           const base::Error& error) {
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(error.message, "\n")) {
    lines.push_back(base::printable(line));
  }
  output.error(base::cat(program.name, ": ", base::join(lines, "\n")));
  return cli::ExitCode::kError;
}

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto invocation = read_invocation(line, kProgram.name);
  if (!invocation) return report_error(output, kProgram, invocation.error());
  const auto preview = make_preview(*invocation);
  if (!preview) return report_error(output, kProgram, preview.error());
  if (format == cli::OutputFormat::kText) output.raw(preview_text(*preview));
  if (format == cli::OutputFormat::kJson) {
    history::JsonWriter json(history::JsonLayout::kIndented);
    write_preview(json, *preview);
    output.raw(std::move(json).finish());
  }
  // Output::finish() reports a failed write, but would keep a code that looks like a result.
  if (std::fflush(output.stream()) != 0 || std::ferror(output.stream()) != 0) {
    return cli::ExitCode::kError;
  }
  if (preview->changes.empty()) return cli::ExitCode::kOk;
  return preview->interrupts() ? kInterruptions : kChanges;
}

}  // namespace systole::crmd::plan_command
