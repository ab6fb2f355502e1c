#include "crmd/survey/node/file_collector.h"

#include <algorithm>
#include <deque>

#include "crmd/survey/core/paths.h"
#include "lib/base/strings.h"

namespace systole::observer {

bool is_compared_entry(const std::string& path, File::Type type) {
  // Debian's web servers and PHP use a file in such a folder only through a link.
  if (type == File::Type::kOther || path.ends_with("-available")) return false;
  return classify(path) == PathClass::kOrdinary &&
         (type != File::Type::kFolder || classify(path + "/") == PathClass::kOrdinary);
}

FileCollector::FileCollector(Survey& survey, const Usage& usage, Inventory& inventory)
    : survey_(survey), usage_(usage), inventory_(inventory) {
  for (const auto& each : usage.written) {
    if (lies_in_any(each.first, "/var/lib /var/spool") &&
        !lies_in_any(each.first, data_directories_) &&
        !lies_in_any(each.first, survey.cluster().mounts))
      data_directories_.push_back(data_directory_of(each.first, survey.cluster().mounts));
  }
}

File* FileCollector::add_entry(const std::string& path, bool is_demanded) {
  if (const auto known = inventory_.files.find(path); known != inventory_.files.end())
    return &known->second;
  if (path.empty()) return nullptr;
  if (!is_demanded && (classify(path) != PathClass::kOrdinary || usage_.written.contains(path) ||
                       lies_in_any(path, data_directories_) || survey_.disk().is_scratch(path)))
    return nullptr;
  if (inventory_.files.size() >= (is_demanded ? 2 : 1) * kMostFiles) {
    inventory_.note_gap(std::string(kTooManyFiles));
    return nullptr;
  }
  File file = survey_.describe_file(path, true);
  if (file.type == File::Type::kAbsent || file.type == File::Type::kOther) return nullptr;
  if (!is_demanded && !is_compared_entry(path, file.type)) return nullptr;
  if (file.type == File::Type::kFile && file.digest.empty())
    inventory_.note_gap(base::cat(survey_.node().name, " cannot read ", path));
  return &(inventory_.files[path] = std::move(file));
}

std::string FileCollector::follow(const std::string& path) {
  const Disk::Resolved found = survey_.disk().resolve(path);
  for (const std::string& link : found.links) {
    if (!lies_in_any(link, "/bin /lib /lib64 /sbin")) add_entry(link);
  }
  if (found.place == Disk::Place::kNetwork) add_entry(found.path);
  return found.is_readable() ? found.path : "";
}

void FileCollector::keep(const std::string& path, bool even_unedited) {
  Disk::Resolved found = survey_.disk().resolve(path);
  if (is_system_file(found.path) && !even_unedited) return;
  // The nodes log in to each other with these keys.
  if (lies_in(found.path, "/root/.ssh")) return;
  found.links.push_back(found.path);
  for (const std::string& each : found.links) {
    if (!is_system_file(each))
      settings_.emplace(each, next_).first->second.is_kept_unedited |= even_unedited;
  }
}

void FileCollector::keep_if_setting(const std::string& path) {
  const std::string real = survey_.disk().resolve(path).path;
  const Contents::Summary* summary = survey_.summary_of(real);
  if (summary != nullptr &&
      (is_certificate(path) || (summary->is_settings && is_among_settings(real))))
    keep(path);
}

void FileCollector::add_read(const std::string& path, const std::string& reader) {
  if (classify(path) == PathClass::kTable) {
    // This entry only tells the next serving node that the service reads the table.
    inventory_.files[path] = {.type = survey_.describe_file(path, false).type, .reader = reader};
    return;
  }
  File* file = add_entry(path);
  if (file == nullptr) return;
  file->reader = reader;
  if (is_certificate(path)) keep(path);
  if (!lies_in_any(path, "/usr/lib /usr/share")) add_mentions(path, true);
}

void FileCollector::add_settings(const std::string& path) {
  keep(path, true);
  add_mounted(path);
}

void FileCollector::add_mounted(const std::string& path) {
  if (!path.starts_with('/') || classify(path) != PathClass::kOrdinary) return;
  note_home(path);
  const std::string real = follow(path);
  if (real == path && survey_.describe_file(path, false).type == File::Type::kAbsent) {
    inventory_.files.try_emplace(path);
  } else {
    add_tree(real, Tree::kSettings);
  }
}

void FileCollector::add_named(const std::string& path) {
  mentions_.insert(path);
  note_home(path);
  if (!path.starts_with('/') || classify(path) != PathClass::kOrdinary) return;
  // Other files there are a program's state, which it creates when it starts.
  if (lies_in(path, "/var") && !lies_in(path, "/var/www") && !is_certificate(path)) return;
  const std::string real = follow(path);
  const bool is_new = !inventory_.files.contains(real);
  File* file = add_entry(real);
  if (file != nullptr && file->type == File::Type::kFolder) named_folders_.insert(real);
  if (file != nullptr) keep_if_setting(path);
  if (file == nullptr || !is_new) return;
  if (file->type == File::Type::kFolder) file->owner = file->mode = "";
  add_mentions(real, true);
}

void FileCollector::add_demanded(const std::string& path) {
  const std::string real = follow(path);
  if (real.empty()) return;
  add_tree(real, Tree::kDemanded);
  if (!survey_.disk().status_of(real)) inventory_.files.try_emplace(real);
}

void FileCollector::add_medium(const std::string& path) {
  if (File* file = add_entry(follow(path), true)) file->owner = file->mode = "";
}

void FileCollector::add_folder(const std::string& path) {
  if (survey_.describe_file(path, false).type != File::Type::kFolder) return;
  if (File* file = add_entry(path, true)) file->mode = "";
}

void FileCollector::add_applications() {
  std::set<std::string> roots;
  std::set<std::string> in_use;
  for (const auto& [path, file] : inventory_.files) {
    const std::string root = file.reader.empty() ? "" : application_of(path, named_folders_);
    if (root.empty()) continue;
    roots.insert(root);
    in_use.emplace(folder_of(path));
  }
  // The limit may cut these off, because everything that was used has its place already.
  std::string gap = inventory_.gap;
  add_application_folders(in_use);
  add_application_folders(roots);
  inventory_.gap = std::move(gap);
}

void FileCollector::add_application_folders(const std::set<std::string>& folders) {
  std::deque<std::string> waiting(folders.begin(), folders.end());
  for (; !waiting.empty() && inventory_.files.size() < kMostFiles; waiting.pop_front()) {
    if (!walked_.insert(waiting.front()).second) continue;
    for (std::string& entry : list_folder(waiting.front(), kMostFiles)) {
      const auto status = survey_.disk().status_of(entry);
      if (!status || !S_ISDIR(status->st_mode)) {
        add_tree(entry, Tree::kApplication);
      } else if (is_compared_entry(entry, File::Type::kFolder) &&
                 walked_.size() + waiting.size() < 2 * kMostFiles) {
        // The folder itself is not compared, because an application may make its own.
        waiting.push_back(std::move(entry));
      }
    }
  }
}

void FileCollector::add_tree(const std::string& path, Tree tree) {
  File* file = add_entry(path, tree == Tree::kDemanded);
  if (file == nullptr || !walked_.insert(path).second) return;
  if (tree == Tree::kSettings) keep_if_setting(path);
  if (file->type == File::Type::kFile && tree == Tree::kSettings) add_mentions(path, false);
  if (file->type == File::Type::kLink) {
    const std::string real = follow(path);
    const auto status = survey_.disk().status_of(real);
    if (status && S_ISREG(status->st_mode))
      add_tree(real, tree == Tree::kDemanded ? Tree::kApplication : tree);
  }
  if (file->type != File::Type::kFolder) return;
  const std::vector<std::string> entries = list_folder(path, kMostFiles);
  for (const std::string& entry : entries) add_tree(entry, tree);
  file->is_listed = inventory_.files.size() < kMostFiles && entries.size() < kMostFiles &&
                    std::ranges::none_of(entries, [&](const std::string& each) {
                      return usage_.written.contains(each);
                    });
}

void FileCollector::add_mentions(const std::string& path, bool only_certificates) {
  const Contents::Summary* summary = survey_.summary_of(path);
  if (summary == nullptr) return;
  // A copy, because a file that names itself may be summarized again.
  for (const std::string& each : std::vector(summary->mentions)) {
    const bool is_needed =
        is_certificate(each) ||
        (!only_certificates && lies_in_any(each, "/etc /home /mnt /opt /srv /usr/local /var/www"));
    if (is_needed) add_named(each);
    if (!is_needed && !only_certificates) note_home(each);
    // Without a link to the mirror, the standby would start on a directory of its own.
    if (!is_needed && lies_in_any(each, "/var/lib /var/spool")) follow(normal_path(each));
    if (each.starts_with("/var/cache/")) named_caches_.insert(normal_path(each));
    if (each.find("log") != std::string::npos) mentions_.insert(each);
  }
}

void FileCollector::note_home(const std::string& path) {
  if (!path.starts_with('/')) return;
  const Disk::Resolved found = survey_.disk().resolve(normal_path(path));
  std::string home = home_of(found.path);
  if (home.empty() || found.place != Disk::Place::kOwn || !survey_.disk().status_of(found.path))
    return;
  if (const auto status = survey_.disk().status_of(home); status && S_ISDIR(status->st_mode))
    homes_.insert(std::move(home));
}

std::set<std::string> FileCollector::homes() const {
  std::set<std::string> homes = homes_;
  std::erase_if(homes, [&](const std::string& home) {
    const auto is_inside = [&](const auto& each) { return lies_in(each.first, home); };
    return std::ranges::count_if(usage_.written, is_inside) >
           std::ranges::count_if(usage_.read, is_inside);
  });
  return homes;
}

bool FileCollector::names_folder(std::string_view name) const {
  return std::ranges::any_of(mentions_, [&](const std::string& each) {
    return std::ranges::count(base::split(each, "/"), name) > 0;
  });
}

}  // namespace systole::observer
