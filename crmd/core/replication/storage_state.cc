#include "crmd/core/replication/storage_state.h"

#include "lib/base/check.h"

namespace systole::crmd {

void check_invariants(const Storage& storage) {
  const Disk& disk = storage.disk;
  CHECK(disk.content.change <= disk.change);
  CHECK(storage.redundancy.first_change <= disk.change);
  // Only another write can show that the disk works again.
  CHECK(disk.health == DiskHealth::kWorking || disk.in_progress || disk.outdated);
  CHECK(!disk.in_progress || disk.in_progress->content.change >= disk.content.change);
}

}  // namespace systole::crmd
