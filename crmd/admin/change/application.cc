#include "crmd/admin/change/application.h"

#include <fcntl.h>

#include <array>
#include <cstdio>
#include <set>
#include <utility>

#include "crmd/admin/change/preview_output.h"
#include "crmd/admin/change/progress.h"
#include "crmd/admin/change/working_directory.h"
#include "crmd/prediction/new_outages.h"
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

void add_review(Preview& preview, const Review& review, bool shows_objections) {
  for (const std::string& clause : review.objections) {
    if (shows_objections) preview.warnings.push_back(cat("Objection: ", clause, "."));
  }
  preview.objections = review.objections;
  preview.interrupts_otherwise = review.interrupts;
  preview.other_interruptions = review.interruptions;
  preview.has_work = review.has_work;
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

Result<bool> Application::run(const Change& change) {
  if (confirmed_) return run_confirmed(change);
  auto made = make_preview({change.request, source_});
  if (!made) return made.error();
  Preview& preview = shown_.emplace(*std::move(made));
  Review review;
  if (change.review) {
    if (auto reviewed = change.review(preview, review); !reviewed) return reviewed.error();
  }
  if (preview.changes.empty() && !review.has_work) {
    // The last step of a command prints the plan if no step has anything to do.
    if (change.must_settle) return true;
    call_.print(call_.wants_text() ? preview_text(preview, call_.terminal()) : "");
    if (call_.has(kDryRun)) verdict_ = Verdict::kPlanned;
    return true;
  }
  if (auto allowed = seek_consent(review); !allowed || !*allowed) return allowed;
  confirmed_ = true;
  // The files that the user has named were read for the plan. A guardian starts in `prepare`.
  if (source_.is_local()) leave_working_directory();
  if (change.prepare) {
    if (auto prepared = change.prepare(preview); !prepared) return prepared.error();
  }
  has_worked_ = review.has_work;
  if (review.has_work) verdict_ = Verdict::kCommitted;
  auto done = review.has_work
                  ? run_confirmed({.request = change.request, .must_settle = change.must_settle})
                  : carry_out(change, preview);
  if (done || !change.take_back || may_be_in_effect(done.error())) return done;
  return change.take_back(done.error());
}

Result<bool> Application::seek_consent(const Review& review) {
  CHECK(shown_.has_value());
  Preview& preview = *shown_;
  add_review(preview, review, call_.has(kForce) || call_.has(kDryRun));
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
  if (!review.objections.empty() && !call_.has(kForce)) {
    call_.warn(cat("nothing was changed, because ", base::join(review.objections, ",\n  and "),
                   ".\n", review.advice));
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

Result<bool> Application::run_confirmed(const Change& change) {
  for (int attempt = 1;; ++attempt) {
    const auto preview = make_preview({change.request, source_});
    if (preview && preview->changes.empty()) return true;
    auto done = preview ? carry_out(change, *preview) : preview.error();
    if (done) return done;
    if (done.error().code != Errc::kOldData || attempt == kConfirmedAttempts) {
      return {done.error().code, cat("the command is incomplete; run it again. In its last step, ",
                                     done.error().message)};
    }
  }
}

Result<bool> Application::carry_out(const Change& change, const Preview& preview) {
  if (change.perform) {
    if (auto performed = change.perform(); !performed) return performed.error();
  }
  const auto done = change.perform ? Commit{preview.cib.clone(), {}} : commit_change(preview);
  if (!done) return done.error();
  if (done->redundant) {
    say("Nothing to do: somebody else made the same change after the plan was made.");
    return true;
  }
  verdict_ = Verdict::kCommitted;
  if (!change.perform) {
    version_ = done->version;
    say(cat("Committed as version ", cib::to_string(done->version), "."));
  }
  provisional_ = done->provisional;
  if (done->provisional) {
    call_.warn(
        "this partition has no quorum, so the change is provisional: it is overridden if the "
        "partition with quorum also changes the configuration");
  }
  if (source_.is_cluster() && (change.must_settle || !call_.has(kNoWait))) follow(preview, *done);
  return verdict_ != Verdict::kTimedOut && verdict_ != Verdict::kDiffers;
}

/// Rules and failure timeouts depend on the time, and the question can stay open for hours.
ReadOptionsNow Application::present() const {
  return [this] { return source_.read_options(); };
}

Result<Commit> Application::commit_change(const Preview& preview) const {
  const client::CibSource& target = source_.cib;
  if (!target.file.empty()) return commit_to_file(target.file, preview, present());
  const auto cluster = facts::connect(target);
  return cluster ? commit(**cluster, preview, present()) : cluster.error();
}

void Application::follow(const Preview& preview, const Commit& done) {
  say(cat("Waiting for the cluster to settle.",
          call_.wants_text() ? " Ctrl-C ends the wait, but does not undo the change." : ""));
  const Settling settling = wait_until_settled(
      source_.cib, done, timeout_, present(),
      [this](const Operation& operation) { say("  " + operation.text()); },
      std::exchange(abandons_, {}));
  operations_.insert(operations_.end(), settling.operations.begin(), settling.operations.end());
  if (settling.is_abandoned) {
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
  const std::vector<std::string> differences =
      find_differences(preview.prediction, *settling.final_state, settling.operations, edited);
  if (differences.empty()) {
    verdict_ = Verdict::kSettled;
    say("The cluster has settled as predicted.");
    return;
  }
  say("The cluster has settled, but not as predicted:");
  for (const std::string& difference : differences) add_difference(difference);
  // A revert would not undo the work on the machines, and could leave a directory empty.
  if (done.version != cib::Version() && !preview.is_temporary && !(shown_ && shown_->has_work)) {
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
  CHECK(shown_.has_value());
  const Preview& preview = *shown_;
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

Result<int> Application::complete(const Change& change) {
  const auto done = run(change);
  if (!done) return done.error();
  return finish();
}

Result<int> show_plan(cli::Call& call, const facts::Source& source, const Change& change) {
  auto preview = make_preview({change.request, source});
  if (!preview) return preview.error();
  Review review;
  if (change.review) {
    if (auto reviewed = change.review(*preview, review); !reviewed) return reviewed.error();
  }
  add_review(*preview, review, true);
  call.print(call.wants_json() ? cli::json_text(preview_json(*preview))
                               : preview_text(*preview, call.terminal()));
  return exit_code_of_plan(*preview);
}

Result<void> object_to_outages(const prediction::Prediction& outcome, const Preview& preview,
                               const facts::Source& source, Review& review) {
  const auto unchanged = cib_model::read_snapshot(preview.cib.root(), source.read_options());
  if (!unchanged) return unchanged.error();
  review.object(prediction::new_outages(outcome, *unchanged));
  return {};
}

Result<void> object_to_outages(const Preview& preview, const facts::Source& source,
                               Review& review) {
  return object_to_outages(preview.prediction, preview, source, review);
}

void object_to_unordered_stops(const Preview& preview, std::string_view remedy, Review& review) {
  std::set<std::string> stopping;
  for (const prediction::Step& step : preview.prediction.steps) {
    if (step.interrupts) stopping.insert(step.configured_id);
  }
  std::vector<std::string> deleted;
  for (const ObjectChange& change : preview.changes) {
    const bool is_deleted = change.kind == ObjectChange::Kind::kRemoved;
    if (is_deleted && stopping.contains(change.id)) deleted.push_back(change.id);
  }
  if (deleted.empty() || stopping.size() < 2) return;
  review.objections.push_back(cat(base::join(deleted, ", "),
                                  " would be deleted first, and then stop in no order; ", remedy));
}

}  // namespace systole::crmd::change
