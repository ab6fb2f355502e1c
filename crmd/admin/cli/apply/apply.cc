#include "crmd/admin/change/application.h"
#include "crmd/admin/services/file/file_change.h"
#include "lib/cli/command.h"

namespace systole::crmd::apply_command {
namespace {

constexpr std::string_view kApplyHelp =
    "Shows the same plan as 'systole plan' and asks. The change is committed in one step, and "
    "only\n"
    "if the configuration and the predicted actions are still those shown. The command then waits\n"
    "for the actions of the change, and reports what differed from the prediction.\n"
    "\n"
    "Examples:\n"
    "  Review a new configuration and apply it:\n"
    "    systole apply cluster.xml\n"
    "  Make the cluster run exactly the services of a file:\n"
    "    systole apply --prune services.yaml\n"
    "  In a script, apply it unless it interrupts a service:\n"
    "    systole apply --yes cluster.xml\n"
    "  Undo a change that 'systole history changes' lists:\n"
    "    systole apply --revert 0.42.0\n"
    "\n"
    "Exit status: 0 applied or nothing to change, 1 error or not confirmed, 3 refused because of\n"
    "an interruption or an objection, 4 applied but the cluster differs from the prediction, 5\n"
    "applied but the cluster did not settle in time.";

base::Result<int> run(cli::Call& call) {
  auto invocation = change::read_invocation(call);
  if (!invocation) return invocation.error();
  if (invocation->change.file == "-" && !call.has(change::kYes) && !call.has(change::kDryRun)) {
    return {base::Errc::kUsage, "cannot ask while the file is on standard input; use --yes"};
  }
  return services::apply_change(call, *std::move(invocation));
}

}  // namespace

cli::Command command() {
  return {.name = "apply",
          .summary = "change the configuration, if it still does what the plan shows",
          .usage = "[FILE]",
          .max_arguments = cli::kAnyNumber,
          .options = services::with_file_options(change::with_verb_options()),
          .help = kApplyHelp,
          .run = run};
}

}  // namespace systole::crmd::apply_command
