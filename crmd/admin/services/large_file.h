#pragma once

#include <cstdint>

#include "crmd/admin/machines/machine.h"

namespace systole::crmd::services {

/// The size of a listed regular file that is too large for Machine::read(); otherwise 0.
std::uint64_t large_size(const machines::FileInfo& file);

/// FileCopies a regular file in pieces, and makes holes of its zeros. The old version stays in
/// place until the copy has the source's checksum, and is then kept in the backup folder.
base::Result<void> copy_in_pieces(machines::Machine& from, machines::Machine& to,
                                  const machines::FileInfo& file);

}  // namespace systole::crmd::services
