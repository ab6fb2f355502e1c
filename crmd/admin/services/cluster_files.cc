#include "crmd/admin/services/cluster_files.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "crmd/admin/machines/conf_file.h"
#include "crmd/admin/machines/conf_rollout.h"
#include "crmd/admin/machines/managed_units.h"
#include "crmd/admin/machines/watched_paths.h"
#include "crmd/admin/machines/witness_files.h"
#include "crmd/admin/services/needed_files.h"
#include "crmd/admin/services/settings_copy.h"
#include "lib/base/md5.h"
#include "lib/base/strings.h"
#include "lib/cib/services.h"
#include "lib/ocf/secrets.h"
#include "lib/witness/settings.h"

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
  roots.emplace(machines::kWitnessFolder);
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

/// Which files the resources need can be found out only on a node. The list therefore travels with
/// the files, under this path, but is written nowhere. Each line after the heading has a path, a
/// tab, and NeededFile::installed_with.
constexpr std::string_view kInventoryPath = "/var/lib/systole/needed-paths";
constexpr std::string_view kInventoryHeading = "systole-needed-paths 1\n";
using Inventory = std::map<std::string, std::string>;

base::Result<Inventory> take_inventory(machines::Machine& node, const NeededFiles& needed,
                                       const Roots& known) {
  Inventory inventory;
  for (const NeededFile& file : needed) {
    const auto covers = [&](const std::string& root) { return machines::lies_in(file.path, root); };
    if (!file.is_copied || std::ranges::any_of(known, covers) ||
        std::ranges::any_of(inventory, covers, &Inventory::value_type::first) ||
        file.path.find_first_of("\t\n") != std::string::npos)
      continue;
    const auto found = node.list(file.path, machines::Depth::kItself);
    if (!found) return found.error();
    // A folder that a parameter names holds the service's data.
    if (!found->empty() && (file.depth == machines::Depth::kTree || !found->front().digest.empty()))
      inventory.emplace(file.path, file.installed_with);
  }
  return inventory;
}

StoredFile inventory_file(const Inventory& inventory) {
  std::string text(kInventoryHeading);
  for (const auto& [path, owner] : inventory) text += base::cat(path, "\t", owner, "\n");
  return {{.path = std::string(kInventoryPath), .digest = base::md5_hex(text)}, text};
}

base::Result<Inventory> inventory_in(const StoredFiles& files) {
  const std::string text = content_of(files, kInventoryPath);
  if (!text.empty() && !text.starts_with(kInventoryHeading))
    return {base::Errc::kVersion, base::cat(kInventoryPath, " is damaged or from a later release")};
  Inventory inventory;
  for (const std::string_view line : base::split(text, "\n")) {
    const std::size_t tab = line.find('\t');
    if (tab != std::string_view::npos) inventory.emplace(line.substr(0, tab), line.substr(tab + 1));
  }
  return inventory;
}

/// The settings of packages that the node lacks, and the services' files and folders whose owners
/// it lacks.
base::Result<Roots> unwritable_roots(machines::Machine& node, const StoredFiles& files,
                                     machines::Runner& runner) {
  const auto inventory = inventory_in(files);
  if (!inventory) return inventory.error();
  Roots roots;
  KnownAccounts accounts(node);
  for (const auto& [path, owner] : *inventory) {
    const auto found = owner.empty() ? std::vector<machines::FileInfo>(1)
                                     : node.list(owner, machines::Depth::kItself);
    if (!found) return found.error();
    if (found->empty()) roots.insert(path);
    for (const StoredFile& file : files) {
      if (!machines::lies_in(path, file.info.path) || accounts.can_own(file.info) ||
          !roots.insert(file.info.path).second)
        continue;
      runner.say(base::cat(node.name(), " does not get ", file.info.path,
                           ", because it lacks the owner ", file.info.owner, ":", file.info.group,
                           "."));
    }
  }
  return roots;
}

}  // namespace

std::vector<std::string> data_directories(xml::Element configuration) {
  std::vector<std::string> found;
  const auto search = [&](const auto& self, xml::Element element, bool is_mount) -> void {
    if (element.is("primitive")) is_mount = cib::traits_of(element).is_mount_agent();
    const std::string_view value = element.attribute_or("value", "");
    if (is_mount && element.attribute("name") == "directory" && value.starts_with('/')) {
      found.emplace_back(value.substr(0, value.find_last_not_of('/') + 1));
    }
    for (const xml::Element child : element.children()) self(self, child, is_mount);
  };
  search(search, configuration, false);
  return found;
}

base::Result<StoredFiles> read_cluster_files(machines::Machine& node, xml::Element configuration,
                                             machines::Machine& own, machines::Runner& runner) {
  const auto conf = node.read(machines::kConfPath);
  const auto watched = conf ? machines::read_watched_paths(node) : conf.error();
  if (!watched) return watched.error();
  std::map<std::string, machines::FileInfo> found;
  Roots roots = roots_of(configuration, conf->value_or(""), *watched);
  auto needed = needed_files(node, configuration);
  if (!needed && &node != &own) {
    runner.say(base::cat(
        node.name(), " cannot say which files its services need, so it is saved with those that ",
        own.name(), " needs: ", needed.error().message));
    needed = needed_files(own, configuration);
  }
  const auto inventory = needed ? take_inventory(node, *needed, roots) : needed.error();
  if (!inventory) return inventory.error();
  for (const auto& entry : *inventory) roots.insert(entry.first);
  for (const std::string& root : roots) {
    if (auto added = add_tree(node, root, found); !added) return added.error();
  }
  std::vector<std::string> left_out = data_directories(configuration);
  left_out.emplace_back(witness::kStateFolder);
  for (const std::string& directory : left_out) {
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
  if (!inventory->empty()) files.push_back(inventory_file(*inventory));
  std::ranges::sort(files, {}, [](const StoredFile& file) { return file.info.path; });
  return files;
}

base::Result<void> check_cluster_files(const StoredFiles& files, xml::Element configuration) {
  const machines::WatchedPaths watched =
      machines::parse_watched_paths(content_of(files, machines::watched_paths_file()))
          .value_or(machines::WatchedPaths());
  Roots roots = roots_of(configuration, content_of(files, machines::kConfPath), watched);
  const auto inventory = inventory_in(files);
  if (!inventory) return inventory.error();
  roots.emplace(kInventoryPath);
  for (const auto& entry : *inventory) roots.insert(entry.first);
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

base::Result<StoredFiles> files_to_write(machines::Machine& node, const StoredFiles& files,
                                         machines::Runner& runner) {
  auto skipped = unwritable_roots(node, files, runner);
  if (!skipped) return skipped.error();
  skipped->insert({machines::kConfPath, std::string(kInventoryPath)});
  StoredFiles differing;
  for (const StoredFile& file : files) {
    if (std::ranges::any_of(*skipped, [&](const std::string& root) {
          return machines::lies_in(file.info.path, root);
        }))
      continue;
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
  const auto write = [&] {
    for (const StoredFile& file : files) {
      if (auto written = node.write(file.info, file.content); !written) return written;
    }
    // Units may have got new settings.
    return node.execute({{"systemctl", "daemon-reload"}});
  };
  return runner.run(
      {{.description =
            base::cat("Writing ", files.size(),
                      files.size() == 1 ? " file or folder on " : " files and folders on ",
                      node.name(), ". What they replace is kept in ", node.backup_folder(), "."),
        .run = write}});
}

}  // namespace systole::crmd::services
