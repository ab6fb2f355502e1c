#include "crmd/cli/status/status.h"

#include <array>

#include "crmd/cli/timed_input.h"
#include "lib/base/strings.h"
#include "lib/cib/storage_notices.h"
#include "lib/cib_model/waits_reader.h"
#include "policy/render/view_json.h"
#include "policy/render/view_text.h"
#include "policy/view/build_view.h"

namespace systole::crmd::status {
namespace {

namespace view = policy::view;

const std::vector<cli::Option> kOptions = policy::timed_input_options();

const std::array kOptionGroups = {
    cli::OptionGroup{"", "", "", kOptions},
};

constexpr std::string_view kHelp =
    "Prints the problems of the cluster and what it will do next, then its resources and nodes.\n"
    "A time is shown only if the CIB records it. The command changes nothing.\n"
    "\n"
    "Examples:\n"
    "  Show the running cluster:\n"
    "    systole status\n"
    "  Show the cluster as it was last night:\n"
    "    systole status --at 03:12:05\n"
    "  Show a saved state:\n"
    "    systole status -x /var/lib/pacemaker/pengine/pe-input-42.bz2\n"
    "  Print JSON (its schema is /usr/share/systole/schemas/status-1.schema.json):\n"
    "    systole status --output-as=json\n"
    "\n"
    "Exit status: 0 healthy, 1 degraded, 2 a resource that should run is down. Errors have codes\n"
    "from 64 up: 64 incorrect usage, 65 the input is not a CIB, 77 permission denied, 102 the\n"
    "cluster cannot be reached, 105 the file cannot be read or the time was not recorded.";

std::vector<view::NodeStorage> read_storage(xml::Element cib) {
  std::vector<view::NodeStorage> storage;
  const xml::Element section = cib.first_child("status");
  if (!section) return storage;
  for (const xml::Element state : section.children("node_state")) {
    cib::StorageNotices notices = cib::read_storage_notices(state);
    storage.push_back({std::string(state.id()), std::move(notices.conflict_files),
                       std::move(notices.disk_error)});
  }
  return storage;
}

/// The usual codes of some errors are below 64, where a caller would take them for a health.
/// Malformed XML (kSchema) gets the same code as any other input that is not a CIB.
cli::ExitCode report_error(cli::Output& output, const base::Error& error) {
  const cli::ExitCode code = cli::fail(output, kProgram, error);
  if (code == cli::ExitCode::kDisconnected) {
    output.error("Check that the cluster runs on this node: systemctl status corosync pacemaker");
  }
  if (code >= cli::ExitCode::kUsage && error.code != base::Errc::kSchema) return code;
  return error.code == base::Errc::kPermission ? cli::ExitCode::kNoPermission
                                               : cli::ExitCode::kInvalidData;
}

cli::ExitCode health_code(view::Health health) {
  if (health == view::Health::kHealthy) return cli::ExitCode::kOk;
  return static_cast<cli::ExitCode>(health == view::Health::kDegraded ? 1 : 2);
}

}  // namespace

const cli::Program kProgram{
    .name = "systole status",
    .summary = "systole status - show what is wrong, what happens next, and what runs where",
    .groups = kOptionGroups,
    .epilogue = kHelp,
    .formats = "text (default), json",
    .output_code = cli::ExitCode::kUsage,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  if (!line.arguments.empty()) {
    return report_error(
        output, {base::Errc::kUsage, base::cat("unexpected argument '", line.arguments.front(),
                                               "'; to read a file, use -x FILE")});
  }
  const auto input = policy::read_timed_cib(line, kProgram.name);
  if (!input) return report_error(output, input.error());
  const view::View state =
      view::build_view(policy::plan(*input->snapshot), read_storage(input->document.root()),
                       cib_model::read_waits(input->document.root()));
  if (format == cli::OutputFormat::kJson) output.raw(policy::render::view_json(state));
  if (format == cli::OutputFormat::kText) {
    output.raw(policy::past_heading(line, *input) + policy::render::view_text(state));
  }
  // Output::finish() reports a failed write, but would keep the code of an unhealthy cluster.
  if (std::fflush(output.stream()) != 0 || std::ferror(output.stream()) != 0) {
    return cli::ExitCode::kIoError;
  }
  return health_code(state.health);
}

}  // namespace systole::crmd::status
