#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "crmd/dashboard/http.h"
#include "lib/base/result.h"

namespace systole::crmd::dashboard {

/// Responses by request path. They are in memory, so no request ever names a file.
using Assets = std::map<std::string, Response>;

/// Reads the page and the OpenAPI description below `share` (/usr/share/systole). Files that are
/// not installed are left out.
base::Result<Assets> load_assets(const std::filesystem::path& share);

}  // namespace systole::crmd::dashboard
