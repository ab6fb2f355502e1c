#include "crmd/services/cluster_files.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "crmd/machines/conf_file.h"
#include "crmd/machines/conf_rollout.h"
#include "crmd/machines/managed_units.h"
#include "crmd/machines/watched_paths.h"
#include "lib/base/strings.h"
#include "lib/ocf/secrets.h"

namespace systole::crmd::services {
namespace {

using Roots = std::set<std::string>;

constexpr std::string_view kSettingsPaths =
    "/etc/corosync /etc/pacemaker /etc/default/pacemaker /etc/sysconfig/pacemaker /etc/default/sbd "
    "/etc/sysconfig/sbd /etc/drbd.conf /etc/drbd.d /etc/booth";
/// Their agents come with packages.
constexpr std::string_view kPackagedProviders = "heartbeat linbit pacemaker systole";

void add_own_programs(xml::Element element, Roots& roots) {
  const std::string_view provider = element.attribute_or("provider", "");
  if (!provider.empty() &&
      std::ranges::count(base::split(kPackagedProviders, " "), provider) == 0) {
    const auto path = ocf::agent_path(
        {"ocf", std::string(provider), std::string(element.attribute_or("type", ""))});
    if (path) roots.insert(*path);
  }
  const std::string_view alert = element.is("alert") ? element.attribute_or("path", "") : "";
  if (alert.starts_with('/') && !alert.starts_with("/usr/share/")) roots.emplace(alert);
  for (const xml::Element child : element.children()) add_own_programs(child, roots);
}

Roots roots_of(xml::Element configuration, const std::string& conf_text, Roots watched) {
  Roots roots = std::move(watched);
  for (const std::string_view path : base::split(kSettingsPaths, " ")) roots.emplace(path);
  roots.emplace(ocf::kSecretsFolder);
  roots.insert(machines::watched_paths_file());
  if (auto conf = machines::ConfSection::read(conf_text))
    roots.emplace(conf->section("totem").value("keyfile"));
  for (const std::string& unit : machines::managed_units(configuration)) {
    roots.insert(base::cat("/etc/systemd/system/", unit));
    roots.insert(base::cat("/etc/systemd/system/", unit, ".d"));
  }
  add_own_programs(configuration, roots);
  roots.erase("");
  return roots;
}

base::Result<void> add_tree(machines::Machine& node, const std::string& root,
                            std::map<std::string, machines::FileInfo>& files) {
  const auto tree = node.list(root, machines::Depth::kTree);
  if (!tree) return tree.error();
  for (const machines::FileInfo& file : *tree) {
    if (file.kind != machines::FileInfo::Kind::kOther) files.emplace(file.path, file);
  }
  // A file may be protected only by a folder above it.
  for (auto above = std::filesystem::path(root).parent_path();
       !tree->empty() && above.has_relative_path() && !files.contains(above);
       above = above.parent_path()) {
    const auto folder = node.list(above, machines::Depth::kItself);
    if (!folder) return folder.error();
    if (folder->empty() || folder->front().kind != machines::FileInfo::Kind::kFolder) continue;
    files.emplace(above, folder->front());
  }
  return {};
}

}  // namespace

std::vector<std::string> data_directories(xml::Element configuration) {
  std::vector<std::string> found;
  const auto search = [&](const auto& self, xml::Element element, bool is_mount) -> void {
    if (element.is("primitive"))
      is_mount = base::to_lower(element.attribute_or("type", "")) == "filesystem";
    const std::string_view value = element.attribute_or("value", "");
    if (is_mount && element.attribute("name") == "directory" && value.starts_with('/')) {
      found.emplace_back(value.substr(0, value.find_last_not_of('/') + 1));
    }
    for (const xml::Element child : element.children()) self(self, child, is_mount);
  };
  search(search, configuration, false);
  return found;
}

base::Result<StoredFiles> read_cluster_files(machines::Machine& node, xml::Element configuration) {
  const auto conf = node.read(machines::kConfPath);
  const auto watched = conf ? machines::read_watched_paths(node) : conf.error();
  if (!watched) return watched.error();
  std::map<std::string, machines::FileInfo> found;
  for (const std::string& root : roots_of(configuration, conf->value_or(""), *watched)) {
    if (auto added = add_tree(node, root, found); !added) return added.error();
  }
  for (const std::string& directory : data_directories(configuration)) {
    std::erase_if(found,
                  [&](const auto& entry) { return machines::lies_in(entry.first, directory); });
  }
  StoredFiles files;
  for (const auto& [path, info] : found) {
    const auto content = info.kind == machines::FileInfo::Kind::kFile
                             ? node.read(path)
                             : std::optional<std::string>();
    if (!content) return content.error();
    files.push_back({info, content->value_or("")});
  }
  return files;
}

base::Result<void> check_cluster_files(const StoredFiles& files, xml::Element configuration) {
  const machines::WatchedPaths watched =
      machines::parse_watched_paths(content_of(files, machines::watched_paths_file()))
          .value_or(machines::WatchedPaths());
  const Roots roots = roots_of(configuration, content_of(files, machines::kConfPath), watched);
  for (const StoredFile& file : files) {
    const std::string& path = file.info.path;
    const bool is_folder = file.info.kind == machines::FileInfo::Kind::kFolder;
    const auto covers = [&](const std::string& root) {
      return machines::lies_in(path, root) || (is_folder && machines::lies_in(root, path));
    };
    if (path.starts_with('/') && std::filesystem::path(path).lexically_normal().native() == path &&
        !machines::lies_in(path, "/dev") && std::ranges::any_of(roots, covers)) {
      continue;
    }
    return {base::Errc::kUnsafe, base::cat(path, " is not a file of the cluster")};
  }
  return {};
}

std::string content_of(const StoredFiles& files, std::string_view path) {
  const auto found =
      std::ranges::find_if(files, [&](const StoredFile& file) { return file.info.path == path; });
  return found == files.end() ? "" : found->content;
}

base::Result<StoredFiles> files_to_write(machines::Machine& node, const StoredFiles& files) {
  StoredFiles differing;
  for (const StoredFile& file : files) {
    if (file.info.path == machines::kConfPath) continue;
    const auto present = node.list(file.info.path, machines::Depth::kItself);
    if (!present) return present.error();
    if (present->empty() || !machines::difference_of(file.info, present->front()).empty()) {
      differing.push_back(file);
    }
  }
  return differing;
}

base::Result<void> write_files(machines::Machine& node, const StoredFiles& files,
                               machines::Runner& runner) {
  if (files.empty()) return {};
  runner.change(base::cat("Writing ", files.size(), " files and folders on ", node.name(),
                          ". What they replace is kept in ", node.backup_folder(), "."));
  for (const StoredFile& file : files) {
    if (auto written = node.write(file.info, file.content); !written) return written;
  }
  // Units may have got new settings.
  return node.execute({{"systemctl", "daemon-reload"}});
}

}  // namespace systole::crmd::services
