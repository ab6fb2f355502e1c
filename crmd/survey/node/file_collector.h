#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "crmd/survey/node/survey.h"

namespace systole::observer {

/// Whether an entry of a compared folder counts.
bool is_compared_entry(const std::string& path, File::Type type);

/// The fields of a row after kSettingsHeading.
struct Setting {
  std::string reload{};
  std::string installed_with{};
  bool is_kept_unedited = false;  ///< it counts even if it is as its package has installed it
};

/// Puts files into the inventory of a serving node, each with the links that lead to it. Logs,
/// caches, the node's identity and what the service writes are left out.
class FileCollector {
 public:
  /// The arguments outlive this.
  FileCollector(Survey& survey, const Usage& usage, Inventory& inventory);

  /// Applies to the settings that the following calls find.
  void set_reload(std::string command, std::string installed_with = "") {
    next_ = {std::move(command), std::move(installed_with)};
  }
  /// Makes a path and the links that lead to it a part of settings().
  void keep(const std::string& path, bool even_unedited = false);
  /// The paths that belong into a backup. Some may be missing, or belong to the node.
  const std::map<std::string, Setting>& settings() const { return settings_; }

  /// A file that the service was seen to read, and the certificates that it names.
  void add_read(const std::string& path, const std::string& reader);
  /// A file or a whole folder, and the files that it names. If there is no such path, the standby
  /// must not have it either.
  void add_settings(const std::string& path);
  /// The same for what a container mounts, which is no setting if it is a folder.
  void add_mounted(const std::string& path);
  /// A path in a command line or in settings. A folder only has to exist.
  void add_named(const std::string& path);
  /// A file or a whole folder that a person has asked for, whatever its name.
  void add_demanded(const std::string& path);
  /// A file whose owner and mode do not matter, such as a guest's backing file.
  void add_medium(const std::string& path);
  /// A folder into which the service writes.
  void add_folder(const std::string& path);
  /// The other files of each application or web site that has been used. Without them,
  /// `systole sync` would copy only a part of a new version.
  void add_applications();

  /// Whether the settings name a path with a folder of this name.
  bool names_folder(std::string_view name) const;
  /// The paths below /var/cache that the settings name.
  const std::set<std::string>& named_caches() const { return named_caches_; }
  /// See Profile::folders. A folder in which the service mostly writes has its data, and is left
  /// out.
  std::set<std::string> homes() const;

 private:
  enum class Tree : std::uint8_t { kSettings, kApplication, kDemanded };

  /// The path without links; empty if it cannot be read.
  std::string follow(const std::string& path);
  /// Null if it is left out.
  File* add_entry(const std::string& path, bool is_demanded = false);
  /// Keeps a certificate, or a text among the settings.
  void keep_if_setting(const std::string& path);
  void add_tree(const std::string& path, Tree tree);
  /// Breadth first, so that the limit cuts off the deepest files.
  void add_application_folders(const std::set<std::string>& folders);
  void note_home(const std::string& path);
  void add_mentions(const std::string& path, bool only_certificates);

  Survey& survey_;
  const Usage& usage_;
  Inventory& inventory_;
  std::vector<std::string> data_directories_;  ///< in /var; their files are state, not settings
  Setting next_;
  std::map<std::string, Setting> settings_;
  std::set<std::string> walked_;
  std::set<std::string> mentions_;
  std::set<std::string> named_folders_;  ///< without links
  std::set<std::string> named_caches_;
  std::set<std::string> homes_;
};

}  // namespace systole::observer
