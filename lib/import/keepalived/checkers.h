#pragma once

#include <optional>

#include "lib/import/keepalived/globals.h"
#include "lib/import/pool.h"

namespace systole::importer {

/// The settings that a virtual server passes on to its real servers, and they to their checkers.
struct CheckerSettings {
  Duration interval = std::chrono::seconds(60);
  Duration timeout = std::chrono::seconds(5);
  /// The default depends on the kind of checker.
  std::optional<int> retries{};
  std::optional<Duration> retry_delay{};
  const Directive* virtual_host = nullptr;
};

/// `inherited` with the settings that `block` overrides.
CheckerSettings read_checker_settings(Conversion& conversion, Block& block,
                                      CheckerSettings inherited);

/// Takes the checkers from `block`, the section of `server`, and adds them to its checks.
void read_checkers(Conversion& conversion, Block& block, const CheckerSettings& settings,
                   const KeepalivedGlobals& globals, RealServer& server);

}  // namespace systole::importer
