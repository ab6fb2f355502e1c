#include "crmd/cli/what_if/what_if.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdio>
#include <limits>
#include <thread>

#include "crmd/cli/input.h"
#include "crmd/cli/what_if/matrix_text.h"
#include "crmd/prediction/what_if/analysis.h"
#include "crmd/prediction/what_if/report_json.h"
#include "lib/base/strings.h"
#include "lib/cib/properties.h"
#include "lib/client/cib_client.h"
#include "lib/corosync_conf/source.h"

namespace systole::crmd::what_if_command {
namespace {

using base::cat;
using base::Errc;
using what_if::FailureKind;
using Corosync = std::optional<corosync_conf::Settings>;

enum Option : int {
  kCorosyncConf = policy::kFirstOwnOption,
  kPairs,
  kFailures,
  kIgnore,
  kWide,
  kProgress
};

constexpr std::array kOwnOptions = {
    cli::Option{kCorosyncConf, "corosync-conf", 0, cli::Argument::kRequired, "FILE",
                "Take the quorum settings from this corosync.conf"},
    cli::Option{kPairs, "pairs", 0, cli::Argument::kNone, "",
                "Also try the failure of each pair of nodes"},
    cli::Option{kFailures, "failures", 0, cli::Argument::kRequired, "KINDS",
                "Try only these kinds, separated by commas: node, resource,\n"
                "fence-device, partition, quorum-device"},
    cli::Option{kIgnore, "ignore", 0, cli::Argument::kRequired, "RSC",
                "Leave out a resource that may be down (may be repeated)"},
    cli::Option{kWide, "wide", 'w', cli::Argument::kNone, "",
                "Print a column for each resource, however many there are"},
    cli::Option{kProgress, "progress", 0, cli::Argument::kNone, "",
                "Report the progress even if standard error is not a terminal"},
};

const std::array kOptionGroups = {
    cli::OptionGroup{"source", "Data source:", "Show options of the data source",
                     policy::kInputOptions},
    cli::OptionGroup{"", "", "", kOwnOptions},
};

constexpr std::string_view kHelp =
    "Predicts what the cluster would do after each single failure: a node, a resource on its\n"
    "node, a fence device together with a node that it guards, a network partition, and the\n"
    "quorum device. The command changes nothing.\n"
    "\n"
    "Examples:\n"
    "  Find the weak points of the running cluster:\n"
    "    systole what-if\n"
    "  Check a configuration in CI:\n"
    "    systole what-if -x cib.xml --corosync-conf corosync.conf\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/what-if-1.schema.json):\n"
    "    systole what-if --output-as=json\n"
    "\n"
    "Exit status: 0 no single failure causes an outage, 1 one does or a resource is down already.\n"
    "Errors have codes from 64 up: 64 incorrect usage, 65 invalid input, 77 permission denied,\n"
    "102 the cluster cannot be reached, 105 a file or resource does not exist.";

/// Tells on standard error how many failures have been tried, once the analysis turns out to be
/// slow. A terminal gets one line that is redrawn.
class ProgressLine {
 public:
  explicit ProgressLine(bool forced)
      : terminal_(isatty(STDERR_FILENO) == 1), forced_(forced), due_(Clock::now() + interval()) {}
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;
  ~ProgressLine() {
    if (terminal_ && shown_) std::fputs("\r\033[K", stderr);
  }

  void update(std::size_t done, std::size_t total) {
    const bool is_due = Clock::now() >= due_ || (forced_ && done == total);
    if (!is_due || !(terminal_ || forced_)) return;
    due_ = Clock::now() + interval();
    shown_ = true;
    const std::string line = cat("Tried ", done, " of ", total, " failures");
    std::fputs((terminal_ ? "\r" + line : line + "\n").c_str(), stderr);
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::chrono::milliseconds interval() const {
    return std::chrono::milliseconds(terminal_ ? 250 : 2000);
  }

  bool terminal_;
  bool forced_;
  bool shown_ = false;
  Clock::time_point due_;
};

base::Result<what_if::Options> read_options(const cli::CommandLine& line) {
  if (!line.arguments.empty()) {
    return {Errc::kUsage,
            cat("unexpected argument '", line.arguments.front(), "'; to read a file, use -x FILE")};
  }
  what_if::Options options;
  if (const auto list = line.value(kFailures)) {
    const std::set<FailureKind> known = std::exchange(options.kinds, {});
    for (const std::string_view word : base::split(*list, ", ")) {
      const auto kind = std::ranges::find_if(known, [&](FailureKind candidate) {
        return word == name_of(candidate) || word == cat(name_of(candidate), "s");
      });
      if (kind == known.end()) {
        return {Errc::kUsage, cat("'", word, "' is not a kind of failure; the kinds are node, ",
                                  "resource, fence-device, partition and quorum-device")};
      }
      options.kinds.insert(*kind);
    }
    if (options.kinds.empty()) return {Errc::kUsage, "--failures needs at least one kind"};
  }
  if (line.has(kPairs)) options.kinds.insert(FailureKind::kNodePair);
  for (const cli::GivenOption& option : line.options) {
    if (option.id == kIgnore && option.value) options.ignored.insert(*option.value);
  }
  // Half of the processors are left to the services that run on this node.
  constexpr unsigned kMostThreads = 8;
  options.threads = std::clamp(std::thread::hardware_concurrency() / 2, 1U, kMostThreads);
  return options;
}

bool reads_cluster(const cli::CommandLine& line) {
  if (line.has(policy::kInputFile) || line.has(policy::kInputPipe)) return false;
  return line.has(policy::kInputLive) ||
         client::cib_source_from_environment(kProgram.name).file.empty();
}

base::Result<Corosync> read_corosync(const cli::CommandLine& line,
                                     std::vector<std::string>& notes) {
  if (const auto path = line.value(kCorosyncConf)) {
    auto settings = corosync_conf::read_file(*path);
    if (!settings) return settings.error();
    return Corosync(*std::move(settings));
  }
  std::string why = "are not in the CIB";
  if (reads_cluster(line)) {
    auto settings = corosync_conf::read_running();
    if (settings) return Corosync(*std::move(settings));
    why = cat("cannot be read (", settings.error().message, ")");
  }
  notes.push_back(cat("The quorum settings ", why, " and are assumed; give --corosync-conf FILE."));
  return Corosync();
}

/// A configuration that was never loaded has no nodes. The cluster would take them from Corosync.
void adopt_nodes(model::Snapshot& snapshot, const corosync_conf::Settings& corosync) {
  if (!snapshot.states.empty()) return;
  for (const corosync_conf::Node& node : corosync.nodes) {
    const std::string id = cat(node.id);
    const bool listed = std::ranges::any_of(snapshot.nodes, [&](const model::NodeConfig& config) {
      return config.id == id || base::equal_ignoring_case(config.name, node.name);
    });
    if (listed) continue;
    model::NodeConfig& added = snapshot.nodes.emplace_back();
    added.name = snapshot.pool->keep(node.name);
    added.id = node.id != 0 ? snapshot.pool->keep(id) : added.name;
  }
}

/// Access control leaves out what the user may not read, and a prediction from the rest would be
/// wrong. A running cluster always has these parts.
base::Result<void> check_visible(const policy::CibInput& input) {
  const xml::Element configuration = input.document.root().first_child("configuration");
  bool complete = configuration && !input.snapshot->states.empty();
  for (const char* section : {"crm_config", "nodes", "resources", "constraints"}) {
    complete = complete && configuration.first_child(section);
  }
  if (complete) return {};
  return {Errc::kPermission,
          "permission denied: the prediction needs read access to the whole configuration and to "
          "the status"};
}

base::Result<what_if::Report> make_report(const cli::CommandLine& line) {
  auto options = read_options(line);
  if (!options) return options.error();
  auto input = policy::read_cib(line, kProgram.name);
  if (!input) return input.error();
  if (reads_cluster(line)) {
    if (const auto visible = check_visible(*input); !visible) return visible.error();
  }
  std::vector<std::string> notes;
  const auto corosync = read_corosync(line, notes);
  if (!corosync) return corosync.error();
  const xml::Element cib = input->document.root();
  model::Snapshot& snapshot = *input->snapshot;
  if (*corosync) adopt_nodes(snapshot, **corosync);
  const what_if::NodeNames nodes = what_if::cluster_nodes(snapshot);
  if (nodes.empty()) {
    return {Errc::kInvalidArgument, "the CIB has no nodes; add them, or give --corosync-conf FILE"};
  }
  const bool has_acls = cib::property_is_true(cib, "enable-acl");
  if (has_acls && reads_cluster(line) && geteuid() != 0) {
    notes.emplace_back("Access control is enabled; the prediction uses only what you may read.");
  }
  ProgressLine progress(line.has(kProgress));
  options->progress = [&](std::size_t done, std::size_t total) {
    progress.update(done, total);
    return true;
  };
  auto report = what_if::analyze(snapshot, what_if::FencePaths(cib, nodes), *corosync, *options);
  if (report) report->notes.insert(report->notes.begin(), notes.begin(), notes.end());
  return report;
}

std::size_t output_width(const cli::CommandLine& line, cli::Output& output) {
  constexpr std::size_t kWithoutTerminal = 160;
  if (line.has(kWide)) return std::numeric_limits<std::size_t>::max();
  winsize size{};
  const bool known = ioctl(fileno(output.stream()), TIOCGWINSZ, &size) == 0 && size.ws_col > 0;
  return known ? size.ws_col : kWithoutTerminal;
}

/// The usual codes of some errors are below 64, where a caller would take them for a verdict.
cli::ExitCode report_error(cli::Output& output, const base::Error& error) {
  const cli::ExitCode code = cli::fail(output, kProgram, error);
  if (code >= cli::ExitCode::kUsage && error.code != Errc::kSchema) return code;
  return error.code == Errc::kPermission ? cli::ExitCode::kNoPermission
                                         : cli::ExitCode::kInvalidData;
}

}  // namespace

const cli::Program kProgram{
    .name = "systole what-if",
    .summary = "systole what-if - show which single failure would cause an outage",
    .groups = kOptionGroups,
    .epilogue = kHelp,
    .formats = "text (default), json",
    .output_code = cli::ExitCode::kUsage,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto report = make_report(line);
  if (!report) return report_error(output, report.error());
  if (format == cli::OutputFormat::kJson) output.raw(what_if::report_json(*report));
  if (format == cli::OutputFormat::kText)
    output.raw(matrix_text(*report, output_width(line, output)));
  if (std::fflush(output.stream()) != 0 || std::ferror(output.stream()) != 0) {
    return cli::ExitCode::kIoError;
  }
  const bool safe = report->single_points_of_failure() == 0 && report->already_down.empty();
  return safe ? cli::ExitCode::kOk : static_cast<cli::ExitCode>(1);
}

}  // namespace systole::crmd::what_if_command
