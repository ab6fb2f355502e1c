// systole move and systole restart, which steer a resource with a temporary constraint.

#include <algorithm>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/failed_migrations.h"
#include "crmd/admin/change/subject.h"
#include "crmd/admin/cli/verbs/running.h"
#include "crmd/admin/services/restart_review.h"
#include "lib/base/strings.h"
#include "lib/client/claims_client.h"

namespace systole::crmd::verbs {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using change::Application;
using change::Preview;
using policy::view::View;

constexpr std::string_view kMoveHelp =
    "Moves a resource with its group to NODE, or away from its present node. For a promotable\n"
    "clone, it moves the promoted role. No constraint stays behind, also if the command is\n"
    "interrupted. It refuses a move that the cluster would take back. A guest whose live\n"
    "migration fails keeps running where it is.\n"
    "\n"
    "Example:\n"
    "  Move a service to another node:\n"
    "    systole move web node2\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

constexpr std::string_view kRestartHelp =
    "Stops a resource and what depends on it, and starts them again. They are started also if the\n"
    "command is interrupted. It first reads the file of a Compose project, and objects to an "
    "error.\n"
    "\n"
    "Example:\n"
    "  Restart a service without a question:\n"
    "    systole restart web --yes --allow-interruption\n"
    "\n"
    "The options, the exit status and the JSON are those of 'systole apply'.";

Result<Application> open_on_cluster(cli::Call& call) {
  if (call.arguments().empty()) return {Errc::kUsage, "name a resource"};
  auto application = Application::open(call);
  if (application && !application->source().is_cluster() && !call.has(change::kDryRun)) {
    return {Errc::kUsage, "this needs a running cluster; for a file, add --dry-run"};
  }
  return application;
}

change::ChangeRequest steering(const Application& application, const std::string& resource,
                               const change::TemporaryLocation& location) {
  const base::Milliseconds timeout = application.timeout();
  return {.edit = [=](xml::Element configuration) {
    Result<void> done = change::set_temporary(timeout, resource, location).edit(configuration);
    if (done && !location.node.empty())
      change::block_failed_migrations(configuration, resource, timeout);
    return done;
  }};
}

void abandon_migrations(Application& application, const std::string& resource) {
  const auto guests = change::abandon_failed_migrations(application, resource);
  if (!guests) {
    application.say(cat("The cluster recovers from a failed migration by itself, because ",
                        guests.error().message));
  }
  for (const std::string& id : guests.value_or({}))
    application.say(cat("The move is abandoned, because the migration of ", id, " has failed."));
}

/// Runs a plan that sets a constraint, replaces that with the `later` ones, and removes the last.
/// True if the cluster did as predicted.
Result<bool> steer(Application& application, const std::string& resource, change::Plan plan,
                   const std::vector<change::TemporaryLocation>& later = {}) {
  change::Guardian guardian;
  guardian.add_to(plan, application, resource);
  plan.must_settle = !later.empty();
  auto done = application.run(std::move(plan));
  for (std::size_t step = 0; done && *done && step < later.size(); ++step)
    done =
        application.commit(steering(application, resource, later[step]), step + 1 < later.size());
  if (!done) return done.error();
  using change::Verdict;
  const Verdict verdict = application.verdict();
  // Without a settled cluster, the guardian removes the constraint later.
  if (verdict == Verdict::kSettled || verdict == Verdict::kDiffers) {
    if (verdict == Verdict::kDiffers) abandon_migrations(application, resource);
    application.say("Removing the temporary constraint.");
    const auto removed = application.commit(change::set_temporary({}, resource, {}));
    if (!removed) return removed.error();
    guardian.dismiss();
  }
  return verdict == Verdict::kSettled;
}

Result<change::TemporaryLocation> choose_destination(const facts::Source& source, const View& view,
                                                     const change::Subject& subject,
                                                     const std::vector<std::string>& arguments) {
  if (subject.is_multiple && !subject.is_promotable) {
    return {Errc::kInvalidArgument,
            cat(subject.top,
                " has several equal instances, so it cannot be moved; to free a node, "
                "use systole drain")};
  }
  if (arguments.size() == 1) {
    const std::vector<std::string> nodes =
        change::nodes_of(view, subject.top, subject.is_promotable);
    if (nodes.size() != 1) return {Errc::kUsage, cat("name the node for ", subject.top)};
    return change::TemporaryLocation{nodes.front(), true, subject.is_promotable};
  }
  for (const policy::view::Node& node : view.nodes) {
    if (base::equal_ignoring_case(node.name, arguments[1])) {
      return change::steer_towards(source, subject, node.name);
    }
  }
  return {Errc::kNotFound, cat("the configuration has no node '", arguments[1], "'")};
}

/// Whether a constraint of the user has a say in where the resource is promoted.
bool steers_promotion(const Preview& preview, const std::string& resource) {
  const xml::Element constraints =
      preview.cib.root().first_child("configuration").first_child("constraints");
  return constraints &&
         std::ranges::any_of(change::elements_in(constraints), [&](xml::Element element) {
           const xml::Element location = element.is("rule") ? element.parent() : element;
           const std::string_view role = element.attribute_or("role", "");
           return location.is("rsc_location") && location.attribute("rsc") == resource &&
                  !location.id().starts_with(change::kTemporaryPrefix) &&
                  (role == "Promoted" || role == "Master");
         });
}

/// The target of an abandoned migration keeps its claim if the command could not probe it. The
/// interlock would refuse the next migration, and the cluster would then restart the guest instead.
void object_to_claimed_targets(Preview& preview) {
  for (const prediction::Step& step : preview.prediction.steps) {
    if (step.action.kind != policy::view::ActionKind::kMigrate || !preview.source.is_local())
      continue;
    const client::ClaimList list = client::list_claims().value_or({});
    for (const client::Claim& claim : list.claims) {
      if (claim.resource != step.configured_id || claim.node != step.action.node) continue;
      preview.objections.push_back(cat(
          claim.resource, " would restart instead of migrating, because ", claim.node,
          " still has a claim on it; if it does not run there, first run: systole claims release ",
          claim.resource, " ", claim.node));
    }
  }
}

Result<void> review_move(Preview& preview, const change::Subject& subject,
                         const change::TemporaryLocation& wanted) {
  preview.is_temporary = true;
  preview.warnings.emplace_back("The constraint is removed when the move is complete.");
  object_to_claimed_targets(preview);
  const std::string advice = cat(" (see systole explain ", subject.top, ")");
  if (!change::has_arrived(preview.prediction.after, subject, wanted)) {
    preview.objections.push_back(cat(
        subject.top, wanted.is_ban ? " would not move to another node than " : " cannot run on ",
        wanted.node, advice));
  } else if (!wanted.promoted_role || steers_promotion(preview, subject.top)) {
    // The agent changes the promotion scores, so without a constraint the role is expected to stay.
    const auto afterwards = change::predict_removal(preview);
    if (!afterwards) return afterwards.error();
    if (!change::has_arrived(afterwards->after, subject, wanted)) {
      const std::string left = "cli-prefer-" + subject.top;
      const xml::Element constraints = preview.configuration.root().first_child("constraints");
      preview.objections.push_back(
          cat(subject.top, " would move back, because ",
              constraints && constraints.first_child("rsc_location", left)
                  ? cat("an earlier move has left the constraint ", left,
                        "; to remove it, run: crm_resource --clear --resource ", subject.top)
                  : "a constraint or the load outweighs its resource-stickiness" + advice));
    }
  }
  change::object_to_outages(preview);
  return {};
}

Result<int> run_move(cli::Call& call) {
  auto application = open_on_cluster(call);
  return application ? move(*application, call.arguments()) : application.error();
}

/// Whether an earlier restart has stopped the resource and left its ban behind.
bool is_half_restarted(const View& view, const std::string& id) {
  const auto found = std::ranges::find(view.resources, id, &policy::view::Resource::configured_id);
  return found != view.resources.end() && found->has_temporary_ban && found->nodes.empty();
}

Result<int> finish_restart(cli::Call& call, Application& application, const std::string& id) {
  auto plan = application.plan(change::set_temporary({}, id, {}));
  if (!plan) return plan.error();
  plan->warnings.push_back(cat("An earlier command has stopped ", id, " already."));
  change::object_to_outages(*plan);
  if (const auto done = application.run(*std::move(plan)); !done) return done.error();
  return finish_if_running(call, application, {id});
}

Result<int> run_restart(cli::Call& call) {
  auto application = open_on_cluster(call);
  if (!application) return application.error();
  const facts::Source& source = application->source();
  const auto view = change::read_view(source);
  if (!view) return view.error();
  const std::string& name = call.arguments().front();
  if (is_half_restarted(*view, name)) return finish_restart(call, *application, name);
  const auto subject = change::find_subject(*view, name);
  if (!subject) return subject.error();
  // A constraint cannot name a resource inside a clone.
  const std::string& id = subject->is_multiple ? subject->top : subject->id;
  std::vector<change::TemporaryLocation> steps;
  if (!subject->is_multiple) steps.push_back({.node = subject->nodes.front()});
  if (const auto promoted = change::nodes_of(*view, subject->top, true); promoted.size() == 1) {
    steps.push_back({.node = promoted.front(), .promoted_role = true});
  }
  auto plan = application->plan(steering(*application, id, {.is_ban = true}));
  const auto afterwards = plan ? change::predict_removal(*plan) : plan.error();
  if (!afterwards) return afterwards.error();
  plan->is_temporary = true;
  plan->warnings.emplace_back("The constraint is then removed, and everything starts again.");
  if (plan->prediction.steps.empty()) plan->object({cat("the cluster would not stop ", id)});
  services::review_files_before_restart(call, *plan);
  change::add_restart_downtimes(*plan);
  // The outages of the first step are the purpose of the command.
  plan->prediction.outages = afterwards->outages;
  change::object_to_outages(*afterwards, *plan);
  const auto steered = steer(*application, id, *std::move(plan), steps);
  if (!steered) return steered.error();
  return finish_if_running(call, *application, {subject->id});
}

}  // namespace

Result<int> move(Application& application, const std::vector<std::string>& arguments,
                 const std::string& remark) {
  const facts::Source& source = application.source();
  const auto view = change::read_view(source);
  const auto subject = view ? change::find_subject(*view, arguments.front()) : view.error();
  if (!subject) return subject.error();
  const auto wanted = choose_destination(source, *view, *subject, arguments);
  if (!wanted) return wanted.error();
  if (change::has_arrived(*view, *subject, *wanted)) {
    return application.complete(change::set_temporary({}, subject->top, {}));
  }
  auto plan = application.plan(steering(application, subject->top, *wanted));
  if (plan && !remark.empty()) plan->warnings.push_back(remark);
  const Result<void> reviewed = plan ? review_move(*plan, *subject, *wanted) : plan.error();
  const auto steered =
      reviewed ? steer(application, subject->top, *std::move(plan)) : reviewed.error();
  if (!steered) return steered.error();
  if (const auto now = change::read_view(source);
      *steered && now && !change::has_arrived(*now, *subject, *wanted)) {
    application.add_difference(cat(subject->top, " has not stayed where it was moved"));
  }
  return application.finish();
}

}  // namespace systole::crmd::verbs

namespace systole::crmd::move_command {
cli::Command command() {
  return {.name = "move",
          .summary = "move a resource to another node, and leave no constraint behind",
          .usage = "RESOURCE [NODE]",
          .max_arguments = 2,
          .options = change::with_verb_options(),
          .help = verbs::kMoveHelp,
          .run = verbs::run_move};
}
}  // namespace systole::crmd::move_command

namespace systole::crmd::restart_command {
cli::Command command() {
  return {.name = "restart",
          .summary = "stop a resource and start it again",
          .usage = "RESOURCE",
          .max_arguments = 1,
          .options = change::with_verb_options(),
          .help = verbs::kRestartHelp,
          .run = verbs::run_restart};
}
}  // namespace systole::crmd::restart_command
