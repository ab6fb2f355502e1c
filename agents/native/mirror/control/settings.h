#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "lib/base/result.h"

namespace systole::mirror {

/// The agent's program. It is also the watcher and DRBD's handler.
inline constexpr std::string_view kProgramPath = "/usr/lib/ocf/resource.d/systole/mirror";
/// A command passes the node's name in this variable, because the host name can differ from it.
inline constexpr const char* kNodeVariable = "SYSTOLE_NODE";
/// Each copy that can serve has the same score, so that the service decides where it runs.
inline constexpr std::string_view kPromotionScore = "10000";
/// Has a VerifyRecord for each mirror that has run on this node.
inline constexpr std::string_view kRecordFolder = "/var/lib/systole/mirrors";

/// A file of a mirror in /run. The folder is fixed, because the kernel starts the handler without
/// the cluster's environment.
std::string run_path(std::string_view mirror, std::string_view ending);
base::Result<void> make_run_folder();

bool is_mirror_name(std::string_view name);

/// What the agent tells the watcher. The file exists from the agent's start to its stop.
struct Settings {
  std::string primitive{};  ///< the id of the cluster's resource
  std::string node{};
  std::string peer{};
  std::optional<std::int64_t> minor{};
  std::optional<std::int64_t> stall_seconds{};
  std::optional<std::int64_t> verify_days{};
  /// Always true. Without it, the agent of release 0.6 would replace the watcher.
  bool finds_disk = true;

  bool operator==(const Settings&) const = default;
};

/// Errors: kNoSuchFile if the agent does not run this mirror, and kVersion.
base::Result<Settings> read_settings(std::string_view mirror);
base::Result<void> write_settings(std::string_view mirror, const Settings& settings);
base::Result<void> remove_settings(std::string_view mirror);

}  // namespace systole::mirror
