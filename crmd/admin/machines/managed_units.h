#pragma once

#include "crmd/admin/machines/machine.h"
#include "crmd/admin/machines/runner.h"
#include "crmd/admin/machines/unit_survey.h"
#include "lib/xml/element.h"

/// The units of systemd that only the cluster may start.
namespace systole::crmd::machines {

/// The units that a resource with this agent runs or replaces.
UnitNames units_of_agent(const ocf::AgentName& agent);

/// The same for all resources below an element of a CIB.
UnitNames managed_units(xml::Element element);

/// The symbolic links in /etc/systemd/system that have the name of the unit or of its template.
base::Result<std::vector<FileInfo>> links_of_unit(Machine& node, const std::string& unit);

/// Keeps a unit from starting at boot. Unlike `systemctl disable`, it keeps the link to a unit file
/// that lies outside of systemd's folders. A failed unit becomes inactive.
Step disable_step(Machine& machine, const std::string& unit);

/// Taking it back starts those of the units that were active, and the units that stopped with them.
Step stop_step(Machine& machine, const std::vector<std::string>& units);

/// Stops and disables these units with their triggers and umbrellas. A unit that its package has
/// started would run twice as soon as the machine joins the cluster.
base::Result<void> disable_units(Machine& machine, const UnitNames& units, Runner& runner);

}  // namespace systole::crmd::machines
