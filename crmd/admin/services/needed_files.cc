#include "crmd/admin/services/needed_files.h"

#include <algorithm>
#include <filesystem>

#include "crmd/admin/services/cluster_files.h"
#include "crmd/admin/services/kind.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::crmd::services {
namespace {

/// Files in these folders, or with these endings, are written while a service runs.
constexpr std::string_view kVolatileFolders = "/run /var /tmp /dev /proc /sys";
constexpr std::string_view kVolatileEndings = ".pid .log .lock .state .sock .img .qcow2 .raw";
/// A file elsewhere may be the service's data, which an old backup must not replace.
constexpr std::string_view kSettingsFolders =
    "/etc /root /usr/local/bin /usr/local/etc /usr/local/sbin";

}  // namespace

std::string restart_command(const Member& member) {
  return "systole restart " + member.id;
}

NeededFiles files_in_parameters(const Member& member) {
  const bool is_device = member.is(model::AgentRole::kFenceDevice);
  NeededFiles files;
  for (const auto& parameter : member.parameters) {
    const std::string path = std::filesystem::path(parameter.second).lexically_normal();
    const auto ends = [&](std::string_view ending) { return path.ends_with(ending); };
    if (!path.starts_with('/') || observer::lies_in_any(path, kVolatileFolders) ||
        std::ranges::any_of(base::split(kVolatileEndings, " "), ends))
      continue;
    // A fence agent reads its key at each call.
    files.push_back(
        {.path = path,
         .reload = is_device ? "" : restart_command(member),
         .is_copied = observer::lies_in_any(path, kSettingsFolders) ||
                      (is_device && !observer::lies_in_any(path, "/bin /lib /sbin /usr"))});
  }
  if (ocf::resolved_standard(member.agent) != "lsb") return files;
  for (const std::string& path : observer::conventional_settings(member.agent.type)) {
    files.push_back({.path = path,
                     .depth = machines::Depth::kTree,
                     .reload = restart_command(member),
                     .installed_with = "/etc/init.d/" + member.agent.type});
  }
  return files;
}

base::Result<NeededFiles> needed_files(machines::Machine& node, const Member& member) {
  return kind_of(member.agent).files(node, member);
}

base::Result<NeededFiles> needed_files(machines::Machine& node, xml::Element configuration) {
  NeededFiles all;
  for (const xml::Element each : change::elements_in(configuration)) {
    // The files of a bundle are inside its containers.
    if ((!each.is("primitive") && !each.is("template")) || each.parent().is("bundle")) continue;
    auto files = needed_files(node, read_member(each));
    if (!files) return files;
    all.insert(all.end(), files->begin(), files->end());
  }
  for (const std::string& directory : data_directories(configuration)) {
    std::erase_if(all,
                  [&](const NeededFile& file) { return machines::lies_in(file.path, directory); });
  }
  return all;
}

}  // namespace systole::crmd::services
