#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/survey/core/profile.h"
#include "crmd/survey/core/service.h"

/// The one judgement of whether a standby is ready, for the status and for all commands.
namespace systole::observer {

/// How long a package may have another version, so that nodes can be updated one at a time.
inline constexpr UnixTime kPackageGrace = 7 * 24 * 3600;

/// A serving node and one standby.
struct NodePair {
  const Service& service;
  const Profile& serving;
  const Inventory& standby;  ///< what it has of the things in the profile
  std::string standby_name;
  std::string standby_address;  ///< for ssh from the serving node
};

/// The findings in the order in which they should be repaired, with the accepted ones. `accepted`
/// only prevents further findings with the same cause. Updates `differing_since`.
model::ReadinessFindings compare(const NodePair& pair, std::string_view accepted, UnixTime now,
                                 std::map<std::string, UnixTime>& differing_since);

/// The part of compare() that concerns users and groups.
model::ReadinessFindings compare_accounts(const NodePair& pair);

/// A finding if the standby lacks the user or the group in `owner`, which is a File::owner.
std::optional<model::ReadinessFinding> find_missing_owner(const NodePair& pair,
                                                          const std::string& path,
                                                          const std::string& owner);

/// Data that a service keeps on its node.
struct LocalData {
  enum class Kind : std::uint8_t {
    kDirectory,
    kLikelyDirectory,
    kFile,
    kVolume,  ///< of a project; the path is that in the container
    kVolumeOfUnit,
    kGuestDisk,
    kNamedAfterHost
  };

  Kind kind = Kind::kDirectory;
  std::string path;
  /// A file in the directory, a project's container, a volume's name, or a guest that can move it.
  std::string detail{};
  std::string job{};  ///< that keeps these data; empty for those of the members
};

/// The findings that hold for every standby. `listeners` are all those of the service.
model::ReadinessFindings judge_serving_node(const Service& service, const Profile& profile,
                                            const std::vector<LocalData>& data,
                                            const std::vector<Listener>& listeners);

/// The command that makes a service listen at its own address instead of `address`, which `file`
/// names. Empty if it has no such address.
std::string rebind_command(const Service& service, const std::string& address,
                           const std::string& file);

}  // namespace systole::observer
