#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/survey/core/profile.h"
#include "crmd/survey/node/queries.h"

namespace systole::observer {

/// The databases of dpkg and ucf. They are read directly, because dpkg-query loads the lists of all
/// packages into memory at each call. On a system without dpkg, no file has a package.
class Packages {
 public:
  /// `state` is the folder that has dpkg/, apt/ and ucf/.
  explicit Packages(std::string state = "/var/lib", std::string log = "/var/log/dpkg.log")
      : state_(std::move(state)), log_(std::move(log)) {}

  /// Reads the databases again if they have changed.
  void refresh();

  /// The source_version() of each installed package.
  std::map<std::string, std::string> versions() const;
  /// When dpkg has last written its database.
  UnixTime last_change() const { return last_change_; }
  /// Nothing unless it is installed.
  std::optional<Package> find(const std::string& name) const;
  /// Finds the packages of these paths in one pass, for the next two functions.
  void look_up(const std::vector<std::string>& paths);
  /// Empty if no package has the file. So it is for a settings file whose `md5` shows an edit.
  std::string package_of(const std::string& path, const std::string& md5 = "") const;
  /// Whether dpkg's log shows that the package's script was running at that time. On a slow
  /// machine, that can be many minutes after the package was unpacked.
  bool was_configuring(const std::string& name, UnixTime time) const;
  /// The package whose script names a file, and that was being configured when the file changed, or
  /// was unpacked at most `period` before. Empty if there is none.
  std::string maker_of(const std::string& path, UnixTime changed, UnixTime period) const;
  /// The entries of /etc in which the packages have files that were built together with that of
  /// `path`. The settings are often in another package than the unit, as with samba-common.
  /// Without dpkg, RPM is asked for the one package.
  const std::set<std::string>& settings_beside(const std::string& path, Queries& queries);

 private:
  struct Entry {
    Package package{};
    std::string source{};
    std::string list{};  ///< the path of its list of files
    UnixTime script_began = 0;
    UnixTime script_ended = 0;  ///< 0 unless the log has both times
  };

  void read_status();
  void read_ucf();
  void read_log(const std::string& path);

  std::string state_;
  std::string log_;
  std::string stamp_;  ///< of the status file that was read
  UnixTime last_change_ = 0;
  std::map<std::string, Entry> installed_;
  std::map<std::string, std::string> shipped_md5_;          ///< by path
  std::map<std::string, std::string, std::less<>> owners_;  ///< by path; empty for none
  std::map<std::string, std::set<std::string>> settings_;   ///< by path
};

}  // namespace systole::observer
