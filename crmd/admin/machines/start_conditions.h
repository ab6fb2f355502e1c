#pragma once

#include <string>

#include "crmd/admin/machines/step.h"
#include "crmd/admin/machines/unit_survey.h"
#include "crmd/survey/conditions/plan.h"
#include "lib/xml/element.h"

/// The drop-ins that let a unit start only where the cluster runs it (lib/model/start_condition.h).
/// The observer keeps them. A command writes and removes them too, so that they are right when it
/// ends.
namespace systole::crmd::machines {

class Runner;

using observer::StartConditions;

/// The units of the resources below `element` that can have a start condition. A clone runs on
/// several nodes, and so has none.
UnitNames conditionable_units(xml::Element element);

/// Those of conditionable_units() that have a start condition on the node.
UnitNames units_with_condition(Machine& node, xml::Element configuration);

/// Those of observer::plan_conditions() that the node lacks.
base::Result<StartConditions> missing_conditions(Machine& node, xml::Element configuration,
                                                 const UnitNames& units);

/// `unmanaged` are the units that are no resources yet. They can still start, in case the command
/// fails before its commit.
Steps condition_steps(Machine& node, const StartConditions& conditions, const UnitNames& unmanaged);

/// For a node that got the drop-ins of the resources' units from another node or from a backup.
base::Result<void> complete_conditions(Machine& node, xml::Element configuration, Runner& runner);

/// Removes the start conditions that serve none of `managed`.
base::Result<void> remove_conditions(Machine& node, const UnitNames& managed, Runner& runner);

}  // namespace systole::crmd::machines
