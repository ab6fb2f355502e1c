#include "crmd/cli/apply/apply.h"

#include <array>
#include <cstdio>

#include "crmd/cli/apply/progress.h"
#include "crmd/cli/plan/plan.h"
#include "crmd/cli/plan/preview_output.h"
#include "lib/base/duration.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"

namespace systole::crmd::apply_command {
namespace {

using base::cat;
using base::Errc;
using cli::Argument;
using history::JsonWriter;
using plan_command::Preview;

enum ApplyOption : int {
  kYes = plan_command::kFirstApplyOption,
  kAllowInterruption,
  kExpect,
  kTimeout,
  kNoWait,
};

const std::vector<cli::Option> kApplyOptions = [] {
  std::vector<cli::Option> options = {
      {kYes, "yes", 'y', Argument::kNone, "", "Do not ask"},
      {kAllowInterruption, "allow-interruption", 0, Argument::kNone, "",
       "With --yes: accept stops, restarts, moves,\ndemotions and fencing"},
      {kExpect, "expect", 0, Argument::kRequired, "ID",
       "Apply only the plan that 'systole plan' printed\nwith this id"},
      {kTimeout, "timeout", 'T', Argument::kRequired, "DURATION",
       "How long to wait for the cluster to settle\n(default: 30min)"},
      {kNoWait, "no-wait", 0, Argument::kNone, "", "Return as soon as the change is committed"},
      {policy::kInputFile, "xml-file", 'x', Argument::kRequired, "FILE",
       "Change the CIB in this file instead of the cluster"},
      {policy::kInputLive, "live-check", 'L', Argument::kNone, "",
       "Change the cluster, even if CIB_file or\nCIB_shadow is set"},
  };
  options.insert(options.end(), plan_command::kChangeOptions.begin(),
                 plan_command::kChangeOptions.end());
  return options;
}();

const std::array kApplyGroups = {cli::OptionGroup{"", "", "", kApplyOptions}};

constexpr std::string_view kApplyHelp =
    "Shows the same plan as 'systole plan' and asks. The change is committed in one step, and "
    "only\n"
    "if the configuration and the predicted actions are still those shown. The command then waits\n"
    "until the cluster settles, and reports what differed from the prediction.\n"
    "\n"
    "Examples:\n"
    "  Review a new configuration and apply it:\n"
    "    systole apply cluster.xml\n"
    "  In a script, apply it unless it interrupts a service:\n"
    "    systole apply --yes cluster.xml\n"
    "  Undo a change that 'systole history changes' lists:\n"
    "    systole apply --revert 0.42.0\n"
    "\n"
    "Exit status: 0 applied or nothing to change, 1 error or not confirmed, 3 refused because of "
    "an\n"
    "interruption, 4 applied but the cluster differs from the prediction, 5 applied but the\n"
    "cluster did not settle in time.";

/// The name is part of the JSON format.
struct Verdict {
  std::string_view name;
  int exit_code;
};
constexpr Verdict kUnchanged{"unchanged", 0};
constexpr Verdict kCommitted{"committed", 0};
constexpr Verdict kSettled{"settled", 0};
constexpr Verdict kRefused{"refused", 3};
constexpr Verdict kDiffers{"differs", 4};
constexpr Verdict kTimedOut{"timeout", 5};

struct Report {
  Verdict verdict;
  std::optional<cib::Version> version{};  ///< of the configuration that we have committed
  bool provisional = false;
  std::vector<Operation> operations{};
  std::vector<std::string> differences{};
};

void write_operation(JsonWriter& json, const Operation& operation) {
  json.begin_object();
  json.key("resource").text(operation.resource);
  json.key("node").text(operation.node);
  json.key("operation").text(operation.name);
  json.key("failed").boolean(operation.failed);
  json.key("exit_reason").text_or_null(operation.exit_reason);
  json.end_object();
}

std::string report_json(const Report& report, const Preview& preview) {
  JsonWriter json(history::JsonLayout::kIndented);
  json.begin_object();
  json.key("version").integer(1);
  json.key("result").text(report.verdict.name);
  json.key("changed").boolean(report.version.has_value());
  json.key("cib_version").text_or_null(report.version ? cib::to_string(*report.version) : "");
  json.key("provisional").boolean(report.provisional);
  json.key("operations").list(report.operations, write_operation);
  json.key("differences").list(report.differences, [](JsonWriter& out, const std::string& text) {
    out.text(text);
  });
  plan_command::write_preview(json.key("plan"), preview);
  json.end_object();
  return std::move(json).finish();
}

/// Asks on standard error, so that the question is seen when the output is redirected.
base::Result<void> confirm(const Preview& preview) {
  std::fputs(preview.interrupts() ? "This interrupts services. Apply the change? [y/N] "
                                  : "Apply the change? [y/N] ",
             stderr);
  std::array<char, 64> buffer{};
  if (std::fgets(buffer.data(), static_cast<int>(buffer.size()), stdin) == nullptr) {
    std::fputs("\n", stderr);
    return {Errc::kCancelled, "nothing was changed, because there was no answer; use --yes"};
  }
  const std::string answer = base::to_lower(base::trim(buffer.data()));
  if (answer == "y" || answer == "yes") return {};
  return {Errc::kCancelled, "nothing was changed, because the answer was not yes"};
}

/// One run of the command, from the preview on.
class Application {
 public:
  Application(const cli::CommandLine& line, const plan_command::Invocation& invocation,
              cli::Output& output, cli::OutputFormat format)
      : line_(line), invocation_(invocation), output_(output), format_(format) {}

  base::Result<Report> run(const Preview& preview, base::Milliseconds timeout) {
    if (format_ == cli::OutputFormat::kText) output_.raw(plan_command::preview_text(preview));
    if (std::fflush(output_.stream()) != 0 || std::ferror(output_.stream()) != 0) {
      return {Errc::kIo, "nothing was changed, because the plan could not be printed"};
    }
    if (preview.changes.empty()) return Report{kUnchanged};
    if (auto allowed = check_preconditions(preview); !allowed) return allowed.error();
    if (!line_.has(kYes)) {
      if (auto confirmed = confirm(preview); !confirmed) return confirmed.error();
    } else if (preview.interrupts() && !line_.has(kAllowInterruption)) {
      warn("nothing was changed, because the plan interrupts a service; add --allow-interruption");
      return Report{kRefused};
    }
    const auto done = commit_change(preview);
    if (!done) return done.error();
    if (done->redundant) {
      say("Nothing to do: somebody else made the same change after the plan was made.");
      return Report{kUnchanged};
    }
    Report report{
        .verdict = kCommitted, .version = done->version, .provisional = done->provisional};
    say(cat("Committed as version ", cib::to_string(done->version), "."));
    if (done->provisional) {
      warn(
          "this partition has no quorum, so the change is provisional: it is overridden if the "
          "partition with quorum also changes the configuration");
    }
    if (invocation_.target.file.empty() && !line_.has(kNoWait)) {
      follow(preview, *done, timeout, report);
    }
    return report;
  }

 private:
  void say(std::string_view text) {
    if (format_ != cli::OutputFormat::kText) return;
    output_.line(base::printable(text));
    std::fflush(output_.stream());
  }
  void warn(std::string_view text) { output_.error(cat(kProgram.name, ": ", text)); }

  /// Rules and failure timeouts depend on the time, and the question can stay open for hours.
  ReadOptionsNow present() const {
    return [this] {
      cib_model::ReadOptions options = policy::read_options(line_).value_or(invocation_.reading);
      options.from_file = invocation_.reading.from_file;
      return options;
    };
  }

  base::Result<void> check_preconditions(const Preview& preview) const {
    if (preview.refusal) {
      return {Errc::kPermission, cat("nothing was changed, because ", *preview.refusal)};
    }
    const std::optional<std::string> expected = line_.value(kExpect);
    if (!expected || *expected == plan_command::plan_id(preview)) return {};
    return {Errc::kOldData,
            cat("nothing was changed, because the plan is now ", plan_command::plan_id(preview),
                " and not '", *expected, "'; review the new plan")};
  }

  base::Result<Commit> commit_change(const Preview& preview) const {
    const client::CibSource& target = invocation_.target;
    if (!target.file.empty()) return commit_to_file(target.file, preview, present());
    const auto cluster = plan_command::open_target(target);
    return cluster ? commit(**cluster, preview, present()) : cluster.error();
  }

  void follow(const Preview& preview, const Commit& done, base::Milliseconds timeout,
              Report& report) {
    say("Waiting for the cluster to settle. Ctrl-C ends the wait, but does not undo the change.");
    const Settling settling =
        wait_until_settled(invocation_.target, done, timeout, present(),
                           [this](const Operation& operation) { say("  " + operation.text()); });
    report.operations = settling.operations;
    if (!settling.final_state) {
      report.verdict = kTimedOut;
      warn(cat("the change is in effect, but the cluster did not settle in time; ",
               settling.read_error.empty() ? "see systole status" : settling.read_error));
      return;
    }
    report.differences =
        find_differences(preview.prediction, *settling.final_state, settling.operations);
    if (report.differences.empty()) {
      report.verdict = kSettled;
      say("The cluster has settled as predicted.");
      return;
    }
    report.verdict = kDiffers;
    say("The cluster has settled, but not as predicted:");
    for (const std::string& difference : report.differences) say("  " + difference);
    say(cat("To undo the change: systole apply --revert ", cib::to_string(done.version)));
  }

  const cli::CommandLine& line_;
  const plan_command::Invocation& invocation_;
  cli::Output& output_;
  cli::OutputFormat format_;
};

base::Result<void> check_usage(const cli::CommandLine& line,
                               const plan_command::Invocation& invocation,
                               cli::OutputFormat format) {
  if (invocation.target.file == "-") {
    return {Errc::kUsage, "a CIB from standard input cannot be changed"};
  }
  if (line.has(kYes)) return {};
  if (invocation.change.file == "-") {
    return {Errc::kUsage, "cannot ask while the file is on standard input; use --yes"};
  }
  if (format != cli::OutputFormat::kText) {
    return {Errc::kUsage, "cannot ask without text output; use --yes"};
  }
  return {};
}

}  // namespace

const cli::Program kProgram{
    .name = "systole apply",
    .summary = "systole apply - change the configuration, if it still does what the plan shows",
    .groups = kApplyGroups,
    .usage_tail = "[FILE]",
    .epilogue = kApplyHelp,
    .formats = "text (default), json",
    .usage_code = cli::ExitCode::kError,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const auto fail = [&](const base::Error& error) {
    return plan_command::report_error(output, kProgram, error);
  };
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto invocation = plan_command::read_invocation(line, kProgram.name);
  if (!invocation) return fail(invocation.error());
  if (auto usable = check_usage(line, *invocation, format); !usable) return fail(usable.error());
  const auto timeout = base::parse_duration(line.value(kTimeout).value_or("30min"));
  if (!timeout) return fail({Errc::kUsage, cat("invalid --timeout: ", timeout.error().message)});

  const auto preview = plan_command::make_preview(*invocation);
  if (!preview) return fail(preview.error());
  const auto report = Application(line, *invocation, output, format).run(*preview, *timeout);
  if (!report) return fail(report.error());
  if (format == cli::OutputFormat::kJson) output.raw(report_json(*report, *preview));
  return static_cast<cli::ExitCode>(report->verdict.exit_code);
}

}  // namespace systole::crmd::apply_command
