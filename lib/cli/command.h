#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/duration.h"
#include "lib/base/result.h"
#include "lib/cli/command_line.h"
#include "lib/cli/output.h"
#include "lib/cli/terminal.h"

/// The frame of `systole NAME`. It reads the arguments, prints the help, reports errors, chooses
/// their exit codes and flushes the output, so a command only computes and prints its answer.
namespace systole::cli {

/// An option of a command. Its name identifies it, so commands can share options.
struct CommandOption {
  std::string_view name;
  char letter = 0;
  std::string_view value_name{};  ///< such as "FILE"; empty if the option takes no value
  std::string_view help{};

  constexpr CommandOption with_help(std::string_view text) const {
    return {name, letter, value_name, text};
  }
};

class Call;

inline constexpr std::size_t kAnyNumber = static_cast<std::size_t>(-1);

/// What the first argument of a command chooses, as in `systole service add`.
struct CommandAction {
  std::string_view name;
  std::string_view summary;              ///< one line, beginning with a verb
  std::string_view usage{};              ///< the arguments after the name
  std::vector<CommandOption> options{};  ///< those of the command that its help shows
  std::string_view help{};               ///< with an example
};

struct Command {
  std::string_view name;
  std::string_view summary;  ///< one line, beginning with a verb
  std::string_view usage{};  ///< the arguments, as the help shows them
  std::size_t max_arguments = 0;
  std::vector<CommandOption> options{};
  std::vector<CommandOption> source_options{};  ///< shown by --help-source instead of --help
  std::string_view help{};                      ///< shown after the options
  /// With xml, structured output and its errors have the envelope of Pacemaker's tools. Otherwise
  /// errors are always text. A command that offers junit must check Call::format() itself.
  std::string_view formats = "text (default), json";
  /// Returns the exit code. A verdict should be below 64, because errors have the codes from 64 up.
  base::Result<int> (*run)(Call& call) = nullptr;
  /// Instead of `run`: a program of helper_path() that gets all arguments, also --help.
  std::string_view helper{};
  /// Each has its own help. `run` still chooses between them.
  std::vector<CommandAction> actions{};
  std::string_view group{};  ///< its heading in the list of commands
};

/// One run of a command: its command line and its output.
class Call {
 public:
  Call(const Command& command, const CommandLine& line, Output& output);

  std::string program() const;  ///< "systole NAME"
  const std::vector<std::string>& arguments() const { return line_.arguments; }
  int verbosity() const { return line_.verbosity; }

  /// An option that the command does not offer counts as not given.
  bool has(const CommandOption& option) const { return !values(option).empty(); }
  /// The last value, and all values of an option that may be repeated.
  std::optional<std::string> value(const CommandOption& option) const;
  std::vector<std::string> values(const CommandOption& option) const;
  /// See text::parse_strict_duration(). kUsage for other text, or outside `least` to `most`.
  base::Result<base::Milliseconds> duration(
      const CommandOption& option, base::Milliseconds fallback, base::Milliseconds least = {},
      base::Milliseconds most = base::Milliseconds::max()) const;

  const std::string& format() const { return line_.output_format; }
  bool wants_text() const { return format() == "text"; }
  bool wants_json() const { return format() == "json"; }
  /// Of the output, for text.
  const Terminal& terminal() const { return terminal_; }

  /// Writes and flushes `text`, unless the format is "none". False if the output has failed; the
  /// frame reports that at the end.
  bool print(std::string_view text);
  /// Prints "systole NAME: message" on standard error, with control characters escaped.
  void warn(std::string_view message);
  /// Reports an error after which the command goes on, and returns its exit code.
  int report(const base::Error& error);

  Output& output() { return output_; }

 private:
  const Command& command_;
  const CommandLine& line_;
  Output& output_;
  Terminal terminal_;
};

/// Runs one command. `argv` has a name, which is ignored, and then the command's arguments.
int run_command(const Command& command, int argc, char** argv);

/// The main of systole: runs the command that the first argument names.
int run_commands(std::span<const Command> commands, int argc, char** argv);

/// The path of a program in lib/pacemaker. It prefers the one that was built or installed together
/// with the running program.
std::string helper_path(std::string_view name);

}  // namespace systole::cli
