#include "lib/history/resource_edits.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "lib/base/strings.h"
#include "lib/model/records.h"

namespace systole::history {
namespace {

using EditKind = ResourceEdit::Kind;

/// What a line with an `nvpair` means for its owner.
std::optional<EditKind> setting_in(std::string_view line, bool of_resource) {
  const std::string_view value = attribute_in(line, "value");
  const std::string_view name = attribute_in(line, "name");
  if (name == "maintenance" || (name == "maintenance-mode" && !of_resource)) {
    const bool begins = line.starts_with('+') && base::parse_bool(value).value_or(false);
    return begins ? EditKind::kMaintenanceBegins : EditKind::kMaintenanceEnds;
  }
  if (name != (of_resource ? "target-role" : "stop-all-resources")) return {};
  if (line.starts_with('-')) return EditKind::kEnabled;
  if (!of_resource) {
    return base::parse_bool(value).value_or(false) ? EditKind::kDisabled : EditKind::kEnabled;
  }
  if (base::equal_ignoring_case(value, "Stopped")) return EditKind::kDisabled;
  const bool unpromoted =
      base::equal_ignoring_case(value, "Unpromoted") || base::equal_ignoring_case(value, "Slave");
  return unpromoted ? EditKind::kUnpromoted : EditKind::kEnabled;
}

/// Adds the edits in the lines that begin with `sign`.
void add_edits(std::vector<ResourceEdit>& edits, const DiffHunk& hunk, char sign) {
  const std::vector<PathStep> steps = path_steps(hunk.path);
  // The resources around the current line, with the columns of their tags.
  std::vector<std::pair<std::size_t, std::string>> owners;
  for (const PathStep& step : steps) {
    if (is_resource_tag(step.tag)) owners.emplace_back(0, step.id);
  }
  const auto node_step = std::ranges::find(steps, "node", &PathStep::tag);
  std::string node(node_step == steps.end() ? std::string_view() : node_step->id);
  const bool modifies = hunk.lines.front().starts_with('-') && hunk.lines.back().starts_with('+');
  const EditKind presence = sign == '-' ? EditKind::kDeleted : EditKind::kAdded;
  for (const std::string& line : hunk.lines) {
    if (!line.starts_with(sign)) continue;
    const std::size_t column = line.find('<');
    if (column == std::string::npos) {
      if (line == "- (deleted)" && !steps.empty() && is_resource_tag(steps.back().tag)) {
        edits.push_back({presence, std::string(steps.back().id)});
      }
      continue;
    }
    while (!owners.empty() && owners.back().first >= column) owners.pop_back();
    const std::string tag = line.substr(column + 1, line.find_first_of(" >", column) - column - 1);
    if (tag == "node") {
      node = attribute_in(line, "id");
    } else if (is_resource_tag(tag)) {
      owners.emplace_back(column, attribute_in(line, "id"));
      if (tag == "primitive" && !modifies) edits.push_back({presence, owners.back().second});
    } else if (const auto kind = setting_in(line, !owners.empty()); kind && tag == "nvpair") {
      const bool of_node = owners.empty() && !node.empty();
      edits.push_back({*kind, owners.empty() ? node : owners.back().second, of_node});
    }
  }
}

}  // namespace

std::vector<ResourceEdit> resource_edits(const ConfigurationChange& change) {
  std::vector<ResourceEdit> edits;
  for (const char sign : {'-', '+'}) {
    for (const DiffHunk& hunk : change.hunks) {
      if (!hunk.lines.empty()) add_edits(edits, hunk, sign);
    }
  }
  return edits;
}

bool is_temporary(const ConfigurationChange& change) {
  return change.client.starts_with("systole ") && change.client != model::kPlacementClient &&
         !change.hunks.empty() && std::ranges::all_of(change.hunks, [](const DiffHunk& hunk) {
           return !hunk.lines.empty() &&
                  hunk.path.find(model::kTemporaryPrefix) != std::string::npos;
         });
}

std::vector<PathStep> path_steps(std::string_view path) {
  std::vector<PathStep> steps;
  for (const std::string_view step : base::split(path, "/")) {
    const std::vector<std::string_view> parts = base::split(step, "['");
    steps.push_back(parts.size() > 2 ? PathStep{parts[0], parts[2]} : PathStep{step, {}});
  }
  return steps;
}

bool is_resource_tag(std::string_view tag) {
  return tag == "primitive" || tag == "group" || tag == "clone" || tag == "master" ||
         tag == "bundle";
}

std::string_view attribute_in(std::string_view line, std::string_view name) {
  const std::string start = base::cat(" ", name, "=\"");
  const std::size_t begin = line.find(start);
  if (begin == std::string_view::npos) return {};
  line.remove_prefix(begin + start.size());
  return line.substr(0, line.find('"'));
}

}  // namespace systole::history
