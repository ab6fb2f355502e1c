#pragma once

#include <string>
#include <string_view>

#include "lib/base/result.h"

namespace systole::history {

/// In the zlib format.
std::string compress(std::string_view bytes);

/// kDigestMismatch for damaged input, kTooLarge if the result would exceed 512 MiB.
base::Result<std::string> decompress(std::string_view bytes);

}  // namespace systole::history
