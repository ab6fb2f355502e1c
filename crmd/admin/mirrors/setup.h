#pragma once

#include <array>
#include <string>
#include <vector>

#include "crmd/admin/machines/running_cluster.h"
#include "crmd/admin/mirrors/directory.h"
#include "crmd/admin/mirrors/disk.h"
#include "crmd/admin/mirrors/link.h"
#include "crmd/admin/mirrors/request.h"

/// Makes the mirror of `systole service add --mirror`.
///
/// For a command that is killed, the point of no return is the rename of the first directory on
/// the source node. Before it, every run starts from the beginning, and formats the mirror again.
/// After it, no run does. A note on the source node tells an unfinished mirror from one that is in
/// use.
namespace systole::crmd::mirrors {

struct MirrorSide {
  machines::Machine* node = nullptr;
  std::string address{};
  Disk disk{};
  std::vector<Directory> directories{};  ///< in the order of MirrorRequest::directories()

  /// All directories as one.
  Directory total() const;
};

/// What a survey has found. Its sessions belong to the cluster that was surveyed.
struct MirrorSetup {
  enum class Stage : std::uint8_t {
    kEmpty,   ///< new, or interrupted before the point of no return
    kFilled,  ///< it has the data
    kInUse,   ///< the cluster has its service
  };

  MirrorRequest request;  ///< with its type and nodes
  Stage stage = Stage::kEmpty;
  std::array<MirrorSide, 2> sides{};      ///< the source first
  LinkPlan link{};                        ///< empty if it is in use
  std::string text{};                     ///< of the resource file
  std::string uuid{};                     ///< of the file system of an unfinished mirror
  std::string original{};                 ///< the new name of the source's directory
  bool is_text_new = false;               ///< no node has the resource file
  std::vector<std::string> objections{};  ///< to the source's directories
  bool has_one_copy = false;              ///< it is filled, but the second disk is blank
};

/// Checks the nodes, the disks and the data, and changes nothing. --force overrides none of its
/// errors.
base::Result<MirrorSetup> survey_mirror(machines::RunningCluster& cluster, MirrorRequest request,
                                        bool is_in_use);

/// Sentences that tell what mirror_steps() will do.
std::vector<std::string> announce_mirror(const MirrorSetup& setup);

/// The steps leave both ends connected and unpromoted. They have promotion scores for the resource
/// `primitive`. The units that use the directory must have been stopped. Those of an empty mirror
/// can be taken back, which returns the directories and leaves the disks blank. REQUIRES: it is not
/// in use.
machines::Steps mirror_steps(const MirrorSetup& setup, const std::string& primitive,
                             machines::Connector& connector);

/// The note's path. Its lines are kNoteHeading, the UUID and the name of the original.
std::string note_path(std::string_view name);
inline constexpr std::string_view kNoteHeading = "systole-unfinished-mirror 1";

}  // namespace systole::crmd::mirrors
