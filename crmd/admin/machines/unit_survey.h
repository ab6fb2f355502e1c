#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "crmd/survey/core/unit.h"
#include "lib/base/result.h"

/// Finds out what else on a node would start a resource of the cluster, for `service add` and
/// `check`. It uses only systemctl and findmnt, so the node may have an earlier release.
namespace systole::crmd::machines {

using observer::Unit;
using observer::UnitNames;

class Machine;
struct AgentRequest;

/// A unit outside the cluster that starts one of the cluster's units.
struct Starter {
  enum class Kind : std::uint8_t {
    kTrigger,    ///< a socket, a timer or a path
    kUmbrella,   ///< an enabled unit that exists only to start units of the cluster
    kDependent,  ///< any other unit that pulls it in, at boot or from a trigger
  };
  std::string unit;
  Kind kind = Kind::kDependent;
  UnitNames parts{};  ///< the units that stop with it

  bool operator==(const Starter&) const = default;
};

struct UnitReport {
  Unit unit{};
  /// If the unit is an umbrella or a socket: the units that run the service and are no resources.
  std::vector<std::string> real_units{};
  /// Without the targets in which the unit itself is enabled.
  std::vector<Starter> starters{};
};

class UnitSurvey {
 public:
  /// Returns the output of a program on the node, which is empty if the program fails.
  using Run = std::function<base::Result<std::string>(std::vector<std::string> argv)>;

  /// `managed` are the full names of all units that are resources.
  UnitSurvey(Run run, UnitNames managed);
  /// `node` must outlive the survey.
  UnitSurvey(Machine& node, UnitNames managed);

  base::Result<UnitReport> report(const std::string& name);

  /// The unit is empty if it cannot be read.
  const Unit& show(const std::string& name);

  /// Whether a boot target pulls the unit in, through units and triggers that are no resources.
  bool starts_at_boot(const std::string& name);

  /// "/etc/fstab" or a unit, if that mounts the device or the directory of a file system resource
  /// without the cluster. Otherwise, and for other resources, the text is empty.
  base::Result<std::string> find_boot_mount(const AgentRequest& resource);

 private:
  std::string output(std::vector<std::string> argv);
  bool is_managed(const std::string& name);
  std::vector<std::string> unmanaged(const UnitNames& names);
  bool is_loose_trigger(const Unit& unit, const std::string& trigger);
  std::vector<std::string> find_real_units(const Unit& unit);

  Run run_;
  UnitNames managed_;
  std::map<std::string, Unit> units_;
  std::optional<base::Error> error_;  ///< the first one; no program runs after it
};

/// A file that makes a trigger start and stop with its service.
struct TriggerDropIn {
  std::string path;
  std::string content;
};
TriggerDropIn trigger_drop_in(const std::string& service, const std::string& trigger);

/// What to do about a Starter::Kind::kDependent, as a clause.
std::string advice_on_dependent(const std::string& dependent);
/// The same for a result of find_boot_mount().
std::string advice_on_boot_mount(const std::string& origin);

}  // namespace systole::crmd::machines
