#include "lib/cli/command.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "lib/base/strings.h"
#include "lib/cli/error_codes.h"
#include "lib/cli/table.h"
#include "tests/unit/crmd/tool_run.h"

namespace systole::cli {
namespace {

using base::Errc;

constexpr CommandOption kWait{"wait", 'w', "DURATION", "How long"};
constexpr CommandOption kTag{"tag", 0, "TAG", "A tag"};
constexpr CommandOption kForeign{"foreign"};

base::Result<int> echo(Call& call) {
  const auto wait = call.duration(kWait, std::chrono::seconds(5), {}, std::chrono::hours(1));
  if (!wait) return wait.error();
  if (!call.arguments().empty()) return {Errc::kNotFound, "no " + call.arguments().front()};
  call.print(base::cat(wait->count(), " ", base::join(call.values(kTag), "+"),
                       call.has(kForeign) ? "?" : "", "\n"));
  return 2;
}

policy::ToolRun echoed(const std::vector<std::string>& words) {
  return policy::run_command({.name = "echo",
                              .summary = "print the options",
                              .max_arguments = 1,
                              .options = {kWait},
                              .source_options = {kTag},
                              .run = echo},
                             words);
}

TEST(CommandFrame, FindsOptionsByName) {
  EXPECT_EQ(echoed({}).out, "5000 \n");
  EXPECT_EQ(echoed({"--tag=a", "-w", "1", "--tag", "b", "--wait=1m30s"}).out, "90000 a+b\n");
  EXPECT_EQ(echoed({"--foreign"}).code, 64);
  EXPECT_EQ(echoed({"-w", "61m"}).code, 64);
  EXPECT_EQ(echoed({"one", "two"}).code, 64);
}

TEST(CommandFrame, KeepsTheVerdict_UnlessTheOutputIsLost) {
  const policy::ToolRun silent = echoed({"--output-as=none"});
  EXPECT_EQ(silent.out, "");
  EXPECT_EQ(silent.code, 2);
  EXPECT_EQ(echoed({"--output-to=/dev/full"}).code, 74);
}

TEST(CommandFrame, PrintsErrorsAsEscapedText) {
  const policy::ToolRun run = echoed({"--output-as=json", "a\033[2J"});
  EXPECT_EQ(run.out, "");
  EXPECT_EQ(run.err, "systole echo: no a\\x1b[2J\n");
  EXPECT_EQ(run.code, 105);
}

TEST(ErrorCodes, AreNeverAVerdict_InANewCommand) {
  for (int error = 0; error <= static_cast<int>(Errc::kUsage); ++error) {
    EXPECT_GE(error_code("echo", static_cast<Errc>(error)), 64) << error;
  }
}

/// The codes of release 0.2 for errors that are hard to cause from outside.
TEST(ErrorCodes, StayAsReleased) {
  const std::vector<std::pair<const char*, const char*>> released = {
      {"status", "77 65 65 76 104 124 75 65 65"},
      {"what-if", "77 65 65 76 104 124 75 65 65"},
      {"check", "77 65 65 65 65 124 75 65 65"},
      {"fence-test", "77 65 65 76 104 124 69 69 65"},
      {"history", "77 78 2 65 65 102 75 3 1"},
      {"explain", "4 78 2 76 104 124 75 3 1"},
      {"lvs", "4 78 2 76 104 124 75 3 1"},
      {"agent", "4 78 2 76 104 124 75 3 1"},
      {"dashboard", "4 78 2 76 104 124 75 3 1"},
      {"plan", "1 1 1 1 1 1 1 1 1"},
      {"apply", "1 1 1 1 1 1 1 1 1"}};
  for (const auto& [command, expected] : released) {
    std::vector<std::string> codes;
    for (const Errc error : {Errc::kPermission, Errc::kSchema, Errc::kInvalidArgument,
                             Errc::kVersion, Errc::kDigestMismatch, Errc::kTimeout, Errc::kBusy,
                             Errc::kUnsupported, Errc::kInternal}) {
      codes.push_back(std::to_string(error_code(command, error)));
    }
    EXPECT_EQ(base::join(codes, " "), expected) << command;
  }
}

TEST(Table, CountsCharactersAndNotBytesOrColours) {
  const std::vector<Row> rows = {
      {"NAME", "STATE", ""}, {"größe", {"down", Tone::kBad}, "x"}, {"a\tb"}};
  EXPECT_EQ(table_text(rows, {}, {.indent = 1}), " NAME   STATE\n größe  down   x\n a\\tb\n");
  EXPECT_EQ(table_text(rows, {.has_colour = true}),
            "\033[1mNAME\033[0m   \033[1mSTATE\033[0m\ngröße  \033[1;31mdown\033[0m   x\na\\tb\n");
  EXPECT_EQ(table_width(rows), 15U);
  EXPECT_EQ(table_text({}, {}), "");
}

}  // namespace
}  // namespace systole::cli
