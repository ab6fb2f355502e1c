#pragma once

#include "crmd/cli/nodes/session.h"
#include "crmd/cli/nodes/steps.h"
#include "crmd/cli/nodes/unit.h"
#include "lib/xml/element.h"

/// The units of systemd that only the cluster may start.
namespace systole::crmd::nodes {

/// The units that a resource with this agent runs or replaces.
UnitNames units_of_agent(const ocf::AgentName& agent);

/// The same for all resources below an element of a CIB.
UnitNames managed_units(xml::Element element);

/// Stops and disables these units with their triggers and umbrellas. A unit that its package has
/// started would run twice as soon as the machine joins the cluster.
base::Result<void> disable_units(Session& machine, const UnitNames& units, Steps& steps);

}  // namespace systole::crmd::nodes
