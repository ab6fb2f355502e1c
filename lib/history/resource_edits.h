#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "lib/history/event.h"

/// Reads the diffs of configuration changes (configuration_diff.h).
namespace systole::history {

/// A change of whether a resource is meant to run, or is monitored.
struct ResourceEdit {
  enum class Kind : std::uint8_t {
    kDeleted,
    kAdded,
    kEnabled,
    kDisabled,
    kUnpromoted,
    kMaintenanceBegins,
    kMaintenanceEnds
  };
  Kind kind = Kind::kDeleted;
  /// Of a primitive, group, clone or bundle. It is empty for a property of the cluster.
  std::string id;
  bool of_node = false;  ///< `id` is that of a node

  bool operator==(const ResourceEdit&) const = default;
};

/// What was taken away comes first, so a resource that only moved is deleted and then added.
std::vector<ResourceEdit> resource_edits(const ConfigurationChange& change);

/// Whether a command of ours has changed only what lasts as long as it runs.
bool is_temporary(const ConfigurationChange& change);

/// One step of a hunk's path.
struct PathStep {
  std::string_view tag;
  std::string_view id;  ///< may be empty
};
std::vector<PathStep> path_steps(std::string_view path);

bool is_resource_tag(std::string_view tag);

/// The value of an attribute in a line of a diff; empty if it has none.
std::string_view attribute_in(std::string_view line, std::string_view name);

}  // namespace systole::history
