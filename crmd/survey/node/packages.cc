#include "crmd/survey/node/packages.h"

#include <ctime>
#include <fstream>
#include <unordered_set>

#include "crmd/survey/core/memory.h"
#include "crmd/survey/core/paths.h"
#include "crmd/survey/node/disk.h"
#include "lib/base/strings.h"

namespace systole::observer {
namespace {

constexpr UnixTime kLongestScript = 1800;

/// A package may list /lib/x for the file /usr/lib/x.
std::string_view without_usr(std::string_view path) {
  return path.starts_with("/usr/") ? path.substr(4) : path;
}

/// Calls `take` with the words of each line of a file, also of an empty line.
template <typename Take>
void for_each_line(const std::string& path, const Take& take) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) take(line, base::split(line, " \t"));
}

/// The local time with which a line of dpkg's log begins, or 0.
UnixTime time_of(const std::string& line) {
  std::tm fields{};
  fields.tm_isdst = -1;
  return strptime(line.c_str(), "%F %T", &fields) == nullptr ? 0 : std::mktime(&fields);
}

}  // namespace

void Packages::refresh() {
  struct stat status {};
  stat((state_ + "/dpkg/status").c_str(), &status);
  const std::string stamp = base::cat(status.st_ino, " ", status.st_size, " ",
                                      status.st_mtim.tv_sec, " ", status.st_mtim.tv_nsec);
  if (stamp == stamp_ && owners_.size() < 10 * kMostFiles) return;
  *this = Packages(state_, log_);
  stamp_ = stamp;
  last_change_ = status.st_mtime;
  read_status();
  read_ucf();
  read_log(log_ + ".1");
  read_log(log_);
  // The packages' scripts generate these.
  owners_["/etc/ssl/certs/ca-certificates.crt"] = "ca-certificates";
  owners_["/lib/locale/locale-archive"] = "locales";
  std::string name;
  for_each_line(state_ + "/apt/extended_states", [&](const std::string& line, const auto& words) {
    if (words.size() == 2 && words[0] == "Package:") name = words[1];
    if (line == "Auto-Installed: 1" && installed_.contains(name))
      installed_[name].package.is_dependency = true;
  });
}

void Packages::read_status() {
  std::string name;
  Entry* entry = nullptr;
  for_each_line(state_ + "/dpkg/status", [&](const std::string& line, const auto& words) {
    if (words.size() < 2) return;
    if (line.starts_with("Package:")) {
      name = words[1];
      entry = nullptr;
    }
    if (line.starts_with("Status:") && words.back() != "config-files" &&
        words.back() != "not-installed" && !installed_.contains(name)) {
      entry = &installed_[name];
      entry->source = name;
    }
    if (entry == nullptr) return;
    if (line.starts_with(" /etc/") && words[1].size() == 32)
      shipped_md5_.emplace(words[0], words[1]);
    if (line.starts_with("Version:")) entry->package.version = words[1];
    if (line.starts_with("Source:")) entry->source = words[1];
    if (!line.starts_with("Architecture:")) return;
    for (const std::string& stem : {name, base::cat(name, ":", words[1])}) {
      struct stat status {};
      const std::string list = base::cat(state_, "/dpkg/info/", stem, ".list");
      if (stat(list.c_str(), &status) != 0) continue;
      entry->list = list;
      entry->package.installed = status.st_mtime;
    }
  });
}

void Packages::read_ucf() {
  for_each_line(state_ + "/ucf/registry", [&](const std::string&, const auto& words) {
    if (words.size() == 2) owners_.emplace(words[1], words[0]);
  });
  for_each_line(state_ + "/ucf/hashfile", [&](const std::string&, const auto& words) {
    if (words.size() == 2) shipped_md5_.emplace(words[1], words[0]);
  });
}

void Packages::read_log(const std::string& path) {
  // "DATE TIME configure NAME:ARCH ...", and later "DATE TIME status installed NAME:ARCH ...".
  for_each_line(path, [&](const std::string& line, const auto& words) {
    if (words.size() < 5) return;
    const bool begins = words[2] == "configure";
    if (!begins && (words[2] != "status" || words[3] != "installed")) return;
    const std::string_view name = words[begins ? 3 : 4];
    const auto found = installed_.find(std::string(name.substr(0, name.find(':'))));
    if (found == installed_.end()) return;
    Entry& entry = found->second;
    if (begins) {
      entry.script_began = time_of(line);
      entry.script_ended = 0;
    } else if (entry.script_began != 0 && entry.script_ended == 0) {
      // A trigger repeats this line, perhaps weeks later.
      entry.script_ended = time_of(line);
    }
  });
}

bool Packages::was_configuring(const std::string& name, UnixTime time) const {
  const auto found = installed_.find(name);
  if (found == installed_.end()) return false;
  const Entry& entry = found->second;
  // After a failed script, a person may edit the files for days before dpkg gets further.
  return entry.script_ended != 0 && entry.script_ended - entry.script_began <= kLongestScript &&
         time >= entry.script_began && time <= entry.script_ended;
}

std::map<std::string, std::string> Packages::versions() const {
  std::map<std::string, std::string> all;
  for (const auto& [name, entry] : installed_)
    all.emplace(name, source_version(entry.package.version));
  return all;
}

std::optional<Package> Packages::find(const std::string& name) const {
  const auto found = installed_.find(name);
  return found == installed_.end() ? std::nullopt : std::optional(found->second.package);
}

void Packages::look_up(const std::vector<std::string>& paths) {
  std::unordered_set<std::string_view> wanted;
  for (const std::string& path : paths) {
    if (!lies_in_any(path, "/home /srv /var/www") && !owners_.contains(without_usr(path)))
      wanted.insert(owners_.emplace(without_usr(path), "").first->first);
  }
  for (const auto& [name, entry] : installed_) {
    if (wanted.empty()) break;
    std::ifstream list(entry.list);
    for (std::string line; std::getline(list, line);) {
      if (wanted.erase(without_usr(line)) > 0) owners_.find(without_usr(line))->second = name;
    }
  }
}

std::string Packages::package_of(const std::string& path, const std::string& md5) const {
  const auto owner = owners_.find(without_usr(path));
  const auto shipped = shipped_md5_.find(path);
  const bool is_edited = !md5.empty() && shipped != shipped_md5_.end() && shipped->second != md5;
  return owner == owners_.end() || is_edited || !installed_.contains(owner->second) ? ""
                                                                                    : owner->second;
}

std::string Packages::maker_of(const std::string& path, UnixTime changed, UnixTime period) const {
  for (const auto& [name, entry] : installed_) {
    const UnixTime delay = changed - entry.package.installed;
    if (((delay >= 0 && delay <= period) || was_configuring(name, changed)) &&
        mentions(read_text(entry.list.substr(0, entry.list.rfind('.')) + ".postinst"), path))
      return name;
  }
  return "";
}

const std::set<std::string>& Packages::settings_beside(const std::string& path, Queries& queries) {
  const auto [known, is_new] = settings_.try_emplace(path);
  std::string files;
  if (installed_.empty() && is_system_file(path))
    files = queries.ask({{"rpm", "--query", "--list", "--file", path}, std::chrono::hours(1)})
                .value_or("");
  const std::string name = is_new ? package_of(path) : "";
  for (const auto& each : installed_) {
    if (!name.empty() && each.second.source == installed_.at(name).source)
      files += read_text(each.second.list);
  }
  for (const std::string_view line : base::split(files, "\n")) {
    const std::vector<std::string_view> parts = base::split(line, "/");
    if (parts.size() > 1 && parts[0] == "etc" && !is_machine_entry(parts[1]))
      known->second.insert(base::cat("/etc/", parts[1]));
  }
  return known->second;
}

}  // namespace systole::observer
