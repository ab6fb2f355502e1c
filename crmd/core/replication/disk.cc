#include "crmd/core/replication/disk.h"

#include <string>

#include "lib/base/strings.h"
#include "lib/xml/write.h"

namespace systole::crmd {
namespace {

constexpr Milliseconds kRetryWrite = std::chrono::seconds(2);
/// The other members stop waiting for this node's disk when a write takes longer than this.
constexpr std::chrono::seconds kStalledWrite{3};
constexpr std::chrono::seconds kRetestSlowDisk{10};

void set_stalled(Disk& disk, bool stalled) {
  disk.health = stalled ? DiskHealth::kStalled : DiskHealth::kWorking;
  disk.error = stalled ? base::cat("a write took more than ", kStalledWrite.count(), " s") : "";
}

void start_write(const StorageContext& state) {
  Disk& disk = state.storage.disk;
  disk.outdated = false;
  Disk::Write write{
      PersistId(disk.next_write++),
      {state.replica.stamp, stored_part(state.replica.document.version()), disk.change}};
  disk.in_progress = write;
  state.out.push_back(
      effect::Persist{write.id, write.content.stamp, stored_text(state.replica.document)});
  state.out.push_back(effect::ArmTimer{{TimerId::Kind::kDiskStalled, 0}, kStalledWrite});
}

}  // namespace

std::string stored_text(const cib::Document& document) {
  return xml::to_string_without(document.root(), "status", {.layout = xml::Layout::kIndented});
}

Version stored_part(Version version) {
  version.num_updates = 0;
  return version;
}

void persist(const StorageContext& state) {
  ++state.storage.disk.requests;
  if (state.storage.disk.in_progress) {
    state.storage.disk.outdated = true;
  } else {
    start_write(state);
  }
}

bool finish_write(const StorageContext& state, const event::Persisted& event) {
  Disk& disk = state.storage.disk;
  if (!disk.in_progress || disk.in_progress->id != event.id) return false;
  const Disk::Content content = disk.in_progress->content;
  const bool overdue = disk.in_progress->overdue;
  disk.in_progress.reset();
  state.out.push_back(effect::CancelTimer{{TimerId::Kind::kDiskStalled, 0}});
  if (event.error) {
    disk.health = DiskHealth::kFailed;
    disk.error = event.error->message;
    disk.outdated = true;
    state.log(base::LogLevel::kError,
              base::cat("cannot write the CIB to disk: ", event.error->message));
    state.out.push_back(effect::ArmTimer{{TimerId::Kind::kPersist, 0}, kRetryWrite});
    return true;
  }
  disk.content = content;
  // A disk that is always slow must not delay every change: only a timely write clears it.
  set_stalled(disk, overdue);
  if (disk.outdated) {
    start_write(state);
  } else if (overdue) {
    disk.outdated = true;
    state.out.push_back(effect::ArmTimer{{TimerId::Kind::kPersist, 0}, kRetestSlowDisk});
  }
  return true;
}

bool mark_stalled(Disk& disk) {
  if (!disk.in_progress) return false;
  disk.in_progress->overdue = true;
  if (disk.health != DiskHealth::kWorking) return false;
  set_stalled(disk, true);
  return true;
}

void on_persist_retry(const StorageContext& state) {
  if (state.storage.disk.outdated && !state.storage.disk.in_progress) start_write(state);
}

void disregard_disk(const StorageContext& state) {
  constexpr Version kNothing{.admin_epoch = -1};
  state.storage.disk.content.version = kNothing;
  if (state.storage.disk.in_progress) state.storage.disk.in_progress->content.version = kNothing;
}

}  // namespace systole::crmd
