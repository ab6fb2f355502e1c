#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace systole::observer {

/// What is known of a job on one node.
struct JobFacts {
  std::string name;
  std::set<std::string> users{};
  std::string text{};             ///< its commands, and the local scripts that they call
  std::set<std::string> paths{};  ///< of the files that it may use
  bool is_packaged = false;       ///< it is as a package has shipped it
  bool is_gated = false;
  /// Of a packaged job: the folders in /etc that only its package has, and the text of the files
  /// in them that the package has not shipped.
  std::set<std::string> own_folders{};
  std::string own_settings{};
};

/// The things by which a job of a service can be recognised.
struct ServiceMarks {
  std::string name;
  std::set<std::string> users{};  ///< without root
  std::set<std::string> folders{};
  std::set<std::string> units{};
  std::set<std::string> programs{};     ///< the names of those in its packages
  std::set<std::string> named_paths{};  ///< by its settings
};

/// Why the job seems to belong to the service, as a clause; empty if it does not. That a packaged
/// job names the service does not count, because such jobs clean up on every node.
std::string reason_to_attribute(const JobFacts& job, const ServiceMarks& service);

/// The absolute paths in a script or a settings file, without comments. Each ends before the first
/// part that has a variable or a pattern.
std::set<std::string> paths_in_text(std::string_view text);

/// The paths that a script names relative to its user's home, or to a folder after `cd`. Any word
/// with a slash or a dot counts, so many of them do not exist.
std::set<std::string> relative_paths_in_text(std::string_view text, const std::string& home);

}  // namespace systole::observer
