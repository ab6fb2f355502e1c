#include "crmd/cli/nodes/watched_paths.h"

#include "lib/base/strings.h"

namespace systole::crmd::nodes {
namespace {

constexpr std::string_view kPathsHeading = "systole-sync-paths 1";

std::string paths_file() {
  return base::cat(kStateFolder, "/sync-paths");
}

}  // namespace

base::Result<WatchedPaths> read_watched_paths(Session& node) {
  const auto file = node.read(paths_file());
  if (!file) return file.error();
  const std::string text = file->value_or(std::string(kPathsHeading));
  const std::vector<std::string_view> lines = base::split(text, "\r\n");
  if (!lines.empty() && lines.front() == kPathsHeading)
    return WatchedPaths(lines.begin() + 1, lines.end());
  return {base::Errc::kVersion,
          base::cat(node.name(), ": ", paths_file(), " does not begin with '", kPathsHeading, "'")};
}

base::Result<void> write_watched_paths(Session& node, const WatchedPaths& paths) {
  std::string text = base::cat(kPathsHeading, "\n");
  for (const std::string& path : paths) text += path + "\n";
  const auto written = node.update({.path = paths_file(), .mode = 0600}, text);
  return written ? base::Result<void>() : written.error();
}

}  // namespace systole::crmd::nodes
