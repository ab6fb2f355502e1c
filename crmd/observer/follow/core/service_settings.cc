#include "crmd/observer/follow/core/service_settings.h"

#include <algorithm>
#include <array>
#include <iterator>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer::follow {
namespace {

constexpr std::chrono::minutes kTimeToDescribe{5};

}  // namespace

std::set<std::string> settings_of(const Profile& profile) {
  std::set<std::string> paths;
  for (const auto& [path, file] : profile.needs.files) {
    if (!path.starts_with("/etc/") || path.contains('\n')) continue;
    if (file.type == File::Type::kFile || file.type == File::Type::kLink) paths.insert(path);
    if (file.type == File::Type::kFolder && file.is_listed) paths.insert(path + "/");
  }
  for (const auto& each : profile.needs.programs) {
    if (!each.first.contains('/')) paths.merge(administrators_unit_paths(each.first));
  }
  return paths;
}

ServiceSettings::ServiceSettings(std::string_view stored) {
  for (const std::string_view path : base::split(stored, "\n")) stored_.emplace(path);
}

std::string ServiceSettings::to_text() const {
  std::vector<std::string> paths;
  std::ranges::set_union(stored_, seen_, std::back_inserter(paths));
  return base::join(paths, "\n");
}

std::vector<std::string> ServiceSettings::update(const Use& use, Now now) {
  booted_ = now.wall - std::chrono::floor<std::chrono::seconds>(now.boot).count();
  if (!stored_until_) stored_until_ = now.boot + kTimeToDescribe;
  if (now.boot >= *stored_until_) stored_.clear();
  seen_.insert_range(use.here);
  seen_.insert_range(use.elsewhere);
  elsewhere_ = use.elsewhere;
  elsewhere_.insert_range(stored_);
  std::erase_if(here_, [&](const auto& each) {
    if (use.here.contains(each.first)) return false;
    left_[each.first] = now.wall;
    return true;
  });
  std::vector<std::string> proven;
  for (const std::string& path : use.here) {
    elsewhere_.erase(path);
    Trial& trial = here_.try_emplace(path, Trial{now.boot}).first->second;
    if (trial.has_passed || now.boot < trial.began + kTimeToProve) continue;
    trial.has_passed = true;
    proven.push_back(path);
  }
  return proven;
}

bool ServiceSettings::is_untested(const std::string& key, UnixTime modified) const {
  const std::array<std::string, 2> paths = {key, base::cat(folder_of(key), "/")};
  const auto has_used = [&](const std::string& path) {
    const auto left = left_.find(path);
    return left != left_.end() && left->second >= modified;
  };
  const auto is_elsewhere = [&](const std::string& path) { return elsewhere_.contains(path); };
  return modified > booted_ && !here_.contains(key) && std::ranges::any_of(paths, is_elsewhere) &&
         std::ranges::none_of(paths, has_used);
}

}  // namespace systole::observer::follow
