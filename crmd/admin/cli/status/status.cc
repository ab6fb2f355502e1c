#include <thread>
#include "crmd/facts/failed_fencings.h"
#include "crmd/facts/source.h"
#include "lib/base/printable.h"
#include "lib/cli/command.h"
#include "policy/render/view_json.h"
#include "policy/render/view_text.h"

namespace systole::crmd::status_command {
namespace {

constexpr cli::CommandOption kWatch{"watch", 'w', "",
                                    "Show the status again whenever it changes,\nuntil Ctrl-C"};

constexpr std::string_view kHelp =
    "Prints the services, the problems and the next actions, then all resources and nodes.\n"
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
    "Exit status: 0 healthy, 1 degraded, 2 a service that should run is down. Errors have codes\n"
    "from 64 up: 64 incorrect usage, 65 the input is not a CIB, 77 permission denied, 102 the\n"
    "cluster cannot be reached, 105 the file cannot be read or the time was not recorded.";

base::Result<policy::view::View> read_status(const facts::Source& source) {
  const auto cib = source.read_cib();
  if (!cib) return cib.error();
  return facts::status_view(
      policy::plan(*cib->snapshot), cib->document.root(), cib->is_partial,
      [&] { return facts::read_failed_fencings(source); }, source.corosync_file());
}

/// It outlasts a restart of the cluster, because that is when people watch.
base::Result<int> watch(cli::Call& call, const facts::Source& source) {
  if (!call.wants_text() || source.past || source.cib.file == "-") {
    return {base::Errc::kUsage, "--watch shows the present state as text"};
  }
  const bool is_screen = call.terminal().columns > 0;
  for (std::string shown;; std::this_thread::sleep_for(std::chrono::seconds(1))) {
    const auto view = read_status(source);
    if (!view && view.error().code == base::Errc::kPermission) return view.error();
    std::string text =
        view ? policy::render::view_text(*view, call.terminal())
             : base::printable(view.error().message.substr(0, view.error().message.find('\n'))) +
                   "\n";
    if (text == shown) continue;
    if (!call.print(is_screen ? "\033[H\033[2J" + text : text + "\n")) return 0;
    shown = std::move(text);
  }
}

base::Result<int> run(cli::Call& call) {
  const auto source = facts::choose_source(call);
  if (!source) return source.error();
  if (call.has(kWatch)) return watch(call, *source);
  const auto status = read_status(*source);
  if (!status) return status.error();
  const policy::view::View& view = *status;
  call.print(call.wants_json()
                 ? policy::render::view_json(view)
                 : source->heading() + policy::render::view_text(view, call.terminal()));
  if (view.health == policy::view::Health::kHealthy) return 0;
  return view.health == policy::view::Health::kDegraded ? 1 : 2;
}

}  // namespace

cli::Command command() {
  return {.name = "status",
          .summary = "show what is wrong, what happens next, and what runs where",
          .options = {kWatch, facts::kLive, facts::kFile, facts::kPipe, facts::kDate, facts::kAt},
          .help = kHelp,
          .run = run};
}

}  // namespace systole::crmd::status_command
