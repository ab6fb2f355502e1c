#pragma once

#include "crmd/core/interlock/rules.h"

namespace systole::crmd::interlock {

/// Fills in what the location constraints say about the discovery of each resource.
void add_discovery(xml::Element configuration, Rules& rules);

/// Fills RemoteRule::candidates (rule 16). It leaves out the resources whose discovery is
/// restricted, and those that a connection may need: they must start before they can be probed
/// behind that connection.
void add_candidates(xml::Element configuration, Rules& rules);

}  // namespace systole::crmd::interlock
