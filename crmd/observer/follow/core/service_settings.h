#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/observer/follow/core/version.h"
#include "crmd/survey/core/profile.h"

namespace systole::observer::follow {

/// A service that has worked on a node for this long has accepted that node's files.
inline constexpr std::chrono::seconds kTimeToProve{120};

/// The files in /etc that a service needs, and those that would replace its units. A path that ends
/// with "/" stands for each entry of that folder.
std::set<std::string> settings_of(const Profile& profile);

/// Knows which changes no service can test on this node. Such a change must not replace the
/// settings with which another node serves, because a mistake would then be on all nodes.
class ServiceSettings {
 public:
  /// Values of settings_of().
  struct Use {
    std::set<std::string> here;       ///< of the services that work on this node
    std::set<std::string> elsewhere;  ///< of those that other nodes run
  };

  /// `stored` is an earlier value of to_text(). The other nodes may need minutes to describe their
  /// services after a boot, so these paths count as in use elsewhere at first.
  explicit ServiceSettings(std::string_view stored);
  std::string to_text() const;

  /// Returns the paths that have just reached kTimeToProve on this node.
  std::vector<std::string> update(const Use& use, Now now);

  /// Whether only other nodes use the file, and this node has not used it since it was modified.
  /// A file from before the boot counts as tested, because the node may have served until then.
  bool is_untested(const std::string& key, UnixTime modified) const;

 private:
  struct Trial {
    std::chrono::milliseconds began{};
    bool has_passed = false;
  };

  std::set<std::string> stored_;
  std::optional<std::chrono::milliseconds> stored_until_;
  std::set<std::string> seen_;
  std::map<std::string, Trial> here_;
  std::set<std::string> elsewhere_;
  std::map<std::string, UnixTime> left_;  ///< when each path was found to be no longer in use here
  UnixTime booted_ = 0;
};

}  // namespace systole::observer::follow
