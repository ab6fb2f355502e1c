#include "crmd/survey/node/launchers.h"

#include <algorithm>
#include <ranges>

#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/engines.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

/// The children of these programs have another control group or another root.
constexpr std::string_view kLaunchers =
    "conmon containerd ctr docker docker-compose dockerd incus libvirtd lxc lxc-start machinectl "
    "nerdctl podman podman-compose systemd-nspawn systemd-run virsh";

/// The commands of a unit. Without a process, they include the scripts that have ended.
std::string commands_of(Survey& survey, const std::string& owner) {
  std::string text = base::join(survey.unit(owner).values("ExecStart"), "\n");
  if (!survey.processes_of(owner).empty()) return text;
  for (const std::string& path : mentioned_paths(text)) {
    const Contents::Summary* summary = survey.summary_of(survey.disk().resolve(path).path);
    if (summary != nullptr && summary->is_settings) text += "\n" + read_text(path);
  }
  return text;
}

/// A client of Docker may have got its arguments from variables, or from a script.
std::string commands_with_arguments(Survey& survey, const std::string& owner) {
  std::string text = commands_of(survey, owner);
  for (const pid_t pid : survey.processes_of(owner))
    text += "\n" + read_text(base::cat("/proc/", pid, "/cmdline"));
  std::ranges::replace(text, '\0', ' ');
  return text;
}

/// Both engines keep a volume in volumes/NAME/_data.
std::string_view volume_name(std::string_view folder) {
  const std::string_view above = folder_of(folder);
  return name_of(folder) == "_data" && name_of(folder_of(above)) == "volumes" ? name_of(above) : "";
}

}  // namespace

std::string find_launcher(Survey& survey, const std::string& owner) {
  const Unit& unit = survey.unit(owner);
  if (unit.related("Requires BindsTo").contains("docker.service")) return "docker";
  std::string commands = commands_of(survey, owner);
  for (const pid_t pid : survey.processes_of(owner)) {
    if (is_in_container(pid)) return "a container";
    commands += "\n" + read_link(base::cat("/proc/", pid, "/exe"));
  }
  for (const std::string_view name : base::split(kLaunchers, " ")) {
    if (calls(commands, name)) return std::string(name);
  }
  // pam_systemd moves su and its children to a session.
  const pid_t main = base::parse_integer<pid_t>(unit.value("MainPID")).value_or(0);
  const bool has_left = main > 0 ? owner_of(main).value_or(owner) != owner
                                 : survey.processes_of(owner).empty() &&
                                       (calls(commands, "su") || calls(commands, "runuser"));
  if (has_left) return "a login session";
  return survey.has_lost_children(owner) ? "a login session or another scope" : "";
}

std::set<std::string> containers_of(Survey& survey, const Member& member) {
  std::set<std::string> ids;
  const ProcessTable& table = survey.processes();
  if (member.kind != Member::Kind::kUnit || member.runs_jobs() || table.by_container.empty())
    return ids;
  for (const std::string& owner : survey.owners_of(member)) {
    if (const auto own = table.containers_by_owner.find(owner);
        own != table.containers_by_owner.end())
      ids.insert_range(own->second);
    if (find_launcher(survey, owner) == "docker")
      ids.merge(containers_named_in(survey, commands_with_arguments(survey, owner)));
  }
  return ids;
}

std::vector<LocalData> sample_container(Survey& survey, const std::string& id,
                                        const std::string& member, ProcessSample& sample) {
  constexpr int kSampledProcesses = 10;
  const auto processes = survey.processes().by_container.find(id);
  if (processes == survey.processes().by_container.end()) return {};
  std::vector<std::string> written;
  for (const pid_t pid : processes->second | std::views::take(kSampledProcesses))
    written.append_range(descriptors_of(pid).written);
  std::vector<LocalData> volumes;
  for (const mounts::Mount& mount :
       read_mounts(base::cat("/proc/", processes->second.front(), "/mountinfo"))) {
    const std::string source = survey.disk().source_of(mount);
    if (mount.read_only || mount.target == "/" || source.empty()) continue;
    for (const std::string& path : written) {
      if (lies_in(path, mount.target))
        sample.note_open_for_writing(source + path.substr(mount.target.size()), member);
    }
    if (!volume_name(source).empty() && survey.disk().status_of(source) &&
        classify(mount.target + "/") == PathClass::kOrdinary && !list_folder(source, 1).empty())
      volumes.push_back({LocalData::Kind::kVolumeOfUnit, source, std::string(volume_name(source))});
  }
  return volumes;
}

}  // namespace systole::observer
