#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "lib/base/result.h"

/// How a job's file gets the gate, and loses it again (decision 0089). A table gets lines that make
/// the gate its shell. A script gets the gate as its interpreter, before its own.
namespace systole::observer {

/// The variables of a gated table. The number is the version of this format.
inline constexpr const char* kJobVariable = "SYSTOLE_JOB_1";
inline constexpr const char* kShellVariable = "SYSTOLE_JOB_SHELL";
/// The first word after the gate in the first line of a script.
inline constexpr std::string_view kScriptWord = "script-1";

/// One line of a table that runs a command.
struct CronEntry {
  std::string user;
  std::string command;                   ///< as the shell gets it
  std::string input{};                   ///< the text after the first %
  std::vector<std::string> variables{};  ///< NAME=VALUE, in their order
  bool is_gated = false;
};

/// Whether a command only starts the scripts of cron, or stands in for a timer on machines without
/// systemd. It is no job, and passes the gate on every node.
bool is_system_command(std::string_view command);
/// What tells the commands of one table apart, on all nodes.
std::string command_id(std::string_view command);

/// Leaves out the commands for which is_system_command() holds.
std::vector<CronEntry> read_table(std::string_view job, std::string_view content);

/// Whether any part of the file has the gate.
bool has_gate(std::string_view job, std::string_view content);
/// The result does not change at a second call. Errors: kUsage for a program without "#!".
base::Result<std::string> with_gate(std::string_view job, std::string_view content);
std::string without_gate(std::string_view job, std::string_view content);

/// The text of the drop-in for the unit that `timer` starts.
std::string gate_drop_in(std::string_view timer);
std::string gate_drop_in_path(std::string_view unit);

}  // namespace systole::observer
