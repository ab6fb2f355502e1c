#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agents/tester/settings.h"
#include "lib/base/result.h"

namespace systole::tester {

/// A temporary folder with what a node of a cluster would provide: the folder for the executor's
/// run files, the log file, and substitutes for the cluster's command-line tools. The substitutes
/// keep node attributes in the folder, so an agent works without a cluster and does not change one
/// that runs on this machine. The folder is removed with the object.
class Workspace {
 public:
  /// Creates the folder in $TMPDIR or /tmp. Returns kIo if that fails, or if programs cannot be
  /// executed there.
  static base::Result<std::unique_ptr<Workspace>> create();
  ~Workspace();
  Workspace(const Workspace&) = delete;
  Workspace& operator=(const Workspace&) = delete;

  std::string run_folder() const { return folder_ + "/runs"; }

  /// The environment that the executor has under systemd and pacemakerd, with the paths of this
  /// folder and with `additional`. Nothing is taken from the user's own environment.
  std::vector<std::string> environment(const NamedValues& additional) const;

  /// Returns what was written to the log file since the last call.
  std::string take_log() const;

  /// The value of a node attribute that an agent has set.
  std::optional<std::string> attribute(const std::string& name) const;

 private:
  explicit Workspace(std::string folder) : folder_(std::move(folder)) {}
  base::Result<void> populate();

  std::string folder_;
  /// Replaces /run/resource-agents for a user who cannot write there; empty otherwise.
  std::string state_folder_;
};

}  // namespace systole::tester
