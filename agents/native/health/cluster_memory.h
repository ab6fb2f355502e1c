#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agents/command/shell.h"
#include "lib/base/duration.h"

namespace systole::health {

/// What all nodes remember about a check: that it has passed with its present URL, and how long the
/// next start may take. Each node has a copy in a private node attribute, so the memory lasts until
/// all nodes are down at once. A value in the configuration would last longer, but every command
/// and tool would see it as somebody's change.
///
/// If the controller does not answer, the check counts as one that has never passed.
class ClusterMemory {
 public:
  /// Both objects must outlive this.
  ClusterMemory(const native::Call& call, command::Shell& shell) : call_(call), shell_(shell) {}

  /// The limit of the next start, which is 0 for the configured one. Nothing if the check has never
  /// passed.
  std::optional<base::Milliseconds> read();
  /// Tells all nodes, unless they know it.
  void write(base::Milliseconds limit);
  /// For a node that has joined.
  void copy_to_this_node();

  /// Whether the cluster has counted a failure of any resource after `time`, in seconds since the
  /// epoch.
  bool has_failure_after(std::int64_t time);

 private:
  command::Answer run_tool(std::vector<std::string> argv);
  void update(base::Milliseconds limit, std::vector<std::string> more);
  std::string name() const;
  std::string value_prefix() const;

  const native::Call& call_;
  command::Shell& shell_;
};

}  // namespace systole::health
