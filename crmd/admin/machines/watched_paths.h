#pragma once

#include <set>
#include <string>

#include "crmd/admin/machines/step.h"

/// The paths that `systole sync` has copied, and that `systole check` therefore compares. Each node
/// has them in a file: the line "systole-sync-paths 1", and then one path on each line.
namespace systole::crmd::machines {

using WatchedPaths = std::set<std::string>;

std::string watched_paths_file();
/// Nothing for another format.
std::optional<WatchedPaths> parse_watched_paths(std::string_view text);

/// Errors: kVersion for a file of a later release.
base::Result<WatchedPaths> read_watched_paths(Machine& node);
Step write_watched_paths(Machine& node, const WatchedPaths& paths);

}  // namespace systole::crmd::machines
