#include "lib/cli/command.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

#include "lib/base/install_paths.h"
#include "lib/base/printable.h"
#include "lib/base/strings.h"
#include "lib/cli/error_codes.h"
#include "lib/cli/help.h"
#include "lib/cli/table.h"
#include "lib/cli/tool.h"
#include "lib/text/time_text.h"

namespace systole::cli {
namespace {

using base::cat;
using base::Errc;

constexpr Program kSystole{
    .name = "systole",
    .summary = "systole - show, explain, check and change a high-availability cluster",
    .groups = {},
    .usage_tail = "COMMAND [ARGUMENT…]",
    .formats = {},
};

/// The parser's id of an option: its position, from 1. Zero if the command does not offer it.
int option_id(const Command& command, std::string_view name) {
  int id = 0;
  for (const auto* options : {&command.options, &command.source_options}) {
    for (const CommandOption& option : *options) {
      ++id;
      if (option.name == name) return id;
    }
  }
  return 0;
}

std::vector<Option> option_table(const Command& command, std::span<const CommandOption> options) {
  std::vector<Option> table;
  for (const CommandOption& option : options) {
    table.push_back({option_id(command, option.name), option.name, option.letter,
                     option.value_name.empty() ? Argument::kNone : Argument::kRequired,
                     option.value_name, option.help});
  }
  return table;
}

int run_call(const Command& command, Call& call) {
  if (call.arguments().size() > command.max_arguments) {
    const bool may_be_file = command.max_arguments == 0 && option_id(command, "xml-file") != 0;
    return call.report(
        {Errc::kUsage, cat("unexpected argument '", call.arguments()[command.max_arguments], "'; ",
                           may_be_file ? "to read a file, use -x FILE"
                                       : cat("see ", call.program(), " --help"))});
  }
  const base::Result<int> code = command.run(call);
  if (!code) return call.report(code.error());
  // Output::finish() reports a failed write, but would keep a code that looks like a verdict.
  return call.print({}) ? *code : lost_output_code(command.name, *code);
}

int run_helper(const Command& command, int argc, char** argv) {
  std::string path = helper_path(command.helper);
  std::vector<char*> words = {path.data()};
  words.insert(words.end(), argv + 1, argv + argc);
  words.push_back(nullptr);
  execv(path.c_str(), words.data());
  const std::string reason = std::strerror(errno);
  Output::to_stream(stdout).error(cat("systole ", command.name, ": cannot execute ", path, ": ",
                                      reason, "; check that the package systole is installed"));
  return error_code(command.name, Errc::kNoSuchFile);
}

std::string overview(std::span<const Command> commands) {
  std::string out = cat("Usage:\n  systole ", kSystole.usage_tail, "\n\n", kSystole.summary, "\n");
  std::string_view previous;
  for (const Command& command : commands) {
    const std::string_view heading = command.group.empty() ? "Commands" : command.group;
    if (heading != previous) out += cat("\n", heading, ":\n");
    previous = heading;
    out += table_text({Row{command.name, command.summary}}, {}, {.indent = 2, .least_width = 12});
  }
  return out + "\n'systole COMMAND --help' tells more about a command.\n";
}

/// The list of the command's actions, if it has any, and its own help.
std::string explanation(const Command& command) {
  if (command.actions.empty()) return std::string(command.help);
  std::vector<Row> rows;
  rows.reserve(command.actions.size());
  for (const CommandAction& action : command.actions) rows.push_back({action.name, action.summary});
  return cat("Actions:\n", table_text(rows, {}, {.indent = 2}), "\n'systole ", command.name,
             " ACTION --help' explains an action, with its options and an example.",
             command.help.empty() ? "" : "\n\n", command.help);
}

/// The help that `line` asks for. `program` describes the whole command.
std::string requested_help(const Command& command, Program program, const CommandLine& line) {
  const std::string section = line.help.value_or("");
  const std::string word = line.arguments.empty() ? "" : line.arguments.front();
  const auto action = std::ranges::find(command.actions, word, &CommandAction::name);
  if (action == command.actions.end()) {
    const std::string text = explanation(command);
    program.epilogue = text;
    return command_help_text(program, section);
  }
  const std::string name = cat(program.name, " ", action->name);
  const std::string summary = cat(name, " - ", action->summary);
  const std::vector<Option> own = option_table(command, action->options);
  std::vector<OptionGroup> groups(program.groups.begin(), program.groups.end());
  groups.back().options = own;
  return command_help_text({.name = name,
                            .summary = summary,
                            .groups = groups,
                            .usage_tail = action->usage,
                            .epilogue = action->help,
                            .formats = program.formats},
                           section);
}

}  // namespace

Call::Call(const Command& command, const CommandLine& line, Output& output)
    : command_(command), line_(line), output_(output), terminal_(terminal_of(output.stream())) {}

std::string Call::program() const {
  return cat("systole ", command_.name);
}

std::vector<std::string> Call::values(const CommandOption& option) const {
  const int id = option_id(command_, option.name);
  std::vector<std::string> found;
  for (const GivenOption& given : line_.options) {
    if (given.id == id) found.push_back(given.value.value_or(""));
  }
  return found;
}

std::optional<std::string> Call::value(const CommandOption& option) const {
  return line_.value(option_id(command_, option.name));
}

base::Result<base::Milliseconds> Call::duration(const CommandOption& option,
                                                base::Milliseconds fallback,
                                                base::Milliseconds least,
                                                base::Milliseconds most) const {
  const std::optional<std::string> given = value(option);
  if (!given) return fallback;
  const std::optional<base::Milliseconds> length = text::parse_strict_duration(*given);
  if (length && *length >= least && *length <= most) return *length;
  const std::string expected =
      length ? cat("from ", text::duration_text(least), " to ", text::duration_text(most))
             : "such as 90s, 1m30s or 2h";
  return {Errc::kUsage,
          cat("--", option.name, " takes a duration ", expected, ", not '", *given, "'")};
}

bool Call::print(std::string_view text) {
  if (format() != "none") output_.raw(text);
  return std::fflush(output_.stream()) == 0 && std::ferror(output_.stream()) == 0;
}

void Call::warn(std::string_view message) {
  std::vector<std::string> lines;
  for (const std::string_view line : base::split(message, "\n")) {
    lines.push_back(base::printable(line));
  }
  output_.error(cat(program(), ": ", base::join(lines, "\n")));
}

int Call::report(const base::Error& error) {
  warn(error.message);
  return error_code(command_.name, error.code);
}

int run_command(const Command& command, int argc, char** argv) {
  if (!command.helper.empty()) return run_helper(command, argc, argv);
  std::string name = cat("systole ", command.name);
  const std::string summary = cat(name, " - ", command.summary);
  const std::vector<Option> own = option_table(command, command.options);
  const std::vector<Option> source = option_table(command, command.source_options);
  const std::array groups = {
      OptionGroup{"source", "Data source:", "Show options of the data source", source},
      OptionGroup{"", "", "", own}};
  Program program{.name = name,
                  .summary = summary,
                  .groups = std::span(groups).last(source.empty() ? 1 : 2),
                  .usage_tail = command.usage,
                  .formats = command.formats,
                  .usage_code = static_cast<ExitCode>(error_code(command.name, Errc::kUsage)),
                  .output_code = bad_output_code(command.name)};
  program.takes_any_format = program.offers("junit");
  const auto body = [&](const CommandLine& line, Output& output) {
    if (!program.offers("xml")) output.use_format(OutputFormat::kText);
    Call call(command, line, output);
    return static_cast<ExitCode>(run_call(command, call));
  };
  std::vector<char*> words = {name.data()};
  words.insert(words.end(), argv + std::min(argc, 1), argv + argc);
  if (const auto line = parse_command_line(program, {words.begin(), words.end()});
      line && line->help) {
    Output::to_stream(stdout).raw(requested_help(command, program, *line));
    return 0;
  }
  return run_tool(program, body, static_cast<int>(words.size()), words.data());
}

int run_commands(std::span<const Command> commands, int argc, char** argv) {
  const std::string_view word = argc > 1 ? argv[1] : "";
  const auto command = std::ranges::find(commands, word, &Command::name);
  if (command != commands.end()) return run_command(*command, argc - 1, argv + 1);
  if (word == "--help" || word == "-h" || word == "-?" || word == "help") {
    Output::to_stream(stdout).raw(overview(commands));
    return 0;
  }
  const auto refuse = [&](const CommandLine& line, Output& output) {
    if (line.arguments.empty()) {
      output.raw(overview(commands));
    } else {
      output.error(cat("systole: there is no command '", base::printable(line.arguments.front()),
                       "'; systole --help lists them"));
    }
    return ExitCode::kUsage;
  };
  return run_tool(kSystole, refuse, argc, argv);
}

std::string helper_path(std::string_view name) {
  std::error_code error;
  const std::filesystem::path own =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path();
  for (const std::filesystem::path& folder :
       {own, own.parent_path() / base::kRelativeDaemonDirectory}) {
    if (folder.is_absolute() && std::filesystem::exists(folder / name, error)) return folder / name;
  }
  return cat(base::kDaemonDirectory, "/", name);
}

}  // namespace systole::cli
