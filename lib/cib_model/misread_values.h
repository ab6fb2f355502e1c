#pragma once

#include <string>
#include <vector>

#include "lib/xml/element.h"

namespace systole::cib_model {

/// Finds the durations, scores, booleans, numbers and dates of `cib` of which the cluster ignores a
/// part, or which it replaces with a default. It checks the configuration and the transient node
/// attributes, whether or not a rule currently selects the value.
///
/// Returns one printable line for each, in document order and without duplicates. A line names the
/// element, the value and how it is read:
/// `op 'web-monitor': interval '1h30' is read as 1h`.
std::vector<std::string> find_misread_values(xml::Element cib);

}  // namespace systole::cib_model
