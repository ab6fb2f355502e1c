#pragma once

#include <string>
#include <vector>

#include "lib/base/result.h"

namespace systole::mirror {

/// Finds the mirror's disk, and makes it ready for `drbdadm attach`. See OwnDisk::find().
base::Result<void> prepare_disk(const std::string& mirror);

/// The main() of `mirror disk WORDS...`. Commands of other releases call it, so the words must keep
/// their meaning. It exits with 1 after a failure, and with 2 for unknown words, as release 0.5
/// does for all of them.
///
///     find MIRROR                 prepare_disk()
///     attach MIRROR               the same, and attaches it
///     invalidate MIRROR           gives the attached copy up, so that it gets all data again
///     check MIRROR [PEER PATH]    OwnDisk::check(); also notes the name of the peer's disk
///     check-old MIRROR            the same, but only for a mirror of release 0.4
///     show MIRROR [PATH]          prints DiskFacts
///     reserve MIRROR PATH         OwnDisk::reserve()
///     claim MIRROR PATH           OwnDisk::claim()
///     learn-all                   after an upgrade: adopt_mirrors(), and notes the disks' names
///     find-all, seal-all          around a run of the cluster, for mirrors with LINBIT's agent
int run_disk_command(std::vector<std::string> words);

}  // namespace systole::mirror
