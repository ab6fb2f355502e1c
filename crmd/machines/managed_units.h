#pragma once

#include "crmd/machines/machine.h"
#include "crmd/machines/runner.h"
#include "crmd/machines/unit.h"
#include "lib/xml/element.h"

/// The units of systemd that only the cluster may start.
namespace systole::crmd::machines {

/// The units that a resource with this agent runs or replaces.
UnitNames units_of_agent(const ocf::AgentName& agent);

/// The same for all resources below an element of a CIB.
UnitNames managed_units(xml::Element element);

/// Stops and disables these units with their triggers and umbrellas. A unit that its package has
/// started would run twice as soon as the machine joins the cluster.
base::Result<void> disable_units(Machine& machine, const UnitNames& units, Runner& runner);

}  // namespace systole::crmd::machines
