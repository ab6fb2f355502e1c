#pragma once

#include <functional>
#include <map>
#include <string>

#include "crmd/survey/conditions/unit_list.h"
#include "crmd/survey/core/unit.h"

/// Which units get a start condition, and the texts of their drop-ins
/// (lib/model/start_condition.h). The observer and the commands write the same files.
namespace systole::observer {

/// The result must stay valid during the caller's work.
using ShowUnit = std::function<const Unit&(const std::string& name)>;

struct ConditionFiles {
  std::string first;  ///< the text of condition_path()
  std::string last;   ///< the text of last_condition_path()
};
/// By unit.
using StartConditions = std::map<std::string, ConditionFiles>;

std::string condition_path(const std::string& unit);
std::string last_condition_path(const std::string& unit);
std::string triggers_path(const std::string& unit);

/// The start conditions for the resources with one of `units`. They also cover what such a unit
/// would start on a standby: its parts, the jobs that it triggers, and the cluster's mounts.
StartConditions plan_conditions(const ShowUnit& show, const UnitList& list, const UnitNames& units);

/// The text of triggers_path(), or an empty one. A boot skips the enabled sockets, timers and paths
/// of a unit with a start condition, so they must start and stop with the unit instead.
std::string triggers_text(const ShowUnit& show, const UnitList& list, const std::string& unit);

}  // namespace systole::observer
