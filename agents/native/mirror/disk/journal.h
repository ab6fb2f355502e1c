#pragma once

#include <string>

#include "lib/base/result.h"

/// The JournalMark and the SealedContents that a node keeps for its copy. `disk` is the kernel's
/// name of a block device. These functions only read that disk, but can wait for it without a
/// limit.
namespace systole::mirror {

/// Whether the disk lacks writes that this node has seen on its copy.
bool has_gone_back(const std::string& mirror, const std::string& disk);

/// Stores how far the journal on the disk is. The copy must not be half copied.
base::Result<void> note_journal_end(const std::string& mirror, const std::string& disk);

bool has_journal_mark(const std::string& mirror);
base::Result<void> forget_journal_mark(const std::string& mirror);

/// Stores the contents of a disk that DRBD has released. They count for as long as that seal
/// exists.
base::Result<void> note_sealed_contents(const std::string& mirror, const std::string& disk,
                                        const std::string& seal);

/// Whether something other than DRBD has written to the disk since it got this seal.
bool was_written_outside(const std::string& mirror, const std::string& disk,
                         const std::string& seal);

}  // namespace systole::mirror
