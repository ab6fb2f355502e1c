#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/change/plan.h"
#include "crmd/admin/machines/runner.h"
#include "lib/cli/command.h"

/// The one way in which commands change the configuration: show the plan, ask, and run its
/// steps. They therefore share options, exit codes and JSON.
namespace systole::crmd::change {

inline constexpr cli::CommandOption kYes{"yes", 'y', "", "Do not ask"};
inline constexpr cli::CommandOption kForce{"force", 'f', "",
                                           "Go on despite the objections that the command has"};
inline constexpr cli::CommandOption kDryRun{
    "dry-run", 'n', "", "Only show the plan, with the exit status of\n'systole plan'"};
inline constexpr cli::CommandOption kNoWait{"no-wait", 0, "",
                                            "Return as soon as the change is committed"};
inline constexpr cli::CommandOption kTimeout{
    "timeout", 'T', "DURATION", "How long to wait for the actions of the change\n(default: 30min)"};

/// `own` and the options of `systole apply` that do not describe the change.
std::vector<cli::CommandOption> with_apply_options(std::vector<cli::CommandOption> own);
/// The same with --dry-run and --force.
std::vector<cli::CommandOption> with_verb_options(std::vector<cli::CommandOption> own = {});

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
/// plan must tell the user about those that follow.
class Application {
 public:
  /// Reads the options. `source` is the cluster or file to change.
  static base::Result<Application> open(cli::Call& call, facts::Source source);
  /// The same for the source that the command line names.
  static base::Result<Application> open(cli::Call& call);

  base::Result<Plan> plan(ChangeRequest request) const {
    return make_plan(source_, std::move(request));
  }

  /// Shows the plan, asks, and runs its steps. With a `runner`, a failure up to the commit takes
  /// them back; without one, they may use only Step::run. False if the command must not go on;
  /// finish() then says why.
  base::Result<bool> run(Plan plan, machines::Runner* runner = nullptr);
  /// The same for a change without steps or remarks, such as the later ones of a command.
  base::Result<bool> commit(const ChangeRequest& request, bool must_settle = true);
  /// Prints the JSON, and returns the exit code. REQUIRES: a plan has been shown.
  int finish();
  /// run() or commit(), and then finish().
  base::Result<int> complete(Plan plan, machines::Runner* runner = nullptr);
  base::Result<int> complete(const ChangeRequest& request);

  /// Waits for the actions of `scope.own`, and prints them. `cib` is the state before them.
  Settling await(xml::Element cib, const Scope& scope);

  /// Prints a line, if the output is text, and writes it to --progress-fd.
  void say(std::string_view text);
  /// Reports that the command has missed its aim, although each change went as predicted.
  void add_difference(const std::string& sentence);

  const facts::Source& source() const { return source_; }
  base::Milliseconds timeout() const { return timeout_; }
  Verdict verdict() const { return verdict_; }
  bool is_confirmed() const { return confirmed_; }
  /// The plan was only shown, or refused.
  bool is_declined() const {
    return verdict_ == Verdict::kPlanned || verdict_ == Verdict::kRefused;
  }
  /// REQUIRES: a plan has been shown.
  const Plan& shown() const;
  const std::vector<Operation>& operations() const { return operations_; }

 private:
  Application(cli::Call& call, facts::Source source, base::Milliseconds timeout, int progress_fd)
      : call_(call), source_(std::move(source)), timeout_(timeout), progress_fd_(progress_fd) {}

  base::Result<bool> seek_consent(Preview& preview);
  base::Result<bool> run_steps(Plan& plan, machines::Runner* runner);
  base::Result<bool> commit_shown(Plan& plan, bool is_replaced, machines::Runner* runner);
  base::Result<bool> conclude(const Preview& preview, const base::Result<Commit>& done,
                              bool must_settle);
  void follow(const Preview& preview, const Commit& done);

  cli::Call& call_;
  facts::Source source_;
  base::Milliseconds timeout_;
  int progress_fd_;  ///< -1 for none
  std::optional<Plan> shown_;
  bool confirmed_ = false;
  Verdict verdict_ = Verdict::kUnchanged;
  std::optional<cib::Version> version_;  ///< of the last configuration that we have committed
  bool has_worked_ = false;              ///< on the machines
  bool provisional_ = false;
  std::vector<Operation> operations_;
  std::vector<std::string> differences_;
  Abandonment abandons_;  ///< for the next wait
  bool is_abandoned_ = false;
};

/// Asks on standard error, so that the question is seen when the output is redirected. kCancelled
/// unless the answer is yes.
base::Result<void> confirm(std::string_view question);

/// Prints what Application::run() would show, and returns the exit code of `systole plan`.
int show_plan(cli::Call& call, Preview& preview);

/// Adds an objection for each service that is down in `outcome` only because of the change.
void object_to_outages(const prediction::Prediction& outcome, Preview& preview,
                       const std::vector<std::string>& accepted = {});
/// The same for the preview's own prediction, which shows the user what stops with a resource. It
/// also objects if a node could no longer be fenced.
void object_to_outages(Preview& preview);

/// Objects to deleting resources that run, if they would stop together with others. Their orders
/// are deleted with them. `remedy` says what to do instead.
void object_to_unordered_stops(Preview& preview, std::string_view remedy);

}  // namespace systole::crmd::change
