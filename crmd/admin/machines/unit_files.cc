#include "crmd/admin/machines/unit_files.h"

#include <algorithm>
#include <filesystem>

#include "crmd/admin/machines/unit_survey.h"
#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::crmd::machines {
namespace {

/// Lists the files of all installed packages that were built together with the one that has $0. The
/// settings are often in another package than the unit, as with samba and samba-common.
constexpr const char* kListPackages = R"sh(if command -v dpkg-query >/dev/null; then
  owner=$(dpkg-query --search "$0" "/usr$0" "${0#/usr}" 2>/dev/null | sed -n '/^diversion/d; s/[:,].*//p; q')
  source=$(dpkg-query --show --showformat '${source:Package}' "${owner:?}")
  dpkg-query --show --showformat '${source:Package} ${binary:Package}\n' |
    while read -r each package; do [ "$each" = "$source" ] && dpkg-query --listfiles "$package"; done
else
  rpm --query --list --file "$0"
fi | grep '^/etc/')sh";

bool is_packaged(std::string_view path) {
  return lies_in(path, "/lib") || (lies_in(path, "/usr") && !lies_in(path, "/usr/local"));
}

base::Result<void> add_package_settings(Machine& node, UnitFiles& files) {
  if (files.packaged_unit.empty()) return {};
  const auto listed = node.attempt({{"sh", "-c", kListPackages, files.packaged_unit}});
  if (!listed) return listed.error();
  for (const std::string_view path : base::split(listed->out, "\n")) {
    const std::vector<std::string_view> parts = base::split(path, "/");
    if (parts.size() > 1 && !observer::is_machine_entry(parts[1]))
      files.settings.insert(base::cat("/etc/", parts[1]));
  }
  return {};
}

}  // namespace

base::Result<std::vector<FileInfo>> links_of_unit(Machine& node, const std::string& unit) {
  std::vector<FileInfo> links;
  for (const std::string& path : observer::administrators_unit_paths(unit)) {
    auto found = node.list(path, Depth::kItself);
    if (!found) return found;
    if (!found->empty() && found->front().kind == FileInfo::Kind::kLink)
      links.push_back(found->front());
  }
  return links;
}

base::Result<UnitFiles> find_unit_files(Machine& node, const std::string& unit) {
  const auto links = links_of_unit(node, unit);
  if (!links) return links.error();
  UnitSurvey survey(node, {});
  const Unit& shown = survey.show(unit);
  UnitFiles files;
  files.can_reload = shown.value("CanReload") == "yes";
  files.settings = observer::conventional_settings(unit);
  for (const std::string& path : observer::administrators_unit_paths(unit))
    files.definition.insert({path, path + ".d"});
  for (const FileInfo& link : *links)
    files.definition.insert(
        (std::filesystem::path(link.path).parent_path() / link.target).lexically_normal());
  const std::string fragment = shown.value("FragmentPath");
  const std::string source = shown.value("SourcePath");
  files.definition.insert({fragment, source});
  if (is_packaged(fragment)) files.packaged_unit = fragment;
  for (const std::string& entry : shown.values("EnvironmentFiles"))
    files.environment.insert(entry.substr(0, entry.rfind(" (")));
  // Each machine has its own tables of disks, and generates its own files in /run.
  const auto is_left_out = [](const std::string& path) {
    return !path.starts_with('/') || is_packaged(path) ||
           observer::lies_in_any(path, "/dev /proc /run /var/run /tmp /etc/crypttab /etc/fstab");
  };
  std::erase_if(files.definition, is_left_out);
  std::erase_if(files.environment, is_left_out);
  if (const auto added = add_package_settings(node, files); !added) return added.error();
  return files;
}

}  // namespace systole::crmd::machines
