#pragma once

#include <map>
#include <string>

#include "crmd/admin/machines/step.h"
#include "crmd/admin/machines/unit_survey.h"
#include "lib/xml/element.h"

/// The drop-ins that let a unit start only where the cluster runs it (lib/model/unit_guard.h).
namespace systole::crmd::machines {

class Runner;

/// The text of each drop-in, by its unit.
using Guards = std::map<std::string, std::string>;

/// The units of the resources below `element` that can have a guard. A clone runs on several nodes,
/// and so has none.
UnitNames guardable_units(xml::Element element);

/// Those of guardable_units() that have a guard on the node.
UnitNames guarded_units(Machine& node, xml::Element configuration);

/// What a start of the unit pulls in even if it is skipped: its triggers, the units that stop with
/// it, and those among `own`.
UnitNames parts_pulled_in(UnitSurvey& survey, const std::string& name, UnitNames own);

/// The guards for the resources with one of `units`. They also cover what such a unit would start
/// on a standby: its parts, the jobs that it triggers, and the cluster's mounts.
Guards plan_guards(UnitSurvey& survey, xml::Element configuration, const UnitNames& units);

/// Those of plan_guards() that the node lacks.
base::Result<Guards> missing_guards(Machine& node, xml::Element configuration,
                                    const UnitNames& units);

/// `unmanaged` are the units that are no resources yet. They can still start, in case the command
/// fails before its commit.
Steps guard_steps(Machine& node, const Guards& guards, const UnitNames& unmanaged);

/// For a node that got the drop-ins of the resources' units from another node or from a backup.
base::Result<void> complete_guards(Machine& node, xml::Element configuration, Runner& runner);

/// Removes the guards that serve none of `managed`.
base::Result<void> remove_guards(Machine& node, const UnitNames& managed, Runner& runner);

bool has_guard(const Unit& unit);

}  // namespace systole::crmd::machines
