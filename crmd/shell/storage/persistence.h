#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/event.h"
#include "crmd/shell/storage/conflict_files.h"
#include "crmd/shell/storage/stamp_file.h"
#include "crmd/shell/worker.h"
#include "lib/base/result.h"
#include "lib/cib/store/store.h"
#include "lib/daemon/event_loop.h"

namespace systole::crmd {

/// The CIB on this node's disk: read at start, written by a thread of its own.
class Persistence {
 public:
  using Done = std::function<void(event::Persisted)>;
  using Listed = std::function<void(event::ConflictsListed)>;

  /// `done` is called from the loop once for each persist(), in their order. `loop` outlives this.
  Persistence(daemon::EventLoop& loop, const std::string& directory, Done done);
  /// Finishes the writes; `done` is not called for them any more.
  ~Persistence();

  struct Start {
    std::optional<event::StoredCib> stored;  ///< absent: nothing there, or nothing usable
    std::vector<std::string> problems;       ///< what had to be set aside, a sentence each
  };
  /// The newest usable CIB. Blocks; to be called before the first persist(). kPermission and kIo
  /// when the files are there but cannot be read: starting without them could lose them.
  /// kUnsupported when a newer release wrote them.
  base::Result<Start> load();

  /// Writes that wait for the disk are joined to the newest of them.
  void persist(effect::Persist request);

  /// Saves an overridden configuration as a conflict file. Until that succeeds, each persist()
  /// tries it again and fails.
  void keep_conflict(effect::KeepConflict request);

  /// `listed` is called from the loop whenever the set of conflict files has changed.
  void watch_conflicts(Listed listed);

 private:
  void write_pending();
  base::Result<void> save_conflicts();
  void list_conflicts(bool at_start);
  base::Result<void> write(const effect::Persist& request);

  daemon::EventLoop& loop_;
  cib::Store store_;
  std::string stamp_path_;
  std::shared_ptr<Done> done_;
  Listed listed_;
  std::vector<std::string> known_conflicts_;
  daemon::Timer conflict_poll_;
  std::mutex mutex_;
  std::vector<effect::Persist> pending_;  ///< guarded by mutex_
  // Of the thread, once it has work.
  std::string signature_;   ///< of the CIB on disk; empty: unknown
  cib::FileContent saved_;  ///< by this process, last
  Stamp stamp_;
  std::string last_failure_;
  bool from_backup_ = false;  ///< cib.xml is missing, although `signature_` is known
  ConflictFiles conflicts_;
  Worker worker_;  ///< last: it uses the others
};

}  // namespace systole::crmd
