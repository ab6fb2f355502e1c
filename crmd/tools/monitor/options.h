#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "crmd/tools/monitor/view.h"
#include "lib/base/result.h"
#include "lib/cli/command_line.h"
#include "lib/cli/option.h"

namespace systole::crmd::monitor {

extern const cli::Program kProgram;

enum class OptionId : int {
  kInclude = 1,
  kExclude,
  kNode,
  kResource,
  kByNode,
  kInactive,
  kFailCounts,
  kOperations,
  kTiming,
  kTickets,
  kFenceHistory,
  kBans,
  kAttributes,
  kHideHeaders,
  kDetail,
  kDescription,
  kBrief,
  kSimple,
  kPending,
  kInterval,
  kOneShot,
  kDisableNcurses,
  kXmlFile,
  kDaemonize,
  kPidFile,
  kExternalAgent,
  kExternalRecipient,
  kWatchFencing,
  kQuiet,
};

/// How crm_mon runs and what it shows.
struct Settings {
  bool one_shot = false;
  bool simple = false;
  bool plain = false;  ///< never draws on the terminal
  cli::OutputFormat format = cli::OutputFormat::kText;
  std::chrono::milliseconds interval{5000};
  std::string file;  ///< --xml-file
  bool daemonize = false;
  std::string pid_file = "/tmp/ClusterMon.pid";
  std::string external_agent;  ///< a program; empty: none
  std::string external_recipient;
  bool watch_fencing = false;           ///< the external agent is told of fencings too
  std::optional<std::string> node;      ///< the one to show, or a tag of such
  std::optional<std::string> resource;  ///< the one to show, or a tag of such
  View view;                            ///< the part that the command line decides
};

/// How much of the fencing history is shown, as the numbers of --fence-history.
inline constexpr int kMostFenceHistory = 3;
int fence_history(const View& view);
void show_fence_history(View& view, int level);

/// kUsage names the option that makes no sense.
base::Result<Settings> read_settings(const cli::CommandLine& command_line,
                                     cli::OutputFormat format);

}  // namespace systole::crmd::monitor
