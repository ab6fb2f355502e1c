#pragma once

#include "crmd/admin/change/application.h"
#include "crmd/admin/machines/runner.h"
#include "crmd/admin/services/file_copies.h"

/// What the two forms of `systole sync` share.
namespace systole::crmd::sync_command {

inline constexpr cli::CommandOption kDelete{"delete", 0, "",
                                            "Also remove the files that only other nodes have"};
inline constexpr auto kOnlyShow = change::kDryRun.with_help("Only show the differences");

/// Asks the user, unless the call has --yes.
inline base::Result<void> confirm_copies(const cli::Call& call) {
  if (call.has(change::kYes)) return {};
  return change::confirm(call.has(kDelete) ? "Copy and remove these files?" : "Copy these files?");
}

/// With these options, each file is shown when it is added.
inline services::CopyOptions copy_options(cli::Call& call, machines::Runner& runner) {
  services::CopyOptions options{.removes = call.has(kDelete)};
  options.tell = [&runner](const std::string& sentence) { runner.say(sentence); };
  if (call.wants_text()) options.show_line = [&call](const std::string& line) { call.print(line); };
  return options;
}

}  // namespace systole::crmd::sync_command
