#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"

namespace systole::witness {

/// Both change a file, and return when the change is on the disk.
base::Result<void> store_state(const std::string& path, std::string_view text);
base::Result<void> erase_state(const std::string& path);

}  // namespace systole::witness
