#include "crmd/admin/services/needed_files.h"

#include <algorithm>

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/mirrors/resource_file.h"
#include "crmd/admin/services/cluster_files.h"
#include "crmd/admin/services/file_copies.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/request.h"
#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::crmd::services {

NeededFiles needed_files(const Member& member) {
  using model::AgentRole;
  const bool is_device = member.is(AgentRole::kFenceDevice);
  // A fence agent reads its key at each call.
  const std::string restart = is_device ? "" : "systole restart " + member.id;
  NeededFiles files;
  if (member.is(AgentRole::kMirror))
    files.push_back(
        {.path = mirrors::resource_path(member.identity()),
         .reload = base::cat(mirror::kProgramPath, " drbdadm adjust ", member.identity())});
  if (member.is(AgentRole::kExport)) {
    for (const char* path : {"/etc/nfs.conf", "/etc/nfs.conf.d", "/etc/idmapd.conf"})
      files.push_back({path, machines::Depth::kTree, restart});
  }
  if (member.is(AgentRole::kMount) || member.is(AgentRole::kExport)) return files;
  for (const auto& [name, value] : member.parameters) {
    const std::string path = observer::normal_path(value);
    // A director's check_path is a part of a URL.
    if (!value.starts_with('/') || observer::is_volatile(path) || observer::lies_in(path, "/var") ||
        name == "check_path")
      continue;
    files.push_back({.path = path,
                     .reload = restart,
                     .is_copied = observer::is_among_settings(path) ||
                                  (is_device && !observer::is_system_file(path))});
  }
  return files;
}

base::Result<NeededFiles> needed_files(machines::Machine& node, xml::Element configuration) {
  observer::Request request{.service = {},
                            .cluster = observer::read_cluster_facts(configuration),
                            .node = node.name(),
                            .key = "unused"};
  std::string requests;
  for (const observer::Service& service : observer::read_services(configuration)) {
    request.service = service;
    if (std::ranges::any_of(service.members, &observer::Member::is_program))
      requests += observer::to_text(request) + "\n";
  }
  const auto answer =
      requests.empty()
          ? std::string()
          : node.run({{observer::program_path(), "settings"}, requests, std::chrono::minutes(5)});
  if (!answer) return answer.error();
  NeededFiles all;
  for (const std::string_view text : model::rows_after(observer::kSettingsHeading, *answer)) {
    const model::Row row(text);
    all.push_back({row[0], machines::Depth::kTree, row[1], check_shareable(row[0]).ok(), row[2]});
  }
  for (const xml::Element each : change::elements_in(configuration)) {
    // The files of a bundle are inside its containers.
    if ((each.is("primitive") || each.is("template")) && !each.parent().is("bundle"))
      std::ranges::move(needed_files(read_member(each)), std::back_inserter(all));
  }
  const std::vector<std::string> mounts = data_directories(configuration);
  std::erase_if(all,
                [&](const NeededFile& file) { return observer::lies_in_any(file.path, mounts); });
  return all;
}

}  // namespace systole::crmd::services
