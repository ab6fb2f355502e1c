#include "crmd/tools/crm_verify/verify.h"

#include <algorithm>
#include <cstdio>

#include "crmd/tools/input/schema_check.h"
#include "crmd/tools/input/stream.h"
#include "lib/base/strings.h"
#include "lib/cib/upgrade/upgrade.h"
#include "lib/cib/version.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/cli/local_time.h"
#include "lib/cli/printable_line.h"
#include "lib/model/scalars.h"
#include "policy/plan.h"
#include "policy/render/summary_text.h"
#include "policy/verify/problem.h"

namespace systole::policy::verify {
namespace {

enum class OptionId : int { kLive = 1, kFile, kPipe, kText, kSave, kQuiet };

constexpr int id(OptionId option) {
  return static_cast<int>(option);
}

constexpr cli::Option kData[] = {
    {id(OptionId::kLive), "live-check", 'L', cli::Argument::kNone, "",
     "Check the configuration used by the running cluster"},
    {id(OptionId::kFile), "xml-file", 'x', cli::Argument::kRequired, "FILE",
     "Check the configuration in the named file"},
    {id(OptionId::kPipe), "xml-pipe", 'p', cli::Argument::kNone, "",
     "Check the configuration piped in via stdin"},
    {id(OptionId::kText), "xml-text", 'X', cli::Argument::kRequired, "XML",
     "Check the configuration in the supplied string"},
};

constexpr cli::Option kAdditional[] = {
    {id(OptionId::kSave), "save-xml", 'S', cli::Argument::kRequired, "FILE",
     "Save verified XML to named file (most useful with -L)"},
    {id(OptionId::kQuiet), "quiet", 'q', cli::Argument::kNone, "",
     "Print no messages; the exit code tells the result"},
};

constexpr cli::OptionGroup kGroups[] = {
    {"data", "Data sources:", "Show data options", kData},
    {"additional", "Additional options:", "Show additional options", kAdditional},
};

/// Where messages go: to standard error in every output format, and also into XML or JSON.
class Messages {
 public:
  Messages(const cli::CommandLine& line, cli::Output& output)
      : output_(output), verbosity_(line.verbosity), quiet_(line.has(id(OptionId::kQuiet))) {}

  int verbosity() const { return verbosity_; }

  void complain(std::string_view line) {
    print(line);
    record(line);
  }

  /// For standard error alone.
  void print(std::string_view line) const {
    if (quiet_) return;
    std::fwrite(line.data(), 1, line.size(), stderr);
    std::fputc('\n', stderr);
  }

  /// For structured output alone, which omits the origin in "(origin) \terror: text".
  void record(std::string_view line) {
    if (quiet_ || !output_.is_structured()) return;
    const std::size_t tab = line.starts_with('(') ? line.find('\t') : std::string_view::npos;
    output_.error(tab == std::string_view::npos ? line : line.substr(tab + 1));
  }

 private:
  cli::Output& output_;
  int verbosity_;
  bool quiet_;
};

/// The number of -V options from which warnings are shown.
constexpr int kWarningVerbosity = 2;

/// Pacemaker 3 judges two things differently. Its verdicts apply only to its own CIBs, because
/// scripts and crmsh depend on the exit codes that older CIBs get.
bool is_of_pacemaker_3(xml::Element cib) {
  return cib.attribute_or("validate-with", "").starts_with("pacemaker-4.") ||
         model::compare_versions(cib.attribute_or("crm_feature_set", "0"), "3.20.0") >= 0;
}

/// Where the configuration comes from; nothing when the command line does not say.
std::optional<input::Source> source_of(const cli::CommandLine& line) {
  if (line.has(id(OptionId::kLive))) return input::Live{};
  if (const auto file = line.value(id(OptionId::kFile))) return input::File{*file};
  if (const auto text = line.value(id(OptionId::kText))) return input::Text{*text};
  if (line.has(id(OptionId::kPipe))) return input::File{"-"};
  return std::nullopt;
}

cli::ExitCode fail_to_read(const input::Source& source, const base::Error& error,
                           Messages& messages) {
  if (std::holds_alternative<input::Live>(source)) {
    messages.complain(base::cat("crm_verify: CIB query failed: ", error.message));
    return cli::ExitCode::kNoInput;
  }
  std::string what = "string";
  if (const auto* file = std::get_if<input::File>(&source)) {
    what = file->path == "-" ? "from STDIN" : base::cat("file: ", file->path);
  }
  messages.complain(base::cat("crm_verify: Couldn't parse input ", what, ": ", error.message));
  return error.code == base::Errc::kSchema ? cli::ExitCode::kConfiguration : cli::ExitCode::kError;
}

/// How the check ends.
enum class Verdict { kSound, kWarnings, kErrors };

Verdict check_schema(const input::Configuration& configuration, Messages& messages) {
  const input::SchemaVerdict verdict = input::check_schema(configuration);
  for (const std::string& complaint : verdict.complaints) messages.complain(complaint);
  if (verdict.valid) return Verdict::kSound;
  if (messages.verbosity() > 0)
    messages.complain("(main) \terror: CIB did not pass schema validation");
  return Verdict::kErrors;
}

/// Says what is asked for of `problems`, and what they mean for the configuration.
Verdict report(const std::vector<Problem>& problems, Messages& messages) {
  const int verbosity = messages.verbosity();
  Verdict verdict = Verdict::kSound;
  for (const Problem& problem : problems) {
    const bool is_error = problem.severity == Problem::Severity::kError;
    if (problem.is_fault) {
      verdict = std::max(verdict, is_error ? Verdict::kErrors : Verdict::kWarnings);
    }
    if (const auto line = problem.line(verbosity)) messages.print(*line);
    // A program that reads XML needs the reasons for a failure, with or without -V.
    const int recorded = problem.is_fault ? std::max(verbosity, kWarningVerbosity) : verbosity;
    if (const auto line = problem.line(recorded)) messages.record(*line);
  }
  return verdict;
}

Verdict check_meaning(xml::Document& document, Messages& messages) {
  const bool has_state = static_cast<bool>(document.root().first_child("status"));
  const bool newer_verdicts = is_of_pacemaker_3(document.root());
  if (cib::needs_rewriting(document.root())) {
    const auto rewritten = cib::rewrite(document.root(), cib::kNewestSchema);
    if (!rewritten) {
      messages.complain(base::cat("(rewrite) \terror: ", rewritten.error().message));
      return Verdict::kErrors;
    }
  }
  const base::Timestamp now = cli::local_now();
  const base::Result<model::Snapshot> snapshot = cib_model::read_snapshot(
      document.root(), {.now = now.seconds, .utc_offset = now.utc_offset, .from_file = true});
  if (!snapshot) {
    messages.complain(base::cat("(read_snapshot) \terror: ", snapshot.error().message));
    return Verdict::kErrors;
  }
  const Plan planned = plan(*snapshot, 1, Reasons::kRemarks);
  Verdict verdict = report(find_problems(document.root(), *planned.status), messages);
  if (newer_verdicts) {
    verdict = std::max(verdict, report(find_invalid_dates(document.root()), messages));
  }
  // A configuration alone is no cluster: who would be fenced if it were one is no problem of it.
  if (has_state) {
    for (auto problems : {find_status_problems(*planned.status), find_plan_problems(planned),
                          find_fencing_problems(planned), find_order_problems(planned)}) {
      for (Problem& problem : problems) {
        if (newer_verdicts && problem.is_unclean_node) problem.is_fault = false;
      }
      verdict = std::max(verdict, report(problems, messages));
    }
  }
  if (messages.verbosity() > 2) {
    for (const std::string& line : render::summary_text(planned.summary)) {
      messages.print(base::cat("(plan) \tnotice: Actions: ", cli::printable_line(line)));
    }
  }
  return verdict;
}

Verdict check(input::Configuration& configuration, Messages& messages) {
  const Verdict schema = check_schema(configuration, messages);
  return schema == Verdict::kSound ? check_meaning(configuration.cib, messages) : schema;
}

}  // namespace

const cli::Program kProgram = {
    .name = "crm_verify",
    .summary =
        "Check a Pacemaker configuration for errors\n\nReads a complete configuration and "
        "checks that it is well-formed, that it\nfits its schema, and that it makes sense. "
        "What is reported as an error must be\nmended before the cluster can work as "
        "meant; warnings are for you to judge.",
    .groups = kGroups,
    .epilogue =
        "Examples:\n\nCheck the configuration of the running cluster:\n\n\tcrm_verify "
        "--live-check\n\nCheck a file, and say more:\n\n\tcrm_verify --xml-file file.xml "
        "--verbose\n",
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  Messages messages(line, output);
  const std::optional<input::Source> source = source_of(line);
  if (!source) {
    messages.complain(
        "crm_verify: No configuration source specified.  Use --help for usage information.");
    return cli::ExitCode::kError;
  }
  base::Result<input::Configuration> configuration = input::read(*source, kProgram.name);
  if (!configuration) return fail_to_read(*source, configuration.error(), messages);
  if (!configuration->cib.root().is("cib")) {
    messages.complain(
        "crm_verify: This tool can only check complete configurations (i.e. those starting with "
        "<cib>).");
    return cli::ExitCode::kProtocol;
  }
  if (const auto path = line.value(id(OptionId::kSave))) {
    const auto saved = input::write_text(*path, configuration->cib.indented());
    if (!saved) return cli::fail(output, kProgram, saved.error());
  }
  const Verdict verdict = check(*configuration, messages);
  if (verdict == Verdict::kSound) return cli::ExitCode::kOk;
  messages.complain(verdict == Verdict::kErrors
                        ? "crm_verify: Errors found during check: config not valid"
                        : "crm_verify: Warnings found during check: config may not be valid");
  if (line.verbosity == 0) messages.print("-V may provide more details");
  return cli::ExitCode::kConfiguration;
}

}  // namespace systole::policy::verify
