#include "crmd/admin/change/application.h"

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

#include "crmd/admin/change/editing.h"
#include "crmd/admin/change/preview_output.h"
#include "crmd/admin/change/working_directory.h"
#include "crmd/facts/fence_routes.h"
#include "crmd/prediction/new_outages.h"
#include "crmd/prediction/outages.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/json.h"
#include "lib/process/file.h"

namespace systole::crmd::change {
namespace {

using base::cat;
using base::Errc;
using base::Result;
using cli::Json;

constexpr cli::CommandOption kAllowInterruption{
    "allow-interruption", 0, "",
    "With --yes: accept stops, restarts, moves,\ndemotions and fencing"};
constexpr cli::CommandOption kExpect{
    "expect", 0, "ID", "Apply only the plan that 'systole plan' printed\nwith this id"};
constexpr cli::CommandOption kProgressFd{
    "progress-fd", 0, "NUMBER",
    "Also write each step after the commit as a line\nto this open descriptor"};
constexpr auto kTargetFile =
    facts::kFile.with_help("Change the CIB in this file instead of the cluster");
constexpr auto kTargetLive =
    facts::kLive.with_help("Change the cluster, even if CIB_file or\nCIB_shadow is set");

/// How often a change that needs no confirmation is planned again if the cluster has moved on.
constexpr int kConfirmedAttempts = 5;

struct VerdictRow {
  std::string_view name;
  int exit_code;
};
/// In the order of the enumerators.
constexpr std::array<VerdictRow, 6> kVerdicts = {{{"unchanged", 0},
                                                  {"committed", 0},
                                                  {"settled", 0},
                                                  {"refused", 3},
                                                  {"differs", 4},
                                                  {"timeout", 5}}};

Json operation_json(const Operation& operation) {
  return {{"resource", operation.resource},
          {"node", operation.node},
          {"operation", operation.name},
          {"failed", operation.failed},
          {"exit_reason", cli::or_null(operation.exit_reason)}};
}

void show_objections(Preview& preview) {
  for (const std::string& clause : preview.objections)
    preview.warnings.push_back(cat("Objection: ", clause, "."));
}

Result<void> run_plainly(const machines::Steps& steps) {
  for (const machines::Step& step : steps) {
    if (auto done = step.run(); !done) return done;
  }
  return {};
}

ResourceIds interrupted_in(const Preview& preview) {
  ResourceIds ids;
  for (const prediction::Step& step : preview.prediction.steps) {
    if (step.interrupts) ids.insert(step.configured_id);
  }
  return ids;
}

/// The resources that do not run yet, because the change adds them to a group in maintenance.
std::vector<std::string> left_to_maintenance(const Preview& preview) {
  const policy::view::View& view = preview.prediction.after;
  const xml::Element before = preview.cib.root().first_child("configuration");
  std::vector<std::string> ids;
  for (const policy::view::Resource& each : view.resources) {
    if (!each.parent || !(each.maintenance || view.cluster.maintenance)) continue;
    const std::string& group = view.resources[*each.parent].configured_id;
    if (!find_resource(before, each.configured_id) && find_resource(before, group))
      ids.insert(ids.end(), {each.id, group});
  }
  return ids;
}

void object_to_lost_fencing(Preview& preview) {
  ResourceIds edited = edited_resources(preview);
  const policy::view::View& view = preview.prediction.before;
  // A device also stops with the defaults of all resources.
  for (const std::string& id : left_stopped(preview)) edited.insert(id);
  if (!view.cluster.fencing_enabled ||
      std::ranges::none_of(fence_devices_in(view),
                           [&](const std::string& id) { return edited.contains(id); }))
    return;
  std::vector<std::string> nodes;
  for (const policy::view::Node& node : view.nodes) {
    if (node.kind == policy::NodeKind::kCluster) nodes.push_back(node.name);
  }
  const auto sbd = preview.source.sbd().value_or({}).value;
  const auto situation = facts::single_failure(preview.source.corosync().value_or({}).value);
  const xml::Document changed = changed_cib(preview);
  const facts::FenceRoutes before(preview.cib.root(), nodes, sbd);
  const facts::FenceRoutes after(changed.root(), nodes, sbd);
  for (const policy::view::Node& node : view.nodes) {
    if (!before.routes(node.name, situation).empty() && after.routes(node.name, situation).empty())
      preview.objections.push_back(node.name + " could no longer be fenced");
  }
}

int exit_code_of_plan(const Preview& preview) {
  if (preview.interrupts()) return 3;
  return preview.changes.empty() && !preview.has_work ? 0 : 2;
}

}  // namespace

std::vector<cli::CommandOption> with_apply_options(std::vector<cli::CommandOption> own) {
  own.insert(own.end(), {kYes, kAllowInterruption, kExpect, kTimeout, kNoWait, kProgressFd,
                         kTargetFile, kTargetLive});
  return own;
}

std::vector<cli::CommandOption> with_verb_options(std::vector<cli::CommandOption> own) {
  own.insert(own.end(), {kDryRun, kForce});
  return with_apply_options(std::move(own));
}

Result<void> confirm(std::string_view question) {
  std::fputs(cat(question, " [y/N] ").c_str(), stderr);
  std::array<char, 64> buffer{};
  if (std::fgets(buffer.data(), static_cast<int>(buffer.size()), stdin) == nullptr) {
    std::fputs("\n", stderr);
    return {Errc::kCancelled, "nothing was changed, because there was no answer; use --yes"};
  }
  const std::string answer = base::to_lower(base::trim(buffer.data()));
  if (answer == "y" || answer == "yes") return {};
  return {Errc::kCancelled, "nothing was changed, because the answer was not yes"};
}

Result<Application> Application::open(cli::Call& call, facts::Source source) {
  const auto timeout = call.duration(kTimeout, std::chrono::minutes(30));
  if (!timeout) return timeout.error();
  if (source.cib.file == "-") return {Errc::kUsage, "a CIB from standard input cannot be changed"};
  if (!call.wants_text() && !call.has(kYes) && !call.has(kDryRun)) {
    return {Errc::kUsage, "cannot ask without text output; use --yes"};
  }
  int progress_fd = -1;
  if (const auto number = call.value(kProgressFd)) {
    progress_fd = base::parse_integer<int>(*number).value_or(-1);
    if (::fcntl(progress_fd, F_GETFD) < 0) {
      return {Errc::kUsage, cat("'", *number, "' is not the number of an open descriptor")};
    }
  }
  // A plan for a saved state would overlook the restart that a new password causes.
  source.is_saved = false;
  return Application(call, std::move(source), *timeout, progress_fd);
}

Result<Application> Application::open(cli::Call& call) {
  auto source = facts::choose_source(call);
  if (!source) return source.error();
  return open(call, *std::move(source));
}

const Plan& Application::shown() const {
  CHECK(shown_.has_value());
  return *shown_;
}

Result<bool> Application::run(Plan plan, machines::Runner* runner) {
  CHECK(!confirmed_);
  Plan& shown = shown_.emplace(std::move(plan));
  if (shown.changes.empty() && !shown.has_work) {
    shown.objections.clear();
    shown.interrupts_otherwise = false;
    // The last change of a command prints the plan if none has anything to do.
    if (shown.must_settle) return true;
    call_.print(call_.wants_text() ? preview_text(shown, call_.terminal()) : "");
    if (call_.has(kDryRun)) verdict_ = Verdict::kPlanned;
    return true;
  }
  if (auto allowed = seek_consent(shown); !allowed || !*allowed) return allowed;
  confirmed_ = true;
  // The files that the user has named were read for the plan, and a step may start a guardian.
  if (source_.is_local()) leave_working_directory();
  return run_steps(shown, runner);
}

Result<bool> Application::run_steps(Plan& plan, machines::Runner* runner) {
  for (auto& entry : plan.steps) {
    std::erase_if(entry.second, [&](const machines::Step& step) {
      return !step.question.empty() && (call_.has(kYes) || !confirm(step.question));
    });
  }
  // The change is in effect by then, so it keeps the steps that precede a failed one.
  for (machines::Step& step : plan.steps[Phase::kAfterCommit]) step.take_back = nullptr;
  Result<bool> goes_on = true;
  machines::Steps& last = plan.steps[Phase::kCommit];
  last.push_back({.description = plan.changes.empty() ? "" : "Changing the configuration.",
                  .run = [&, is_replaced = !last.empty()]() -> Result<void> {
                    goes_on = commit_shown(plan, is_replaced, runner);
                    return goes_on ? Result<void>() : goes_on.error();
                  },
                  .is_atomic = true});
  for (const auto& [phase, steps] : plan.steps) {
    // These steps would be a point of no return.
    if (phase == Phase::kAfterCommit && is_abandoned_) continue;
    const auto done = runner != nullptr ? runner->run_before_commit(steps) : run_plainly(steps);
    if (done) continue;
    if (phase != Phase::kAfterCommit) return done.error();
    add_difference(done.error().message);
  }
  return goes_on;
}

Result<bool> Application::commit_shown(Plan& plan, bool is_replaced, machines::Runner* runner) {
  if (is_replaced) return conclude(plan, Commit{plan.cib.clone(), {}}, plan.must_settle);
  has_worked_ = plan.has_work;
  if (plan.has_work) verdict_ = Verdict::kCommitted;
  abandons_ = plan.abandons;
  auto done = plan.has_work ? commit(plan.request, plan.must_settle)
                            : conclude(plan, change::commit(plan), plan.must_settle);
  abandons_ = {};
  const bool stays = done ? version_ && !plan.abandons : may_be_in_effect(done.error());
  if (runner != nullptr && stays) runner->note_change();
  return done;
}

Result<bool> Application::seek_consent(Preview& preview) {
  if (call_.has(kForce) || call_.has(kDryRun)) show_objections(preview);
  if (!call_.print(call_.wants_text() ? preview_text(preview, call_.terminal()) : "")) {
    return {Errc::kIo, "nothing was changed, because the plan could not be printed"};
  }
  if (call_.has(kDryRun)) {
    verdict_ = Verdict::kPlanned;
    return false;
  }
  if (preview.refusal) {
    return {Errc::kPermission, cat("nothing was changed, because ", *preview.refusal)};
  }
  const std::string id = plan_id(preview);
  if (const std::string expected = call_.value(kExpect).value_or(id); expected != id) {
    return {Errc::kOldData, cat("nothing was changed, because the plan is now ", id, " and not '",
                                expected, "'; review the new plan")};
  }
  if (!preview.objections.empty() && !call_.has(kForce)) {
    call_.warn(cat("nothing was changed, because ", base::join(preview.objections, ",\n  and "),
                   ".\n", preview.advice));
  } else if (!call_.has(kYes)) {
    const auto answer = confirm(preview.interrupts() ? "This interrupts services. Apply the change?"
                                                     : "Apply the change?");
    return answer ? Result<bool>(true) : answer.error();
  } else if (preview.interrupts() && !call_.has(kAllowInterruption)) {
    call_.warn(
        preview.prediction.interrupts()
            ? "nothing was changed, because the plan interrupts a service; add --allow-interruption"
            : "nothing was changed, because the work that is described above needs your consent; "
              "add --allow-interruption");
  } else {
    return true;
  }
  verdict_ = Verdict::kRefused;
  return false;
}

Result<bool> Application::commit(const ChangeRequest& request, bool must_settle) {
  if (!confirmed_) {
    auto made = plan(request);
    if (!made) return made.error();
    made->must_settle = must_settle;
    return run(*std::move(made));
  }
  for (int attempt = 1;; ++attempt) {
    const auto preview = make_preview({request, source_});
    if (preview && preview->changes.empty()) return true;
    auto done =
        preview ? conclude(*preview, change::commit(*preview), must_settle) : preview.error();
    if (done) return done;
    if (done.error().code != Errc::kOldData || attempt == kConfirmedAttempts) {
      return {done.error().code, cat("the command is incomplete; run it again. In its last step, ",
                                     done.error().message)};
    }
  }
}

Result<bool> Application::conclude(const Preview& preview, const Result<Commit>& done,
                                   bool must_settle) {
  if (!done) return done.error();
  if (done->redundant) {
    say("Nothing to do: somebody else made the same change after the plan was made.");
    return true;
  }
  verdict_ = Verdict::kCommitted;
  if (done->version != cib::Version()) {
    version_ = done->version;
    say(cat("Committed as version ", cib::to_string(done->version), "."));
  }
  provisional_ = done->provisional;
  if (done->provisional) {
    call_.warn(
        "this partition has no quorum, so the change is provisional: it is overridden if the "
        "partition with quorum also changes the configuration");
  }
  if (source_.is_cluster() && (must_settle || !call_.has(kNoWait))) follow(preview, *done);
  return verdict_ != Verdict::kTimedOut && verdict_ != Verdict::kDiffers;
}

Settling Application::await(xml::Element cib, const Scope& scope) {
  const auto is_unrelated = [&](const Operation& each) {
    return scope.busy.contains(each.configured_id());
  };
  Settling settling =
      wait_until_settled(source_, cib,
                         {.timeout = timeout_,
                          .own = scope.own,
                          .say = [this](const std::string& sentence) { say("  " + sentence); },
                          .report =
                              [&](const Operation& each) {
                                if (!is_unrelated(each)) say("  " + each.text());
                              },
                          .abandons = abandons_});
  std::erase_if(settling.operations, [&](const Operation& each) {
    return is_unrelated(each) || settling.changed_by_others.contains(each.configured_id());
  });
  return settling;
}

void Application::follow(const Preview& preview, const Commit& done) {
  say(cat("Waiting for the cluster to settle.",
          call_.wants_text() ? " Ctrl-C ends the wait, but does not undo the change." : ""));
  Scope scope = scope_of(preview);
  const Settling settling = await(done.cib.root(), scope);
  operations_.insert(operations_.end(), settling.operations.begin(), settling.operations.end());
  if (settling.is_abandoned) {
    is_abandoned_ = true;
    verdict_ = Verdict::kDiffers;
    for (const Operation& each : settling.operations) {
      if (each.failed) differences_.push_back(each.text());
    }
    return;
  }
  if (!settling.final_state) {
    verdict_ = Verdict::kTimedOut;
    call_.warn(cat("the change is in effect, but the cluster did not settle in time; ",
                   settling.read_error.empty() ? "see systole status" : settling.read_error));
    return;
  }
  ResourceIds edited;
  for (const ObjectChange& change : preview.changes) edited.insert(change.id);
  scope.busy.merge(with_relatives(settling.others, *settling.final_state));
  scope.busy.merge(with_relatives(settling.changed_by_others, *settling.final_state));
  const std::vector<std::string> differences = find_differences(
      preview.prediction, *settling.final_state, settling.operations, edited, scope.busy);
  if (differences.empty()) {
    verdict_ = Verdict::kSettled;
    say(settling.others.empty() ? "The cluster has settled as predicted."
                                : "The change has settled as predicted. The cluster still has "
                                  "other work; see systole status.");
    return;
  }
  say("The cluster has settled, but not as predicted:");
  for (const std::string& difference : differences) add_difference(difference);
  // A revert would not undo the work on the machines, and could leave a directory empty.
  if (done.version != cib::Version() && !preview.is_temporary && !shown().is_temporary &&
      !shown().has_work) {
    say(cat("To undo the change: systole apply --revert ", cib::to_string(done.version)));
  }
}

void Application::add_difference(const std::string& sentence) {
  verdict_ = Verdict::kDiffers;
  differences_.push_back(sentence);
  say("  " + sentence);
}

void Application::say(std::string_view text) {
  const std::string line = cat(base::printable(text), "\n");
  if (call_.wants_text()) call_.print(line);
  if (progress_fd_ >= 0 && !process::write_all(progress_fd_, line)) progress_fd_ = -1;
}

int Application::finish() {
  const Preview& preview = shown();
  if (verdict_ == Verdict::kPlanned) {
    if (call_.wants_json()) call_.print(cli::json_text(preview_json(preview)));
    return exit_code_of_plan(preview);
  }
  if (!differences_.empty() && verdict_ != Verdict::kTimedOut) verdict_ = Verdict::kDiffers;
  const VerdictRow& row = kVerdicts.at(static_cast<std::size_t>(verdict_));
  if (call_.wants_json()) {
    call_.print(
        cli::json_text({{"version", 1},
                        {"result", row.name},
                        {"changed", version_.has_value() || has_worked_},
                        {"cib_version", cli::or_null(version_ ? cib::to_string(*version_) : "")},
                        {"provisional", provisional_},
                        {"operations", cli::json_array(operations_, operation_json)},
                        {"differences", differences_},
                        {"plan", preview_json(preview)}}));
  }
  return row.exit_code;
}

Result<int> Application::complete(Plan plan, machines::Runner* runner) {
  const auto done = run(std::move(plan), runner);
  return done ? Result<int>(finish()) : done.error();
}

Result<int> Application::complete(const ChangeRequest& request) {
  const auto done = commit(request, false);
  return done ? Result<int>(finish()) : done.error();
}

int show_plan(cli::Call& call, Preview& preview) {
  show_objections(preview);
  call.print(call.wants_json() ? cli::json_text(preview_json(preview))
                               : preview_text(preview, call.terminal()));
  return exit_code_of_plan(preview);
}

void object_to_outages(const prediction::Prediction& outcome, Preview& preview,
                       const std::vector<std::string>& accepted) {
  if (outcome.outages.empty()) return;
  // A configuration that cannot be read runs nothing, so no outage is new.
  if (const auto unchanged = cib_model::read_snapshot(preview.cib.root(), preview.read_options))
    preview.object(prediction::new_outages(outcome, *unchanged, accepted));
}

void object_to_outages(Preview& preview) {
  const ResourceIds stopping = with_relatives(interrupted_in(preview), preview.prediction.before);
  std::vector<std::string> followers;
  bool is_stop = false;
  for (const prediction::Outage& outage : preview.prediction.outages) {
    if (!stopping.contains(outage.resource)) continue;
    is_stop = is_stop || outage.cause == prediction::OutageCause::kIntended;
    if (follows_intended_stop(outage)) followers.push_back(outage.resource);
  }
  std::vector<std::string> accepted = left_to_maintenance(preview);
  if (is_stop) accepted.insert(accepted.end(), followers.begin(), followers.end());
  object_to_outages(preview.prediction, preview, accepted);
  if (!preview.is_temporary) object_to_lost_fencing(preview);
}

void object_to_unordered_stops(Preview& preview, std::string_view remedy) {
  const ResourceIds stopping = interrupted_in(preview);
  std::vector<std::string> deleted;
  for (const ObjectChange& change : preview.changes) {
    const bool is_deleted = change.kind == ObjectChange::Kind::kRemoved;
    if (is_deleted && stopping.contains(change.id)) deleted.push_back(change.id);
  }
  if (deleted.empty() || stopping.size() < 2) return;
  preview.objections.push_back(cat(base::join(deleted, ", "),
                                   " would be deleted first, and then stop in no order; ", remedy));
}

}  // namespace systole::crmd::change
