#include "crmd/cli/fence_test/fence_test.h"

#include <algorithm>
#include <array>

#include "crmd/cli/check/fence_paths.h"
#include "crmd/cli/fence_test/result_text.h"
#include "crmd/cli/input.h"
#include "lib/base/strings.h"
#include "lib/client/cib_client.h"
#include "lib/client/fence_test_message.h"
#include "lib/client/fencer_connection.h"

namespace systole::crmd::fence_test_command {
namespace {

using base::cat;
using base::Errc;
using cli::Argument;
using Verdict = model::FenceTestTarget::Verdict;

constexpr int kTimeoutOption = policy::kFirstOwnOption;

const std::array kTestOptions = {
    cli::Option{policy::kInputLive, "live-check", 'L', Argument::kNone, "",
                "Test the running cluster (the default)"},
    cli::Option{policy::kInputFile, "xml-file", 'x', Argument::kRequired, "FILE",
                "Only list the paths in this CIB (\"-\": standard input)"},
    cli::Option{kTimeoutOption, "timeout", 't', Argument::kRequired, "DURATION",
                "How long a device may take to answer (default: 20s);\n"
                "its pcmk_status_timeout takes precedence"},
};

const std::array kTestGroups = {cli::OptionGroup{"", "", "", kTestOptions}};

constexpr std::string_view kTestHelp =
    "Each node asks each of its fence devices for the power status of NODE, or of every other\n"
    "node. Nobody is fenced. The result is recorded in the history.\n"
    "\n"
    "Examples:\n"
    "  Could every node be fenced now?\n"
    "    systole fence-test\n"
    "  Test one node, and print JSON (its schema is\n"
    "  /usr/share/systole/schemas/fence-test-1.schema.json):\n"
    "    systole fence-test node2 --output-as=json\n"
    "\n"
    "Exit status: 0 every path works, 1 a path fails or a verdict is unknown, 2 a node has no\n"
    "working path or is unsafe. Failures of the command have codes from 64 up: 64 incorrect\n"
    "usage, 69 the fencer cannot run the test, 77 permission denied, 102 the cluster cannot be\n"
    "reached, 105 there is no such node or file.";

base::Result<std::chrono::seconds> read_timeout(const cli::CommandLine& line) {
  const std::string text = line.value(kTimeoutOption).value_or("20s");
  const auto time = base::parse_duration(text);
  if (!time || *time < std::chrono::seconds(1) || *time > std::chrono::hours(1)) {
    return {Errc::kUsage, cat("--timeout takes a duration from 1s to 1h, not '", text, "'")};
  }
  return std::chrono::ceil<std::chrono::seconds>(*time);
}

base::Result<std::vector<std::string>> choose_targets(const cli::CommandLine& line,
                                                      const policy::Status& status) {
  std::vector<std::string> targets;
  for (const policy::NodeId id : status.node_order) {
    const policy::Node& node = status.node(id);
    const bool named =
        !line.arguments.empty() && base::equal_ignoring_case(line.arguments.front(), node.name);
    if (named && node.is_guest()) {
      return {Errc::kUsage, cat(node.name, " is a guest node. The cluster fences it by stopping ",
                                "its resource; test the node that hosts it")};
    }
    if (named || (line.arguments.empty() && !node.is_guest())) targets.emplace_back(node.name);
  }
  if (!targets.empty()) return targets;
  if (line.arguments.empty()) return {Errc::kNotFound, "the CIB has no nodes that you may see"};
  return {Errc::kNotFound, cat("there is no node '", line.arguments.front(), "'")};
}

model::FenceTest list_paths(const policy::CibInput& input,
                            const std::vector<std::string>& targets) {
  const auto facts = check_command::read_facts(*input.snapshot, input.document.root());
  model::FenceTest test;
  for (const std::string& name : targets) {
    const bool has_route = !check_command::fence_routes(facts, name).empty();
    model::FenceTestTarget target{name, has_route ? Verdict::kUnknown : Verdict::kNoPath};
    for (const auto& [executor, device] : check_command::fence_offers(facts, name)) {
      target.paths.push_back({.target = name, .executor = executor, .device = device->id});
    }
    test.targets.push_back(std::move(target));
  }
  return test;
}

base::Result<model::FenceTest> ask_fencer(const std::vector<std::string>& targets,
                                          std::chrono::seconds timeout) {
  const auto fencer = client::FencerConnection::open("systole");
  if (!fencer) {
    return {fencer.error().code, cat("could not reach the fencer: ", fencer.error().message)};
  }
  const xml::Document input = xml::Document::create(client::fencer_wire::kFenceTest);
  client::write_fence_test_targets(input.root(), targets);
  const auto reply =
      (*fencer)->call({.op = client::fencer_wire::kFenceTest, .timeout = timeout}, &input);
  if (!reply)
    return {Errc::kNotConnected, cat("the fencer did not answer: ", reply.error().message)};
  const client::FencerResult result = client::read_fencer_result(reply->root());
  if (result.ok()) return client::read_fence_test(reply->root());
  const auto code = static_cast<cli::ExitCode>(result.code);
  if (code == cli::ExitCode::kInsufficientPrivileges) return {Errc::kPermission, result.reason};
  if (code != cli::ExitCode::kProtocol) return {Errc::kBusy, result.reason};
  return {Errc::kUnsupported,
          "the fencer of this node is of a release without fence tests; restart the cluster "
          "services here, or run the command on an upgraded node"};
}

base::Result<model::FenceTest> run_test(const cli::CommandLine& line, cli::Output& output) {
  if (line.arguments.size() > 1) {
    return {Errc::kUsage, cat("unexpected argument '", line.arguments[1], "'; name one node")};
  }
  const auto timeout = read_timeout(line);
  if (!timeout) return timeout.error();
  const client::CibSource source = client::cib_source_from_environment(kProgram.name);
  const bool from_file =
      line.has(policy::kInputFile) || (!source.file.empty() && !line.has(policy::kInputLive));
  if (!from_file && source.remote) {
    return {Errc::kUsage, "CIB_port is set, but a fence test must run on a node of the cluster"};
  }
  const auto input = policy::read_cib(line, kProgram.name);
  if (!input) return input.error();
  const policy::Status status = policy::read_status(*input->snapshot);
  const auto targets = choose_targets(line, status);
  if (!targets) return targets.error();
  if (!status.options.fencing_enabled) {
    output.error("Warning: fencing is disabled, so the cluster does not use these devices.");
  }
  if (from_file) return list_paths(*input, *targets);
  return ask_fencer(*targets, *timeout);
}

/// The usual codes of some errors are below 64, where a caller would take them for a verdict.
cli::ExitCode report_test_error(cli::Output& output, const base::Error& error) {
  const cli::ExitCode code = cli::fail(output, kProgram, error);
  if (error.code == Errc::kPermission) return cli::ExitCode::kNoPermission;
  if (error.code == Errc::kBusy || error.code == Errc::kUnsupported) {
    return cli::ExitCode::kUnavailable;
  }
  const bool invalid = error.code == Errc::kSchema || error.code == Errc::kInvalidArgument;
  return invalid || code < cli::ExitCode::kUsage ? cli::ExitCode::kInvalidData : code;
}

}  // namespace

const cli::Program kProgram{
    .name = "systole fence-test",
    .summary = "systole fence-test - test whether fencing would work now, without fencing",
    .groups = kTestGroups,
    .usage_tail = "[NODE]",
    .epilogue = kTestHelp,
    .formats = "text (default), json",
    .output_code = cli::ExitCode::kUsage,
};

cli::ExitCode run(const cli::CommandLine& line, cli::Output& output) {
  const cli::OutputFormat format = output.format();
  // The JSON has its own schema, without the envelope of Pacemaker's tools. Errors are always text.
  output.use_format(cli::OutputFormat::kText);
  const auto test = run_test(line, output);
  if (!test) return report_test_error(output, test.error());
  if (format == cli::OutputFormat::kJson) output.raw(result_json(*test));
  if (format == cli::OutputFormat::kText) output.raw(result_text(*test));
  if (std::fflush(output.stream()) != 0 || std::ferror(output.stream()) != 0) {
    return cli::ExitCode::kIoError;
  }
  Verdict worst = Verdict::kWorking;
  for (const model::FenceTestTarget& target : test->targets)
    worst = std::max(worst, target.verdict);
  if (worst >= Verdict::kNoPath) return static_cast<cli::ExitCode>(2);
  return worst == Verdict::kWorking ? cli::ExitCode::kOk : cli::ExitCode::kError;
}

}  // namespace systole::crmd::fence_test_command
