#pragma once

#include <map>

#include "crmd/admin/machines/unit_survey.h"
#include "crmd/admin/services/node_work.h"

/// The work on units that several kinds need.
namespace systole::crmd::services {

using UnitReports = std::map<std::string, machines::UnitReport>;

/// Adds the steps that disable these units with their triggers and umbrellas, and that stop those
/// which the cluster does not run yet.
void plan_disabling(const Takeover& takeover, machines::Machine& node, const UnitReports& units);

/// Adds the steps that give start conditions to the candidates' units, and to the units that pull
/// in a new mount.
base::Result<void> plan_start_conditions(const Takeover& takeover, machines::Machine& node);

}  // namespace systole::crmd::services
