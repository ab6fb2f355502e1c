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
  /// What a failed write leaves behind. An empty file needs no space, and read() refuses it.
  enum class AfterError : bool { kNoFile, kEmptyFile };

  explicit CheckpointFile(std::string path, AfterError after_error = AfterError::kNoFile)
      : path_(std::move(path)), after_error_(after_error) {}

  /// Returns the records and deletes the file, so that a checkpoint that crashes the controller
  /// does so only once. An incomplete last record is dropped. No file gives no records.
  base::Result<std::vector<std::string>> take();

  /// The same, but the file stays.
  base::Result<std::vector<std::string>> read() const;
  /// After an error the records are gone, and appends are skipped until it is replaced.
  base::Result<void> apply(const effect::Checkpoint& change);

 private:
  base::Result<void> replace(const std::string& record);
  base::Result<void> append(std::string_view bytes);
  base::Result<void> discard();
  base::Result<void> truncate();

  std::string path_;
  AfterError after_error_;
  process::UniqueFd file_;
};

}  // namespace systole::crmd
