#pragma once

#include <string>

#include "lib/cib_model/snapshot_reader.h"
#include "lib/xml/element.h"

namespace systole::simulation {

/// The DC makes no plan for a change of an attribute that plans cannot read. This computes the plan
/// with and without those attributes of `cib`, which is the root element. Returns what is wrong, or
/// nothing if the two plans are equal.
std::string compare_skipped_plan(xml::Element cib, const cib_model::ReadOptions& reading);

}  // namespace systole::simulation
