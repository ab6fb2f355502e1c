#include "crmd/admin/change/options.h"
#include "crmd/admin/services/file/file_change.h"
#include "lib/cli/command.h"

namespace systole::crmd::plan_command {
namespace {

constexpr std::string_view kPlanHelp =
    "Shows how the configuration would change, and everything that the cluster would then do.\n"
    "The command changes nothing; 'systole apply' takes the same arguments.\n"
    "\n"
    "FILE is a services file (see 'systole config show --services'), a whole configuration (a "
    "CIB,\n"
    "a <configuration> element or crmsh's syntax), or a patch from crm_diff. \"-\" is standard "
    "input.\n"
    "The nodes check the resources that it adds or changes. Nodes are never removed.\n"
    "\n"
    "Examples:\n"
    "  What would this configuration do?\n"
    "    systole plan cluster.xml\n"
    "  What would move if node2 were drained?\n"
    "    systole plan --standby node2\n"
    "  Check a change against a saved state, and print JSON (its schema is\n"
    "  /usr/share/systole/schemas/plan-1.schema.json):\n"
    "    systole plan -x saved-cib.xml cluster.xml --output-as=json\n"
    "\n"
    "Exit status: 0 no change, 2 changes, 3 changes that interrupt a service, 1 error.";

base::Result<int> run(cli::Call& call) {
  const auto invocation = change::read_invocation(call);
  return invocation ? services::plan_change(call, *invocation) : invocation.error();
}

}  // namespace

cli::Command command() {
  return {.name = "plan",
          .summary = "show what a change of the configuration would do",
          .usage = "[FILE]",
          .max_arguments = cli::kAnyNumber,
          .options =
              services::with_file_options({facts::kLive, facts::kFile, facts::kPipe, facts::kDate}),
          .help = kPlanHelp,
          .run = run};
}

}  // namespace systole::crmd::plan_command
