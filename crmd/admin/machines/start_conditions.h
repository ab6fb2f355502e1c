#pragma once

#include <map>
#include <string>

#include "crmd/admin/machines/step.h"
#include "crmd/admin/machines/unit_survey.h"
#include "lib/xml/element.h"

/// The drop-ins that let a unit start only where the cluster runs it (lib/model/start_condition.h).
namespace systole::crmd::machines {

class Runner;

/// The text of each drop-in, by its unit.
using StartConditions = std::map<std::string, std::string>;

/// The units of the resources below `element` that can have a start condition. A clone runs on
/// several nodes, and so has none.
UnitNames conditionable_units(xml::Element element);

/// Those of conditionable_units() that have a start condition on the node.
UnitNames units_with_condition(Machine& node, xml::Element configuration);

/// What a start of the unit pulls in even if it is skipped: its triggers, the units that stop with
/// it, and those among `own`.
UnitNames parts_pulled_in(UnitSurvey& survey, const std::string& name, UnitNames own);

/// The start conditions for the resources with one of `units`. They also cover what such a unit
/// would start on a standby: its parts, the jobs that it triggers, and the cluster's mounts.
StartConditions plan_conditions(UnitSurvey& survey, xml::Element configuration,
                                const UnitNames& units);

/// Those of plan_conditions() that the node lacks.
base::Result<StartConditions> missing_conditions(Machine& node, xml::Element configuration,
                                                 const UnitNames& units);

/// `unmanaged` are the units that are no resources yet. They can still start, in case the command
/// fails before its commit.
Steps condition_steps(Machine& node, const StartConditions& conditions, const UnitNames& unmanaged);

/// For a node that got the drop-ins of the resources' units from another node or from a backup.
base::Result<void> complete_conditions(Machine& node, xml::Element configuration, Runner& runner);

/// Removes the start conditions that serve none of `managed`.
base::Result<void> remove_conditions(Machine& node, const UnitNames& managed, Runner& runner);

bool has_condition(const Unit& unit);

}  // namespace systole::crmd::machines
