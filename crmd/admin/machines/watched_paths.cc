#include "crmd/admin/machines/watched_paths.h"

#include "lib/base/strings.h"

namespace systole::crmd::machines {
namespace {

constexpr std::string_view kPathsHeading = "systole-sync-paths 1";

}  // namespace

std::string watched_paths_file() {
  return base::cat(kStateFolder, "/sync-paths");
}

std::optional<WatchedPaths> parse_watched_paths(std::string_view text) {
  const std::vector<std::string_view> lines = base::split(text, "\r\n");
  if (lines.empty() || lines.front() != kPathsHeading) return std::nullopt;
  return WatchedPaths(lines.begin() + 1, lines.end());
}

base::Result<WatchedPaths> read_watched_paths(Machine& node) {
  const auto file = node.read(watched_paths_file());
  if (!file) return file.error();
  if (auto paths = parse_watched_paths(file->value_or(std::string(kPathsHeading)))) return *paths;
  return {base::Errc::kVersion, base::cat(node.name(), ": ", watched_paths_file(),
                                          " does not begin with '", kPathsHeading, "'")};
}

Step write_watched_paths(Machine& node, const WatchedPaths& paths) {
  std::string text = base::cat(kPathsHeading, "\n");
  for (const std::string& path : paths) text += path + "\n";
  return write_step("", node, {.path = watched_paths_file(), .mode = 0600}, text);
}

}  // namespace systole::crmd::machines
