#pragma once

#include "crmd/admin/machines/unit_survey.h"

namespace systole::crmd::machines {

/// Unit::is_enabled(), also for the unit of an init script. The state of that unit is always
/// "generated", and its links are in /etc/rc?.d.
inline bool is_enabled_unit_or_script(const Unit& unit) {
  return unit.is_enabled() || (unit.value("SourcePath").starts_with("/etc/init.d/") &&
                               !unit.related("WantedBy").empty());
}

}  // namespace systole::crmd::machines
