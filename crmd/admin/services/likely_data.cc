#include "crmd/admin/services/likely_data.h"

#include <algorithm>

#include "crmd/admin/machines/unit_files.h"
#include "crmd/admin/machines/unit_survey.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

std::set<std::string> conventional_directories(machines::Machine& node, const std::string& unit) {
  std::set<std::string> found;
  for (const std::string& name :
       machines::UnitSurvey(node, {}).show(unit).related("StateDirectory"))
    found.insert("/var/lib/" + name);
  for (const std::string& path : machines::find_unit_files(node, unit).value_or({}).settings) {
    if (observer::folder_of(path) != "/etc") continue;
    for (const std::string_view parent : {"/var/lib/", "/var/spool/"})
      found.insert(base::cat(parent, observer::name_of(path)));
  }
  return found;
}

/// A directory that is a link has its data elsewhere, and a mirror takes only the real one.
std::string real_directory(machines::Machine& node, const std::string& directory) {
  const std::string real = node.run({{"realpath", "-e", "--", directory}}).value_or("");
  return real.starts_with('/') ? std::string(base::trim(real)) : directory;
}

bool has_data(machines::Machine& node, const std::string& directory) {
  if (observer::classify(directory + "/") != observer::PathClass::kOrdinary) return false;
  // A queue is empty most of the time.
  if (observer::lies_in(directory, "/var/spool"))
    return node.execute({{"test", "-d", directory}}).ok();
  const std::string files =
      node.run(
              {{"sh", "-c", R"(find "$0/" -type f -size +0 2>/dev/null | head -n 500)", directory}})
          .value_or("");
  return std::ranges::any_of(base::split(files, "\n"), [](std::string_view file) {
    return observer::classify(file) == observer::PathClass::kOrdinary;
  });
}

}  // namespace

std::set<std::string> likely_data_directories(machines::Machine& node,
                                              const observer::Service& service,
                                              const observer::ClusterFacts& cluster) {
  std::set<std::string> found;
  for (const std::string& unit : service.names_of(observer::Member::Kind::kUnit)) {
    for (const std::string& directory : conventional_directories(node, unit))
      found.insert(real_directory(node, directory));
  }
  std::erase_if(found, [&](const std::string& directory) {
    const auto overlaps = [&](const std::string& mount) {
      return observer::lies_in(directory, mount) || observer::lies_in(mount, directory);
    };
    return std::ranges::any_of(cluster.mounts, overlaps) || !has_data(node, directory);
  });
  return found;
}

}  // namespace systole::crmd::services
