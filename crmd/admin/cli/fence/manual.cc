#include "crmd/admin/cli/fence/manual.h"

#include <algorithm>
#include <array>

#include "crmd/admin/change/application.h"
#include "crmd/admin/fences/node_fencer.h"
#include "crmd/admin/fences/questions.h"
#include "crmd/admin/machines/runner.h"
#include "lib/base/strings.h"
#include "lib/witness/board.h"
#include "policy/status/node_named.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::array<std::string_view, 3> kManualOptions = {"yes", "force", "allow-interruption"};

base::Result<void> fence_by_hand(const cli::Call& call, const policy::Status& status,
                                 const policy::Node& node, machines::Runner& runner) {
  const std::string name(node.name);
  const bool stays_off = status.options.fence_with_off;
  const bool may_race = status.quorate && node.unclean && !node.online;
  const std::optional<witness::Board> board = witness::BoardReader().read();
  if (node.online && board && board->is_armed && !board->report.trouble.empty()) {
    runner.say(base::cat("The witness does not work, so all services stop until ", name,
                         " has rejoined. A reboot of ", name, " would keep them running."));
  }
  auto done =
      fences::ask_unless_yes(call, base::cat(name, stays_off ? " is switched off" : " is reset",
                                             may_race ? " after the fence delay" : " at once",
                                             ", without stopping its services. Fence it?"));
  if (!done) return done;
  const auto fence = [&] {
    return fences::fence_now(name, stays_off ? "off" : "reboot", status.options,
                             may_race ? fences::Delays::kKept : fences::Delays::kSkipped);
  };
  done = runner.run({{.description = base::cat("Fencing ", name, "."), .run = fence}});
  if (!done) {
    return {done.error().code,
            base::cat(done.error().message, "\nRepair the fence device. Or power the node off, ",
                      "and only then run: systole cluster unblock --confirm ", name)};
  }
  runner.say(base::cat(name, " has been fenced."));
  return {};
}

base::Result<void> confirm_by_hand(const cli::Call& call, const policy::Status& status,
                                   const std::string& name, machines::Runner& runner) {
  mirrors::LoneCopies mirrors(call);
  // Without quorum nothing starts, and `cluster unblock` asks about the mirrors.
  auto done = status.quorate ? fences::ask_with_mirrors(call, fences::power_question(name), {name},
                                                        mirrors, runner)
                             : fences::ask_unless_yes(call, fences::power_question(name));
  if (!done) return done;
  done = runner.run({{.description = base::cat("Recording that ", name, " is off."),
                      .run = [&] { return fences::confirm_off(name); }}});
  return done ? fences::start_mirrors(call, {name}, mirrors, runner) : done;
}

}  // namespace

base::Result<int> run_manual_action(cli::Call& call, const cli::Command& command) {
  if (call.arguments().size() != 2) return {base::Errc::kUsage, "name one node"};
  const std::string& action = call.arguments()[0];
  for (const cli::CommandOption& option : command.options) {
    if (!call.has(option) || std::ranges::count(kManualOptions, option.name) > 0) continue;
    return {base::Errc::kUsage, base::cat("'", action, "' does not take --", option.name)};
  }
  const auto source = facts::choose_source(call);
  if (source && !source->is_local()) {
    return {base::Errc::kUsage,
            "CIB_file, CIB_shadow or CIB_port is set, but this command changes real machines"};
  }
  const auto cib = source ? source->read_cib() : source.error();
  if (!cib) return cib.error();
  const policy::Plan plan = policy::plan(*cib->snapshot);
  const policy::Status& status = *plan.status;
  const auto id = policy::node_named(status, call.arguments()[1]);
  if (!id)
    return {base::Errc::kNotFound, base::cat("there is no node '", call.arguments()[1], "'")};
  const policy::Node& node = status.node(*id);
  const std::string name(node.name);
  const bool confirms = action == "confirm";
  if (!confirms && node.is_guest()) {
    return {base::Errc::kUsage, base::cat(name, " is a guest node; restart its resource instead")};
  }
  machines::Runner runner(call);
  if (confirms && fences::still_answers(node) && !call.has(change::kForce))
    return runner.refuse({fences::still_answers_clause(name)});
  const auto done = confirms ? confirm_by_hand(call, status, name, runner)
                             : fence_by_hand(call, status, node, runner);
  if (!done) return done.error();
  if (!status.quorate) {
    runner.say(
        "This partition has no quorum. To go on without the absent nodes, run: systole cluster "
        "unblock");
  }
  return runner.finish();
}

}  // namespace systole::crmd::fence_command
