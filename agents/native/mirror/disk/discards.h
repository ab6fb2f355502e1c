#pragma once

#include <cstdint>
#include <string>

#include "agents/native/mirror/core/tuning.h"
#include "lib/base/result.h"

/// Whether a disk empties the blocks that it discards. The kernel does not know that.
namespace systole::mirror {

/// Tries it on the first 4 MiB of a disk that is about to get a new copy, restores them, and stores
/// the result. A crash can leave them overwritten. Errors: kIo and those of the files.
base::Result<void> test_discards(const std::string& mirror, const std::string& path);

/// `disk` is the kernel's name of the mirror's disk. This may run dmsetup.
Discards read_discards(const std::string& mirror, const std::string& disk);

/// In bytes; zero if the disk cannot discard.
std::uint64_t largest_discard(const std::string& disk);

}  // namespace systole::mirror
