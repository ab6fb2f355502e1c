#pragma once

#include <set>
#include <string>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::machines {

/// The files and folders that decide how a unit runs. Some of them need not exist.
struct UnitFiles {
  /// The unit file, its template, their links and drop-ins, or the source of a generated unit.
  std::set<std::string> definition;
  std::set<std::string> environment;
  /// What the program reads: the folders of its packages in /etc, and those with its name.
  std::set<std::string> settings;
  std::string packaged_unit;  ///< the unit file if a package has installed it; otherwise empty
  bool can_reload = false;
};

base::Result<UnitFiles> find_unit_files(Machine& node, const std::string& unit);

/// The symbolic links in /etc/systemd/system that have the name of the unit or of its template.
base::Result<std::vector<FileInfo>> links_of_unit(Machine& node, const std::string& unit);

}  // namespace systole::crmd::machines
