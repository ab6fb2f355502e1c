#include "crmd/observer/follow/core/service_settings.h"

#include <algorithm>
#include <array>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer::follow {

std::set<std::string> settings_of(const Profile& profile) {
  std::set<std::string> paths;
  for (const auto& [path, file] : profile.needs.files) {
    if (!path.starts_with("/etc/")) continue;
    if (file.type == File::Type::kFile || file.type == File::Type::kLink) paths.insert(path);
    if (file.type == File::Type::kFolder && file.is_listed) paths.insert(path + "/");
  }
  return paths;
}

std::vector<std::string> ServiceSettings::update(const Use& use, Now now) {
  std::erase_if(here_, [&](const auto& each) { return !use.here.contains(each.first); });
  std::erase_if(elsewhere_since_,
                [&](const auto& each) { return !use.elsewhere.contains(each.first); });
  for (const std::string& path : use.elsewhere) elsewhere_since_.try_emplace(path, now.wall);
  std::vector<std::string> proven;
  for (const std::string& path : use.here) {
    // A change that is made before the service leaves this node can still be tested.
    elsewhere_since_.erase(path);
    Trial& trial = here_.try_emplace(path, Trial{now.boot}).first->second;
    if (trial.has_passed || now.boot < trial.began + kTimeToProve) continue;
    trial.has_passed = true;
    proven.push_back(path);
  }
  return proven;
}

bool ServiceSettings::is_untested(const std::string& key, UnixTime modified) const {
  const std::array<std::string, 2> paths = {key, base::cat(folder_of(key), "/")};
  return !here_.contains(key) && std::ranges::any_of(paths, [&](const std::string& path) {
    const auto since = elsewhere_since_.find(path);
    return since != elsewhere_since_.end() && since->second < modified;
  });
}

}  // namespace systole::observer::follow
