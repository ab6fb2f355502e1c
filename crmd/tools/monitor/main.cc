#include <sys/stat.h>
#include <unistd.h>

#include <ctime>
#include <filesystem>

#include "crmd/tools/failure_text.h"
#include "crmd/tools/monitor/follow.h"
#include "crmd/tools/monitor/interactive.h"
#include "crmd/tools/monitor/live.h"
#include "crmd/tools/monitor/options.h"
#include "crmd/tools/monitor/page.h"
#include "crmd/tools/monitor/snapshot.h"
#include "crmd/tools/schema_notice.h"
#include "lib/base/strings.h"
#include "lib/cli/printable_line.h"
#include "lib/cli/tool.h"
#include "lib/cli/version.h"
#include "lib/client/cib_client.h"

namespace systole::crmd::monitor {
namespace {

constexpr int kSimpleCritical = 2;

cli::ExitCode fail_without_cluster(const Settings& settings, cli::Output& output,
                                   const base::Error& error) {
  if (settings.simple) {
    output.error(
        base::cat(kProgram.name, ": CLUSTER CRIT: Connection to cluster failed: ", error.message));
    return static_cast<cli::ExitCode>(kSimpleCritical);
  }
  return cli::fail(output, kProgram, error);
}

/// A node whose supervisor answers, unlike its CIB.
cli::ExitCode fail_without_cib(const View& node, cli::Output& output,
                               const client::CibSource& source, const base::Error& error) {
  if (output.is_text()) print_supervisor(node, output);
  const base::Error told = cib_connection_error(source, error);
  output.error(told.message);
  return cli::exit_code_for(told.code);
}

/// A CIB that cannot be opened; of a cluster, that is told as of a cluster that cannot be reached,
/// unless this node is up and lacks no more than its CIB.
cli::ExitCode fail_to_open(const Settings& settings, cli::Output& output,
                           const client::CibSource& source, const base::Error& error) {
  if (!source.file.empty()) return fail_without_cluster(settings, output, error);
  View node;
  if (!settings.simple && (source.remote || add_supervisor(node))) {
    return fail_without_cib(node, output, source, error);
  }
  const std::string why = source.remote ? error.message : failure_text(error);
  output.error(base::cat("error: Could not connect to launcher: ", why));
  return fail_without_cluster(
      settings, output,
      {error.code, settings.simple ? why : base::cat("Connection to cluster failed: ", why)});
}

/// `here`: it is the CIB of the cluster whose daemons this machine runs.
cli::ExitCode show(const Settings& settings, const xml::Document& cib, bool here,
                   cli::Output& output) {
  print_schema_notice(cib);
  base::Result<Snapshot> snapshot = take_snapshot(cib, settings, std::time(nullptr));
  if (!snapshot) return cli::fail(output, kProgram, snapshot.error());
  if (here) add_live_sources(snapshot->view);
  if (here && output.is_structured()) add_local_node(snapshot->view);
  if (settings.simple) {
    print_supervisor(snapshot->view, output);
    const SimpleStatus simple = simple_status(snapshot->view);
    cli::print_line(output, simple.text);
    return static_cast<cli::ExitCode>(simple.code);
  }
  write_page(snapshot->view, output);
  return cli::ExitCode::kOk;
}

/// Asked for, or called under a name that a web server calls it by.
bool is_for_web(const cli::CommandLine& command_line) {
  return command_line.has(cli::kOptionWebCgi) ||
         command_line.request.substr(0, command_line.request.find(' ')).ends_with("crm_mon.cgi");
}

bool has_output_file(const cli::Output& output) {
  return !output.options().destination.empty() && output.options().destination != "-";
}

/// Whether there is something for a process without a terminal to do.
cli::ExitCode check_background(const cli::CommandLine& command_line, const Settings& settings,
                               cli::Output& output) {
  if (!settings.external_agent.empty()) return cli::ExitCode::kOk;
  if (!has_output_file(output)) {
    return cli::fail(output, kProgram,
                     {base::Errc::kUsage,
                      "--daemonize requires at least one of --output-to and --external-agent"});
  }
  if (command_line.chose_format) return cli::ExitCode::kOk;
  return cli::fail_with_help(
      output, kProgram, {base::Errc::kUsage, "--daemonize requires --output-as=[html|text|xml]"});
}

/// The page is kept up to date until somebody ends it.
cli::ExitCode follow(const Settings& settings, cli::Output& output) {
  cli::Output::Options page = output.options();
  if (has_output_file(output)) page.destination = std::filesystem::absolute(page.destination);
  // A web server reads the page, and an agent's umask would hide it.
  if (output.format() == cli::OutputFormat::kHtml) umask(S_IWGRP | S_IWOTH);
  if (settings.daemonize) {
    const base::Result<void> gone = go_to_background(std::filesystem::absolute(settings.pid_file));
    if (!gone) {
      // Who called it looks at the terminal, not at a page that nobody keeps.
      output.use_format(cli::OutputFormat::kText);
      return cli::fail(output, kProgram, gone.error());
    }
  }
  const base::Result<void> followed = follow_cluster(settings, page);
  if (!followed) return cli::fail(output, kProgram, followed.error());
  // Everything is written; the output's own page would replace it.
  output.use_format(cli::OutputFormat::kNone);
  return cli::ExitCode::kOk;
}

enum class Mode { kOnce, kTerminal, kFollow };

/// A file stays as it is; a cluster is watched unless one look is asked for, as it is by who wants
/// one tree.
Mode mode_of(const Settings& settings, bool live, const cli::Output& output) {
  if (!live || settings.one_shot) return Mode::kOnce;
  if (output.is_structured() && !settings.daemonize) return Mode::kOnce;
  const bool draws = output.is_text() && !settings.plain && !settings.daemonize &&
                     !has_output_file(output) && isatty(STDOUT_FILENO) == 1;
  return draws ? Mode::kTerminal : Mode::kFollow;
}

cli::ExitCode show_once(const Settings& settings, const client::CibSource& source,
                        cli::Output& output) {
  base::Result<std::unique_ptr<client::CibClient>> cib = client::open_cib(source);
  if (!cib) return fail_to_open(settings, output, source, cib.error());
  base::Result<xml::Document> document = (*cib)->query();
  if (!document) return fail_without_cluster(settings, output, document.error());
  return show(settings, *document, (*cib)->is_here(), output);
}

cli::ExitCode run(const cli::CommandLine& command_line, cli::Output& output) {
  const bool for_web = is_for_web(command_line);
  if (for_web) {
    output.use_format(cli::OutputFormat::kHtml);
    output.html().cgi_header = true;
  }
  base::Result<Settings> settings = read_settings(command_line, output.format());
  if (!settings) {
    const bool helps = !command_line.has(static_cast<int>(OptionId::kSimple));
    return (helps ? cli::fail_with_help : cli::fail)(output, kProgram, settings.error());
  }
  if (settings->daemonize) {
    const cli::ExitCode checked = check_background(command_line, *settings, output);
    if (checked != cli::ExitCode::kOk) return checked;
  }
  if (has_output_file(output)) {
    output.html().refresh_seconds =
        static_cast<int>(std::chrono::ceil<std::chrono::seconds>(settings->interval).count());
  }
  client::CibSource source = client::cib_source_from_environment(kProgram.name);
  if (!settings->file.empty()) source.file = settings->file;
  if (for_web && !source.file.empty()) {
    return cli::fail(output, kProgram, {base::Errc::kUsage, "CGI mode used with CIB file"});
  }
  switch (mode_of(*settings, source.file.empty(), output)) {
    case Mode::kOnce:
      return show_once(*settings, source, output);
    case Mode::kFollow:
      return follow(*settings, output);
    case Mode::kTerminal:
      break;
  }
  const base::Result<void> watched = watch_cluster(*settings);
  return watched ? cli::ExitCode::kOk : cli::fail(output, kProgram, watched.error());
}

}  // namespace
}  // namespace systole::crmd::monitor

int main(int argc, char** argv) {
  return systole::cli::run_tool(systole::crmd::monitor::kProgram, systole::crmd::monitor::run, argc,
                                argv);
}
