#pragma once

#include <optional>
#include <string_view>

#include "lib/model/properties.h"

namespace systole::crmd {

/// A daemon whose options clients ask for by running its program with `metadata`.
struct DaemonDescription {
  std::string_view program;  ///< pacemaker-based
  std::string_view title;
  std::string_view subject;
  std::optional<model::ListedBy> lists;  ///< selects its properties; unset if it has none
};

/// Finds a daemon by its program's name, without folders; nothing for a stranger.
const DaemonDescription* find_daemon(std::string_view program);

}  // namespace systole::crmd
