#include "crmd/cli/agent/agent.h"

#include <array>
#include <cstdio>
#include <string>

#include "agents/tester/new_agent.h"
#include "agents/tester/report_output.h"
#include "agents/tester/tester.h"
#include "crmd/cli/agent/options.h"
#include "lib/base/strings.h"

namespace systole::crmd::agent_command {
namespace {

const std::array kOptionGroups = {cli::OptionGroup{"", "", "", kOptions}};

constexpr std::string_view kHelp =
    "'new' writes a working shell agent to the file NAME. 'rules' lists what 'test' checks.\n"
    "\n"
    "'test' runs an OCF agent as the cluster's executor does, but without a cluster. AGENT is a\n"
    "path or a name. The test starts, stops and kills the real service on this machine, so give\n"
    "it test data. It refuses to touch a service that is already running, and it stops the\n"
    "service at the end. -V shows the agent's output for every step.\n"
    "\n"
    "Examples:\n"
    "  Write an agent and test it:\n"
    "    systole agent new myapp\n"
    "    systole agent test ./myapp\n"
    "  Test an installed agent and write a report for a CI system:\n"
    "    systole agent test ocf:heartbeat:Dummy --output-as=junit --output-to=report.xml\n"
    "\n"
    "Exit status: 0 passed, 1 failed, 64 incorrect usage, 74 a file cannot be written, 75 the "
    "test\n"
    "was interrupted, 105 the agent does not exist, 107 the service is already running, 108 the\n"
    "new agent's file already exists.";

cli::ExitCode usage_error(cli::Output& output, const std::string& message) {
  return cli::fail(output, kProgram, {base::Errc::kUsage, message});
}

cli::ExitCode run_new(const cli::CommandLine& line, cli::Output& output) {
  if (line.arguments.size() != 2) return usage_error(output, "'new' needs exactly one name");
  for (const cli::Option& option : kOptions) {
    if (option.id == kPromotable || !line.has(option.id)) continue;
    return usage_error(output, base::cat("--", option.long_name, " is not an option of 'new'"));
  }
  const std::string& name = line.arguments[1];
  const std::string path = name.find('/') == std::string::npos ? "./" + name : name;
  const base::Result<void> written =
      tester::write_new_agent(path, line.has(kPromotable) ? tester::AgentTemplate::kPromotable
                                                          : tester::AgentTemplate::kPlain);
  if (!written) return cli::fail(output, kProgram, written.error());
  if (line.output_format == "json") {
    output.raw(tester::new_agent_json(path));
  } else {
    output.line(base::cat("Created ", path, ". Change the parts that are marked EDIT, then run:"));
    output.line("  systole agent test " + path);
  }
  return cli::ExitCode::kOk;
}

cli::ExitCode run_rules(const cli::CommandLine& line, cli::Output& output) {
  if (line.arguments.size() != 1) return usage_error(output, "'rules' takes no arguments");
  std::string text;
  for (const tester::RuleInfo& rule : tester::rules()) {
    text += base::cat(rule.name, rule.skippable ? "" : " (cannot be skipped)", "\n    ",
                      rule.requirement, "\n");
  }
  output.raw(line.output_format == "json" ? tester::rules_json() : text);
  return cli::ExitCode::kOk;
}

cli::ExitCode exit_code_of(const tester::Report& report) {
  if (report.ending == tester::Ending::kRefused) return cli::ExitCode::kUnsafe;
  if (report.ending == tester::Ending::kInterrupted) return cli::ExitCode::kTemporary;
  return report.passed() ? cli::ExitCode::kOk : cli::ExitCode::kError;
}

cli::ExitCode run_test(const cli::CommandLine& line, cli::Output& output) {
  const base::Result<tester::Settings> settings = read_test_settings(line);
  if (!settings) return cli::fail(output, kProgram, settings.error());
  const std::string& format = line.output_format;
  tester::Listener listener;
  listener.notice = [&](const std::string& message) { output.error("warning: " + message); };
  if (format == "text") {
    listener.check = [&](const tester::Check& check) {
      output.raw(tester::check_text(
          check, line.verbosity > 0 ? tester::Detail::kEverything : tester::Detail::kProblems));
      std::fflush(output.stream());
    };
  }
  const base::Result<tester::Report> report = tester::test_agent(*settings, listener);
  if (!report) return cli::fail(output, kProgram, report.error());
  if (format == "text") output.raw(tester::summary_text(*report));
  if (format == "json") output.raw(tester::report_json(*report));
  if (format == "junit") output.raw(tester::report_junit(*report));
  return exit_code_of(*report);
}

}  // namespace

const cli::Program kProgram{
    .name = "systole agent",
    .summary = "systole agent - write and test a resource agent",
    .groups = kOptionGroups,
    .usage_tail = "new NAME | test AGENT [NAME=VALUE…] | rules",
    .epilogue = kHelp,
    .formats = "text (default), json, junit",
    // The common code does not know JUnit, so run() checks the format.
    .takes_any_format = true,
    .output_code = cli::ExitCode::kIoError,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  // The reports do not have the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const std::string verb = line.arguments.empty() ? "" : line.arguments.front();
  if (verb != "new" && verb != "test" && verb != "rules") {
    return usage_error(output, "expected 'new', 'test' or 'rules'; see systole agent --help");
  }
  const std::string& format = line.output_format;
  if (format != "text" && format != "json" && (format != "junit" || verb != "test")) {
    return usage_error(output, base::cat("'", verb, "' has no output format '", format, "'"));
  }
  if (verb == "new") return run_new(line, output);
  return verb == "test" ? run_test(line, output) : run_rules(line, output);
}

}  // namespace systole::crmd::agent_command
