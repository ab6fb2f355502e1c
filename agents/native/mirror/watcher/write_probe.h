#pragma once

#include <cstdint>
#include <memory>

#include "agents/native/mirror/core/observation.h"
#include "lib/model/mirror_report.h"

namespace systole::mirror {

/// Tries the mounted file system of a DRBD device, in a thread that ends with the process.
///
/// Every few seconds it enters the file system as a writer, and changes nothing. That finds a
/// freeze without any wear. Only every two minutes it syncs one block of a file without a name.
class WriteProbe {
 public:
  explicit WriteProbe(std::int64_t minor);

  /// This does not wait for the disk.
  WriteActivity activity() const;
  /// Adds the directory to a report of a frozen file system.
  void complete(model::MirrorReport& report) const;

 private:
  struct Shared;
  std::shared_ptr<Shared> shared_;
};

}  // namespace systole::mirror
