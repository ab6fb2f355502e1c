#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "lib/base/result.h"

namespace systole::executor {

/// The description of a unit begins like this once systemd has read the cluster's drop-in.
inline constexpr std::string_view kControlled = "Cluster Controlled ";

/// The files that exist while the cluster runs a unit on this node: its drop-in, and its permit
/// (lib/model/start_condition.h).
class UnitFiles {
 public:
  /// A permit goes into the first of `permit_folders` that takes it.
  UnitFiles(std::string drop_in_folder, std::vector<std::string> permit_folders)
      : drop_in_folder_(std::move(drop_in_folder)), permit_folders_(std::move(permit_folders)) {}

  void permit(const std::string& unit) const;
  /// `own_restart` is the setting Restart= of a service.
  base::Result<void> write_drop_in(const std::string& unit, std::string_view own_restart) const;
  /// Whether the cluster has started the unit here, and has not stopped it since.
  bool has_drop_in(const std::string& unit) const;

  /// Removes both files. Returns whether systemd has to read the unit again.
  bool remove(const std::string& unit) const;

  /// The packages order Docker's stop after that of the cluster manager, which must not wait for
  /// itself if Docker is a resource. Returns whether systemd has to read the unit again.
  bool mask_packaged_order(const std::string& unit) const;

 private:
  std::string drop_in_folder_;
  std::vector<std::string> permit_folders_;
};

}  // namespace systole::executor
