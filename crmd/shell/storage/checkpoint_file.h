#pragma once

#include <string>
#include <utility>
#include <vector>

#include "crmd/core/wire/effect.h"
#include "lib/base/result.h"
#include "lib/process/unique_fd.h"

namespace systole::crmd {

/// Holds the controller's checkpoint (crmd/core/checkpoint.h). The file belongs in a memory-backed
/// directory: it is written from the event loop and never synced.
///
/// Format 1: the line "systole-checkpoint 1", then each record as its length in decimal, a newline
/// and its bytes.
class CheckpointFile {
 public:
  explicit CheckpointFile(std::string path) : path_(std::move(path)) {}

  /// Returns the records and deletes the file, so that a checkpoint that crashes the controller
  /// does so only once. An incomplete last record is dropped. No file gives no records.
  base::Result<std::vector<std::string>> take();

  /// After an error the file is deleted, and appends are skipped until it is replaced.
  base::Result<void> apply(const effect::Checkpoint& change);

 private:
  base::Result<void> replace(const std::string& record);
  base::Result<void> append(std::string_view bytes);
  base::Result<void> discard();

  std::string path_;
  process::UniqueFd file_;
};

}  // namespace systole::crmd
