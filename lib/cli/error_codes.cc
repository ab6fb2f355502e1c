#include "lib/cli/error_codes.h"

#include <algorithm>
#include <array>
#include <optional>

#include "lib/base/strings.h"

namespace systole::cli {
namespace {

using base::Errc;

struct CodeRule {
  std::string_view commands;     ///< separated by spaces; empty for all
  std::optional<Errc> error;     ///< nothing for all
  std::optional<ExitCode> code;  ///< nothing for the code of Pacemaker's tools
};

constexpr std::string_view kApplying =
    "apply cluster fence service config move drain resume start stop restart cleanup maintenance "
    "undo set unset alert restore mirror drill";

/// The first rule that applies decides. Those that name commands keep released codes, on which
/// scripts depend. Add a new command only if it commits through `apply`.
constexpr std::array kCodeRules = {
    CodeRule{kApplying, {}, ExitCode::kError},
    CodeRule{"plan", {}, ExitCode::kError},
    CodeRule{"import", Errc::kNoSuchFile, ExitCode::kNoInput},
    CodeRule{"import", Errc::kExists, ExitCode::kCannotCreate},
    CodeRule{"fence-test claims", Errc::kBusy, ExitCode::kUnavailable},
    CodeRule{"claims", Errc::kCancelled, ExitCode::kError},
    CodeRule{"fence-test", Errc::kUnsupported, ExitCode::kUnavailable},
    CodeRule{"check history", Errc::kVersion, ExitCode::kInvalidData},
    CodeRule{"check history", Errc::kDigestMismatch, ExitCode::kInvalidData},
    CodeRule{"history", Errc::kTimeout, ExitCode::kDisconnected},
    CodeRule{"history", Errc::kPermission, ExitCode::kNoPermission},
    CodeRule{"history explain lvs agent dashboard", {}, {}},
    CodeRule{"", Errc::kPermission, ExitCode::kNoPermission},
    CodeRule{"", Errc::kSchema, ExitCode::kInvalidData},
};

bool is_among(std::string_view command, std::string_view commands) {
  return std::ranges::count(base::split(commands, " "), command) > 0;
}

}  // namespace

int error_code(std::string_view command, Errc error) {
  const ExitCode usual = exit_code_for(error);
  for (const CodeRule& rule : kCodeRules) {
    const bool applies = rule.commands.empty() || is_among(command, rule.commands);
    if (applies && rule.error.value_or(error) == error) {
      return static_cast<int>(rule.code.value_or(usual));
    }
  }
  return static_cast<int>(usual >= ExitCode::kUsage ? usual : ExitCode::kInvalidData);
}

ExitCode bad_output_code(std::string_view command) {
  if (is_among(command, kApplying) || is_among(command, "plan explain")) return ExitCode::kError;
  return command == "agent" ? ExitCode::kIoError : ExitCode::kUsage;
}

int lost_output_code(std::string_view command, int verdict) {
  // Their verdicts tell what was changed. Output::finish() still replaces a 0.
  const bool changes = is_among(command, kApplying) || is_among(command, "agent lvs sync");
  return changes ? verdict : error_code(command, Errc::kIo);
}

}  // namespace systole::cli
