#include "crmd/change/options.h"
#include "crmd/change/preview_output.h"
#include "lib/cli/command.h"

namespace systole::crmd::plan_command {
namespace {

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

base::Result<int> run(cli::Call& call) {
  const auto invocation = change::read_invocation(call);
  if (!invocation) return invocation.error();
  const auto preview = change::make_preview(*invocation);
  if (!preview) return preview.error();
  call.print(call.wants_json() ? cli::json_text(change::preview_json(*preview))
                               : change::preview_text(*preview, call.terminal()));
  if (preview->changes.empty()) return 0;
  return preview->interrupts() ? 3 : 2;
}

}  // namespace

cli::Command command() {
  return {.name = "plan",
          .summary = "show what a change of the configuration would do",
          .usage = "[FILE]",
          .max_arguments = cli::kAnyNumber,
          .options =
              change::with_change_options({facts::kLive, facts::kFile, facts::kPipe, facts::kDate}),
          .help = kPlanHelp,
          .run = run};
}

}  // namespace systole::crmd::plan_command
