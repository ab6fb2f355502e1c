#pragma once

#include <vector>

#include "lib/import/keepalived/globals.h"
#include "lib/import/pool.h"

namespace systole::importer {

/// Takes the virtual servers and their groups from `top`, the directives of the file. Every pool
/// gets the parameters `common`.
std::vector<Pool> read_virtual_servers(Conversion& conversion, Block& top,
                                       const KeepalivedGlobals& globals, const Parameters& common);

}  // namespace systole::importer
