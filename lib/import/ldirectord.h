#pragma once

#include <vector>

#include "lib/import/pool.h"

namespace systole::importer {

/// The pools of one ldirectord.cf.
std::vector<Pool> read_ldirectord(Conversion& conversion, const Source& source);

/// Makes a clone of each pool, and a group of the addresses in the options.
void convert_ldirectord(Conversion& conversion, const std::vector<Source>& sources);

}  // namespace systole::importer
