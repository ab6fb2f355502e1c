#pragma once

#include <set>
#include <string>
#include <vector>

#include "crmd/observer/jobs/core/attribution.h"
#include "crmd/survey/core/unit.h"
#include "crmd/survey/node/queries.h"

namespace systole::observer {

/// Whether it lies in a home directory, or in another place of a person's choice.
bool is_private_path(std::string_view path);

/// Finds the jobs of this node, and the marks of a service.
class JobSurvey {
 public:
  /// The names of the files of cron, of the timers that run or are enabled, and of the active path
  /// units. A path unit is examined like a timer, but joins a service as a member.
  std::set<std::string> list();
  std::set<std::string> active_units(const std::string& type);
  /// Its text is empty if it runs nothing, or cannot be a job of a service.
  JobFacts examine(const std::string& job);
  ServiceMarks marks_of(std::string name, const std::vector<std::string>& units,
                        const std::vector<std::string>& folders);

  /// The unit that a timer starts; empty unless that is a service of systemd.
  std::string unit_of_timer(const std::string& timer);
  bool is_cron_stopped();
  void forget() { queries_.forget(); }

 private:
  Unit show(const std::string& unit);
  /// The answer lasts until a package is installed or removed.
  std::string ask_packages(std::vector<std::string> argv);
  std::vector<std::string> packages_with(const std::string& path);
  /// The package that has shipped the file as it is; empty if there is none.
  std::string shipper_of(const std::string& path);
  std::string examine_timer(JobFacts& job);
  void add_own_folders(const std::string& package, JobFacts& job);
  void add_package_marks(const std::string& unit_file, ServiceMarks& marks);

  Queries queries_;
  Queries package_queries_;
  std::string package_stamp_;
};

}  // namespace systole::observer
