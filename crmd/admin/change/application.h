#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/change/commit.h"
#include "crmd/admin/change/outcome.h"
#include "lib/cli/command.h"

/// The one way in which commands change the configuration: show the plan, ask, commit, and follow
/// the cluster. They therefore share options, exit codes and JSON.
namespace systole::crmd::change {

inline constexpr cli::CommandOption kYes{"yes", 'y', "", "Do not ask"};
inline constexpr cli::CommandOption kForce{"force", 'f', "",
                                           "Go on despite the objections that the command has"};
inline constexpr cli::CommandOption kDryRun{
    "dry-run", 'n', "", "Only show the plan, with the exit status of\n'systole plan'"};
inline constexpr cli::CommandOption kNoWait{"no-wait", 0, "",
                                            "Return as soon as the change is committed"};
inline constexpr cli::CommandOption kTimeout{
    "timeout", 'T', "DURATION", "How long to wait for the cluster to settle\n(default: 30min)"};

/// `own` and the options of `systole apply` that do not describe the change.
std::vector<cli::CommandOption> with_apply_options(std::vector<cli::CommandOption> own);
/// The same with --dry-run and --force.
std::vector<cli::CommandOption> with_verb_options(std::vector<cli::CommandOption> own = {});

/// What a command has found out about its change.
struct Review {
  /// Reasons to refuse the change without --force, as clauses: "web would run nowhere".
  std::vector<std::string> objections{};
  /// The command interrupts a service in a way that the prediction does not contain.
  bool interrupts = false;
  /// Lines for the plan that describe such interruptions.
  std::vector<std::string> interruptions{};
  /// The command has work to do even if the configuration stays as it is. That work may change the
  /// cluster, so the change is planned again after Change::prepare.
  bool has_work = false;
  /// What a refusal advises after the objections.
  std::string advice = "To go on anyway, add --force.";

  void object(const std::vector<std::string>& clauses) {
    objections.insert(objections.end(), clauses.begin(), clauses.end());
  }
};

struct Change {
  ChangeRequest request{};
  /// Called before the plan is shown. It may add warnings to the preview.
  std::function<base::Result<void>(Preview&, Review&)> review{};
  /// Called after the confirmation, before the commit.
  std::function<base::Result<void>(const Preview&)> prepare{};
  /// Called if `prepare` has succeeded and the commit has certainly failed. It undoes the
  /// preparation, and returns the error for the user.
  std::function<base::Error(const base::Error&)> take_back{};
  /// Instead of the commit, for a change of the status.
  std::function<base::Result<void>()> perform{};
  /// Another change follows, which must wait for this one despite --no-wait.
  bool must_settle = false;
};

/// The names are part of the JSON format.
enum class Verdict : std::uint8_t {
  kUnchanged,
  kCommitted,
  kSettled,
  kRefused,
  kDiffers,
  kTimedOut,
  kPlanned,  ///< --dry-run
};

/// One run of a command. Only the first change that has an effect is shown and confirmed, so its
/// review must tell the user about those that follow.
class Application {
 public:
  /// Reads the options. `source` is the cluster or file to change.
  static base::Result<Application> open(cli::Call& call, facts::Source source);
  /// The same for the source that the command line names.
  static base::Result<Application> open(cli::Call& call);

  /// False if the command must not go on; finish() then says why.
  base::Result<bool> run(const Change& change);
  /// Prints the JSON, and returns the exit code. REQUIRES: run() has returned a value.
  int finish();
  /// run() and finish().
  base::Result<int> complete(const Change& change);

  /// Ends the wait after the next commit as soon as `abandons` is true for its operations. A
  /// cluster that keeps retrying a slow start never settles.
  void abandon_wait_if(std::function<bool(const std::vector<Operation>&)> abandons) {
    abandons_ = std::move(abandons);
  }

  /// Prints a line, if the output is text, and writes it to --progress-fd.
  void say(std::string_view text);
  /// Reports that the command has missed its aim, although each change went as predicted.
  void add_difference(const std::string& sentence);

  const facts::Source& source() const { return source_; }
  base::Milliseconds timeout() const { return timeout_; }
  Verdict verdict() const { return verdict_; }
  const std::vector<Operation>& operations() const { return operations_; }

 private:
  Application(cli::Call& call, facts::Source source, base::Milliseconds timeout, int progress_fd)
      : call_(call), source_(std::move(source)), timeout_(timeout), progress_fd_(progress_fd) {}

  base::Result<bool> seek_consent(const Review& review);
  base::Result<bool> run_confirmed(const Change& change);
  base::Result<bool> carry_out(const Change& change, const Preview& preview);
  base::Result<Commit> commit_change(const Preview& preview) const;
  void follow(const Preview& preview, const Commit& done);
  ReadOptionsNow present() const;

  cli::Call& call_;
  facts::Source source_;
  base::Milliseconds timeout_;
  int progress_fd_;  ///< -1 for none
  std::optional<Preview> shown_;
  bool confirmed_ = false;
  Verdict verdict_ = Verdict::kUnchanged;
  std::optional<cib::Version> version_;  ///< of the last configuration that we have committed
  bool has_worked_ = false;              ///< on the machines
  bool provisional_ = false;
  std::vector<Operation> operations_;
  std::vector<std::string> differences_;
  std::function<bool(const std::vector<Operation>&)> abandons_;
};

/// Asks on standard error, so that the question is seen when the output is redirected. kCancelled
/// unless the answer is yes.
base::Result<void> confirm(std::string_view question);

/// Prints what Application::run() would show, and returns the exit code of `systole plan`.
base::Result<int> show_plan(cli::Call& call, const facts::Source& source, const Change& change);

/// Adds an objection for each service that is down in `outcome` only because of the change.
base::Result<void> object_to_outages(const prediction::Prediction& outcome, const Preview& preview,
                                     const facts::Source& source, Review& review);
/// The same for the preview's own prediction.
base::Result<void> object_to_outages(const Preview& preview, const facts::Source& source,
                                     Review& review);

/// Objects to deleting resources that run, if they would stop together with others. Their orders
/// are deleted with them. `remedy` says what to do instead.
void object_to_unordered_stops(const Preview& preview, std::string_view remedy, Review& review);

}  // namespace systole::crmd::change
