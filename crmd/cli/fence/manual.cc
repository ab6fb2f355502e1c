#include "crmd/cli/fence/manual.h"

#include <algorithm>
#include <array>

#include "crmd/cli/apply/application.h"
#include "crmd/cli/fence/node_fencer.h"
#include "crmd/cli/nodes/steps.h"
#include "lib/base/strings.h"
#include "policy/status/node_named.h"

namespace systole::crmd::fence_command {
namespace {

constexpr std::array<std::string_view, 3> kManualOptions = {"yes", "force", "allow-interruption"};

base::Result<void> fence_by_hand(const cli::Call& call, const policy::Status& status,
                                 const policy::Node& node, nodes::Steps& steps) {
  const std::string name(node.name);
  const bool stays_off = status.options.fence_with_off;
  const bool may_race = status.quorate && node.unclean && !node.online;
  auto done = ask_unless_yes(call, base::cat(name, stays_off ? " is switched off" : " is reset",
                                             may_race ? " after the fence delay" : " at once",
                                             ", without stopping its services. Fence it?"));
  if (!done) return done;
  steps.change(base::cat("Fencing ", name, "."));
  done = fence_now(name, stays_off ? "off" : "reboot", status.options,
                   may_race ? Delays::kKept : Delays::kSkipped);
  if (!done) {
    return {done.error().code,
            base::cat(done.error().message, "\nRepair the fence device. Or power the node off, ",
                      "and only then run: systole fence confirm ", name)};
  }
  steps.say(base::cat(name, " has been fenced."));
  return {};
}

base::Result<void> confirm_by_hand(const cli::Call& call, const policy::Status& status,
                                   const std::string& name, nodes::Steps& steps) {
  mirror_command::LoneCopies mirrors(call);
  // Without quorum nothing starts, and `cluster unblock` asks about the mirrors.
  auto done = status.quorate ? ask_with_mirrors(call, power_question(name), {name}, mirrors, steps)
                             : ask_unless_yes(call, power_question(name));
  if (!done) return done;
  steps.change(base::cat("Recording that ", name, " is off."));
  done = confirm_off(name);
  return done ? start_mirrors(call, {name}, mirrors, steps) : done;
}

}  // namespace

base::Result<void> ask_unless_yes(const cli::Call& call, const std::string& question) {
  if (call.has(apply_command::kYes)) return {};
  if (!call.wants_text()) return {base::Errc::kUsage, "cannot ask without text output; use --yes"};
  return apply_command::confirm(question);
}

base::Result<void> ask_with_mirrors(const cli::Call& call, const std::string& question,
                                    const std::vector<std::string>& absent,
                                    mirror_command::LoneCopies& mirrors, nodes::Steps& steps) {
  mirrors.survey(absent);
  for (;;) {
    mirrors.explain(steps);
    auto agreed = question.empty() ? base::Result<void>() : ask_unless_yes(call, question);
    if (agreed && mirrors.risks_writes() &&
        !ask_unless_yes(call, "Start the mirrored services too, although writes can be lost?")) {
      steps.say("These services stay down until their other copy returns.");
      mirrors.decline();
      return {};
    }
    if (!agreed || call.has(apply_command::kYes) || mirrors.copies().empty()) return agreed;
    // A standby's right to take over may have expired while the question was open.
    const std::vector<mirror_command::LoneCopy> explained = mirrors.copies();
    mirrors.survey(absent);
    if (mirrors.copies() == explained) return {};
  }
}

base::Result<void> start_mirrors(const cli::Call& call, const std::vector<std::string>& absent,
                                 mirror_command::LoneCopies& mirrors, nodes::Steps& steps) {
  if (const std::size_t before = mirrors.complete_copies(); before > 0) {
    mirror_command::LoneCopies now(call);
    now.survey(absent);
    if (now.complete_copies() < before) {
      const auto agreed = ask_with_mirrors(call, "", absent, now, steps);
      return agreed ? now.start(steps) : agreed;
    }
  }
  return mirrors.start(steps);
}

std::string power_question(const std::string& nodes) {
  return base::cat(
      "Confirming a node that still runs starts its services twice, which can corrupt data.\n",
      "Have you checked that the power of ", nodes, " is off?");
}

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
  nodes::Steps steps(call);
  const bool answers = node.pending || (node.online && !(node.is_remote_kind() && node.unclean));
  if (confirms && answers && !call.has(apply_command::kForce)) {
    return steps.refuse({base::cat(name, " is still a member of the cluster, so it is not off")});
  }
  const auto done = confirms ? confirm_by_hand(call, status, name, steps)
                             : fence_by_hand(call, status, node, steps);
  if (!done) return done.error();
  if (!status.quorate) {
    steps.say(
        "This partition has no quorum. To go on without the absent nodes, run: systole cluster "
        "unblock");
  }
  return steps.finish();
}

}  // namespace systole::crmd::fence_command
