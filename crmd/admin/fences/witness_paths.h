#pragma once

#include <string>

#include "crmd/facts/fence_routes.h"
#include "lib/model/fence_test.h"

/// What the guards have reported about the witness in a CIB.
namespace systole::crmd::fences {

/// What commands call the witness, in the place of an agent or a device.
inline constexpr std::string_view kWitnessWord = "witness";

/// Adds the witness to a test of the devices, and corrects the verdicts. The guards try the witness
/// all the time, so their reports are its test. Those of a file are not `current`.
void add_witness_paths(xml::Element cib, const facts::FenceRoutes& routes, bool current,
                       model::FenceTest& test);

/// Why Corosync should not be disturbed now, as a clause; empty if a witness is absent or works.
std::string witness_objection(xml::Element cib);

}  // namespace systole::crmd::fences
