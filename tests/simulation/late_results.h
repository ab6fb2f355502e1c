#pragma once

#include "crmd/core/wire/event.h"
#include "lib/xml/element.h"
#include "tests/simulation/installation.h"
#include "tests/simulation/machine.h"

/// After the loss of the status, the result of an earlier operation can make the first record of an
/// instance. No probe then finds that instance. These functions set Instance::recorded_late for it.
namespace systole::simulation {

/// Whether the status has the entry of any operation.
bool has_records(xml::Element cib);

/// Call this before the machine's controller applies the message to `cib`.
void note_late_result(Machine& machine, xml::Element cib, const crmd::event::Delivered& delivered);

/// For results that were delivered before the controllers had agreed. `cib` is the first replica of
/// a controller that began without records. It has a new status if it has no probe.
void note_early_results(Machine& machine, xml::Element cib);

/// Call this with the CIB of each plan. A plan that has no record of an active instance owes it
/// nothing, so the record counts as begun at the first plan that has it.
void note_missing_records(Installation& at, xml::Element cib);

}  // namespace systole::simulation
