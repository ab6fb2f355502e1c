#include <string>

#include "agents/tester/new_agent.h"
#include "agents/tester/report_output.h"
#include "agents/tester/tester.h"
#include "crmd/admin/cli/agent/options.h"
#include "lib/base/strings.h"

namespace systole::crmd::agent_command {
namespace {

using base::Errc;

constexpr std::string_view kHelp =
    "Exit status: 0 passed, 1 failed, 64 incorrect usage, 74 a file cannot be written, 75 the\n"
    "test was interrupted, 105 the agent does not exist, 107 the service is already running,\n"
    "108 the new agent's file already exists.";

constexpr std::string_view kAgentNewHelp =
    "Writes the agent to the file NAME. Change the parts that are marked EDIT, and then run\n"
    "'systole agent test'.\n"
    "\n"
    "Example:\n"
    "  Write an agent:\n"
    "    systole agent new myapp";

constexpr std::string_view kAgentTestHelp =
    "Runs the agent as the cluster's executor does. AGENT is a path or a name. The test\n"
    "starts, stops and kills the real service on this machine, so give it test data. It\n"
    "refuses to touch a service that is already running, and it stops the service at the end.\n"
    "-V shows the agent's output for every step.\n"
    "\n"
    "Examples:\n"
    "  Test your own agent:\n"
    "    systole agent test ./myapp\n"
    "  Test an installed agent and write a report for a CI system:\n"
    "    systole agent test ocf:heartbeat:Dummy --output-as=junit --output-to=report.xml";

constexpr std::string_view kAgentRulesHelp =
    "Shows the name and the requirement of each rule, and whether a test may skip it.\n"
    "\n"
    "Example:\n"
    "  List the rules:\n"
    "    systole agent rules";

std::vector<cli::CommandAction> agent_actions() {
  return {
      {"new", "write a working shell agent", "NAME", {kPromotable}, kAgentNewHelp},
      {"test",
       "test an OCF agent without a cluster",
       "AGENT [NAME=VALUE]...",
       {kResource, kAs, kMeta, kEnv, kTimeout, kSettle, kSkip, kHang, kStrict, kForce},
       kAgentTestHelp},
      {"rules", "list what 'test' checks", "", {}, kAgentRulesHelp},
  };
}

base::Result<int> run_new(cli::Call& call) {
  if (call.arguments().size() != 2) return {Errc::kUsage, "'new' needs exactly one name"};
  for (const cli::CommandOption& option : kOptions) {
    if (option.name == kPromotable.name || !call.has(option)) continue;
    return {Errc::kUsage, base::cat("--", option.name, " is not an option of 'new'")};
  }
  const std::string& name = call.arguments()[1];
  const std::string path = name.find('/') == std::string::npos ? "./" + name : name;
  const base::Result<void> written =
      tester::write_new_agent(path, call.has(kPromotable) ? tester::AgentTemplate::kPromotable
                                                          : tester::AgentTemplate::kPlain);
  if (!written) return written.error();
  call.print(
      call.wants_json()
          ? tester::new_agent_json(path)
          : base::cat("Created ", path,
                      ". Change the parts that are marked EDIT, then run:\n  systole agent test ",
                      path, "\n"));
  return 0;
}

base::Result<int> run_rules(cli::Call& call) {
  if (call.arguments().size() != 1) return {Errc::kUsage, "'rules' takes no arguments"};
  std::string text;
  for (const tester::RuleInfo& rule : tester::rules()) {
    text += base::cat(rule.name, rule.skippable ? "" : " (cannot be skipped)", "\n    ",
                      rule.requirement, "\n");
  }
  call.print(call.wants_json() ? tester::rules_json() : text);
  return 0;
}

cli::ExitCode exit_code_of(const tester::Report& report) {
  if (report.ending == tester::Ending::kRefused) return cli::ExitCode::kUnsafe;
  if (report.ending == tester::Ending::kInterrupted) return cli::ExitCode::kTemporary;
  return report.passed() ? cli::ExitCode::kOk : cli::ExitCode::kError;
}

base::Result<int> run_test(cli::Call& call) {
  const base::Result<tester::Settings> settings = read_test_settings(call);
  if (!settings) return settings.error();
  const std::string& format = call.format();
  tester::Listener listener;
  listener.notice = [&](const std::string& message) { call.output().error("warning: " + message); };
  if (format == "text") {
    listener.check = [&](const tester::Check& check) {
      call.print(tester::check_text(
          check, call.verbosity() > 0 ? tester::Detail::kEverything : tester::Detail::kProblems));
    };
  }
  const base::Result<tester::Report> report = tester::test_agent(*settings, listener);
  if (!report) return report.error();
  if (format == "text") call.print(tester::summary_text(*report));
  if (format == "json") call.print(tester::report_json(*report));
  if (format == "junit") call.print(tester::report_junit(*report));
  return static_cast<int>(exit_code_of(*report));
}

base::Result<int> run(cli::Call& call) {
  const std::string verb = call.arguments().empty() ? "" : call.arguments().front();
  if (verb != "new" && verb != "test" && verb != "rules") {
    return {Errc::kUsage, "expected 'new', 'test' or 'rules'; see systole agent --help"};
  }
  const std::string& format = call.format();
  if (format != "text" && format != "json" && (format != "junit" || verb != "test")) {
    return {Errc::kUsage, base::cat("'", verb, "' has no output format '", format, "'")};
  }
  if (verb == "new") return run_new(call);
  return verb == "test" ? run_test(call) : run_rules(call);
}

}  // namespace

cli::Command command() {
  return {.name = "agent",
          .summary = "write and test a resource agent",
          .usage = "new NAME | test AGENT [NAME=VALUE…] | rules",
          .max_arguments = cli::kAnyNumber,
          .options = {kOptions.begin(), kOptions.end()},
          .help = kHelp,
          .formats = "text (default), json, junit",
          .run = run,
          .actions = agent_actions()};
}

}  // namespace systole::crmd::agent_command
