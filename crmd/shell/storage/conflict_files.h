#pragma once

#include <string>
#include <utility>
#include <vector>

#include "lib/base/result.h"

namespace systole::crmd {

/// The files `conflict-*.xml` beside the CIB, each a configuration that was overridden. Calls
/// block; use one thread at a time.
///
/// There are at most kMostFiles. The oldest others move into one compressed file, which is listed
/// too.
class ConflictFiles {
 public:
  static constexpr std::size_t kMostFiles = 20;

  explicit ConflictFiles(std::string directory) : directory_(std::move(directory)) {}

  /// Queues a CIB for flush().
  void add(std::string text) { unsaved_.push_back(std::move(text)); }

  bool has_unsaved() const { return !unsaved_.empty(); }

  /// Writes the queued CIBs durably, each to a new file. After an error the rest stays queued.
  base::Result<void> flush();

  /// The paths of all conflict files, sorted.
  base::Result<std::vector<std::string>> list() const;

 private:
  std::string unused_path() const;
  base::Result<void> archive_oldest() const;

  std::string directory_;
  std::vector<std::string> unsaved_;
};

}  // namespace systole::crmd
