// systole emergency: the last resort, for a cluster whose daemons cannot run.

#include <algorithm>
#include <ranges>

#include "crmd/admin/change/application.h"
#include "crmd/admin/change/working_directory.h"
#include "crmd/admin/cli/emergency/steps.h"
#include "crmd/admin/cli/emergency/survey.h"
#include "crmd/admin/fences/questions.h"
#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/machines/site.h"
#include "lib/base/strings.h"
#include "lib/model/optional_member.h"

namespace systole::crmd::emergency_command {
namespace {

using base::cat;
using base::Result;
using Names = std::vector<std::string>;

constexpr cli::CommandOption kStoredCib{
    facts::kFile.name, 'x', "FILE",
    "Take the configuration from this CIB,\ninstead of the node's own"};
constexpr cli::CommandOption kOnlyPlan{change::kDryRun.name, 'n', "", "Only show the plan"};

constexpr std::string_view kEmergencyHelp =
    "This is the last resort, for the case that the cluster can run on no node. Nothing watches\n"
    "or recovers these services, their jobs do not run, and their writes reach only one copy.\n"
    "\n"
    "Example:\n"
    "  Serve from this node, after you have switched the other one off:\n"
    "    systole emergency start db\n"
    "\n"
    "Exit status: 0 done, 3 refused without --force. Errors have codes from 64 up.";

constexpr std::string_view kEmergencyStartHelp =
    "Switch the other nodes off, and run the command on the node that served last. It starts the\n"
    "services, and those that they are ordered after, from the configuration on this node's disk.\n"
    "It first says whether writes can be lost, shows its plan, and asks.\n"
    "\n"
    "It refuses if the cluster runs on a node, or if another node serves. It needs --force if\n"
    "another node is on, or if this node's copy of a mirror is known to be outdated.\n"
    "\n"
    "The cluster cannot start on this node until 'systole emergency stop' or a reboot. After a\n"
    "failure, the command stops what it has started.\n"
    "\n"
    "Example:\n"
    "  Start the database:\n"
    "    systole emergency start db";

constexpr std::string_view kEmergencyStopHelp =
    "Stops the named services, or all that 'systole emergency start' has started. After the last\n"
    "one, it starts the cluster on this node. Switch the other nodes on only after that.\n"
    "\n"
    "Example:\n"
    "  Hand everything back to the repaired cluster:\n"
    "    systole emergency stop";

void show_steps(machines::Runner& runner, const machines::Steps& steps) {
  runner.say("The plan has these steps:");
  for (const machines::Step& step : steps) {
    if (!step.description.empty()) runner.say("  " + step.description);
  }
}

/// The other members of a service do not depend on an optional one.
machines::Step tolerating_failure(machines::Step step, machines::Runner& runner) {
  step.run = [run = step.run, &runner] {
    if (const Result<void> done = run(); !done)
      runner.say("Going on without this optional member: " + done.error().message);
    return Result<void>();
  };
  return step;
}

/// One run of `emergency start`.
class Start {
 public:
  Start(const cli::Call& call, machines::Runner& runner, Names services)
      : call_(call), runner_(runner), services_(std::move(services)) {}

  Result<int> run() {
    if (auto done = survey(); !done) return done.error();
    const Judgement judgement = judge(evidence_);
    if (!judgement.obstacles.empty())
      return {base::Errc::kUnsafe, base::join(judgement.obstacles, ",\n  and ")};
    if (!judgement.objections.empty() && !call_.has(change::kForce))
      return runner_.refuse(judgement.objections);
    for (const std::string& clause : judgement.objections)
      runner_.say(cat("Warning: ", clause, "."));
    for (const std::string& sentence : judgement.risks) runner_.say(sentence);
    const machines::Steps steps = plan();
    show_steps(runner_, steps);
    if (call_.has(kOnlyPlan)) return runner_.finish();
    if (auto agreed = fences::ask_unless_yes(call_, question()); !agreed) return agreed.error();
    if (auto done = runner_.run(steps); !done) return with_lasting_mark(done.error());
    runner_.say(cat(nodes_.own->name(), " runs ", base::join(services_, ", "),
                    " without the cluster. Nothing recovers a failure, and no job runs."));
    runner_.say(
        "Keep the other nodes off. When the cluster can run again, run: systole emergency stop");
    return runner_.finish();
  }

 private:
  Result<void> survey() {
    machines::Connector connector(call_, machines::Prompts::kNever);
    const auto machine = open_this_machine(connector);
    const auto started = machine ? read_started(**machine) : machine.error();
    if (!started) return started.error();
    std::ranges::copy_if(services_, std::back_inserter(new_services_),
                         [&](const std::string& each) { return !started->contains(each); });
    const auto file = call_.value(kStoredCib);
    // All services share one configuration, so that the stop finds the members that were started.
    const auto cib = !started->empty() ? Result<xml::Document>(started->begin()->second.clone())
                     : file            ? facts::read_xml_file(*file)
                                       : read_stored_cib(**machine);
    auto nodes = cib ? open_nodes(connector, cib->root()) : cib.error();
    auto members = nodes ? plan_members(cib->root(), services_, nodes->own->name()) : nodes.error();
    auto evidence = members ? gather_evidence(connector, *nodes, *members) : members.error();
    if (!evidence) return evidence.error();
    cib_ = cib->indented();
    nodes_ = *std::move(nodes);
    members_ = *std::move(members);
    evidence_ = *std::move(evidence);
    return {};
  }

  machines::Steps plan() {
    machines::Machine& node = *nodes_.own;
    const std::string cib_file = marker_path(services_.front());
    machines::Steps steps = {
        block_cluster(node, new_services_, cib_, evidence_.witness.has_value())};
    if (evidence_.witness && evidence_.witness->trouble.empty())
      steps.push_back(lasting(tell_witness()));
    for (const Member& member : members_) {
      if (member.is(model::AgentRole::kMirror))
        steps.push_back(lasting(mark_newest(node, member, cib_file)));
    }
    for (const Member& member : members_) {
      const machines::Step step = start_member(node, member, cib_file);
      const bool is_optional =
          base::parse_bool(member.parameter(model::kOptionalParameter)).value_or(false);
      steps.push_back(is_optional ? tolerating_failure(step, runner_) : step);
    }
    return steps;
  }

  /// --force overrules only what the user has been shown, and not a record that has changed since.
  machines::Step tell_witness() const {
    machines::Machine& node = *nodes_.own;
    const model::WitnessReport report = evidence_.witness.value_or(model::WitnessReport());
    const char* verb = report.is_barred || !report.unlisted.empty() ? "force" : "take";
    return {.description = cat("Telling the witness that only ", node.name(), " may serve."),
            .run = [&node, job = claim_job(verb, node, members_)] { return node.execute(job); },
            .is_atomic = true};
  }

  /// A failure does not take such a step back, because clients may have written by then.
  machines::Step lasting(machines::Step step) {
    step.run = [this, run = step.run] {
      has_marked_ = true;
      return run();
    };
    return step;
  }

  base::Error with_lasting_mark(base::Error error) {
    if (!has_marked_) return error;
    runner_.note_change();
    error.message +=
        cat("\n", nodes_.own->name(), " may now count as the node with the newest data.");
    return error;
  }

  std::string question() const {
    Names others;
    for (const NodeFacts& other : evidence_.others) others.push_back(other.name);
    if (others.empty()) return "Start without the cluster?";
    return cat(
        "Without the cluster, nothing keeps a service from running twice, which can corrupt "
        "data.\n",
        "Have you checked that the power of ", base::join(others, ", "), " is off?");
  }

  const cli::Call& call_;
  machines::Runner& runner_;
  Names services_;
  Names new_services_;  ///< those that have no marker yet
  std::string cib_;
  Nodes nodes_;
  Members members_;
  Evidence evidence_;
  bool has_marked_ = false;
};

/// Leaves the members running that the `remaining` services need.
Result<machines::Steps> stop_steps(machines::Machine& node, xml::Element cib, const Names& services,
                                   const Names& remaining) {
  const auto members = plan_members(cib, services, node.name());
  const auto kept = members ? plan_members(cib, remaining, node.name()) : members.error();
  if (!kept) return kept.error();
  machines::Steps steps;
  for (const Member& member : *members | std::views::reverse) {
    if (std::ranges::count(*kept, member.id, &Member::id) == 0)
      steps.push_back(stop_member(node, member, marker_path(services.front())));
  }
  steps.push_back({.description = remaining.empty()
                                      ? cat("Handing ", node.name(), " back to the cluster.")
                                      : "",
                   .run = [&node, services] { return release_cluster(node, services); }});
  return steps;
}

Result<int> restart_cluster(const Nodes& nodes, machines::Runner& runner) {
  const Result<void> done = runner.run({machines::start_nodes({nodes.own.get()}, nodes.settings)});
  if (!done) {
    // With this code, the runner does not advise repeating a command that has nothing left to do.
    return {base::Errc::kCancelled,
            cat("the services have stopped, but the cluster does not start: ", done.error().message,
                "\nRepair it and run 'systole cluster start ", nodes.own->name(),
                "', or run 'systole emergency start' again.")};
  }
  runner.say(
      "Switch the other nodes on now. The cluster then starts the services, and updates the other "
      "copies.");
  runner.say("To go on without those nodes, run: systole cluster unblock --confirm");
  return runner.finish();
}

Result<int> stop_services(const cli::Call& call, machines::Runner& runner, Names services) {
  machines::Connector connector(call, machines::Prompts::kNever);
  const auto machine = open_this_machine(connector);
  const auto started = machine ? read_started(**machine) : machine.error();
  if (!started) return started.error();
  if (started->empty()) {
    runner.say("No service runs without the cluster on this node.");
    return runner.finish();
  }
  Names remaining = *started | std::views::keys | std::ranges::to<Names>();
  if (services.empty()) services = remaining;
  for (const std::string& service : services) {
    if (std::erase(remaining, service) == 0)
      return {base::Errc::kNotFound, cat("'systole emergency start' has not started ", service)};
  }
  if (runs_cluster_here(**machine).value_or(false))
    return {base::Errc::kBusy, "the cluster has been started by hand on this node; stop it first"};
  const xml::Element cib = started->begin()->second.root();
  const auto nodes = open_nodes(connector, cib);
  const auto steps = nodes ? stop_steps(*nodes->own, cib, services, remaining) : nodes.error();
  if (!steps) return steps.error();
  show_steps(runner, *steps);
  if (call.has(kOnlyPlan)) return runner.finish();
  Result<void> done = fences::ask_unless_yes(call, cat("Stop ", base::join(services, ", "), "?"));
  if (done) done = runner.run(*steps);
  if (!done) return done.error();
  if (remaining.empty()) return restart_cluster(*nodes, runner);
  runner.say(cat("Still running without the cluster, with all that it needs: ",
                 base::join(remaining, ", "), "."));
  return runner.finish();
}

Result<int> run_emergency(cli::Call& call) {
  const Names& arguments = call.arguments();
  const std::string action = arguments.empty() ? "" : arguments.front();
  if (action != "stop" && (action != "start" || arguments.size() < 2))
    return {base::Errc::kUsage, "say 'start SERVICE...' or 'stop [SERVICE...]'"};
  for (const cli::CommandOption& option : {kStoredCib, change::kForce, machines::kSshUser}) {
    if (action == "stop" && call.has(option))
      return {base::Errc::kUsage, cat("'stop' does not take --", option.name)};
  }
  if (!machines::Site::current().is_root())
    return {base::Errc::kPermission, "this command runs the agents itself; run it with sudo"};
  Names services(arguments.begin() + 1, arguments.end());
  std::ranges::sort(services);
  services.erase(std::ranges::unique(services).begin(), services.end());
  // The shell may be in a directory that the command unmounts.
  if (action == "stop") change::leave_working_directory();
  machines::Runner runner(call);
  const auto code = action == "stop" ? stop_services(call, runner, std::move(services))
                                     : Start(call, runner, std::move(services)).run();
  return code ? code : runner.explain(code.error());
}

}  // namespace

cli::Command command() {
  const std::vector<cli::CommandOption> all = {kStoredCib, kOnlyPlan, change::kYes, change::kForce,
                                               machines::kSshUser};
  return {.name = "emergency",
          .summary = "run a service on this node while the cluster cannot run",
          .usage = "start SERVICE... | stop [SERVICE...]",
          .max_arguments = cli::kAnyNumber,
          .options = all,
          .help = kEmergencyHelp,
          .run = run_emergency,
          .actions = {{"start", "start services from the stored configuration", "SERVICE...", all,
                       kEmergencyStartHelp},
                      {"stop",
                       "stop them, and hand them back to the cluster",
                       "[SERVICE...]",
                       {kOnlyPlan, change::kYes},
                       kEmergencyStopHelp}}};
}

}  // namespace systole::crmd::emergency_command
