#pragma once

#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/observer/follow/stored_ledger.h"
#include "lib/process/unique_fd.h"

namespace systole::observer::follow {

/// The contents on their way in, and the versions that have been replaced. Only root can read them.
class Store {
 public:
  /// The installations since the last call of end_run().
  struct Run {
    std::string name{};  ///< its time; empty until something is installed
    std::string first_key{};
    std::set<std::string> sources{};
    std::size_t count = 0;
    std::set<std::string> refreshes{};  ///< the commands that derive something from these files
  };

  /// `folder` is Systole's in /var/lib. `ledger` outlives this.
  Store(std::string folder, StoredLedger& ledger) : folder_(std::move(folder)), ledger_(ledger) {}

  base::Result<void> stage(std::size_t position, std::int64_t offset, std::string_view bytes);
  /// Stages the content that a replacement has kept.
  base::Result<void> stage_kept(std::size_t position, const Replacement& replacement);
  /// A file that was never written is empty.
  process::UniqueFd open_staged(std::size_t position) const;
  void clear_staged() const;

  /// Keeps the file or link `name` of an open folder, which is about to be replaced.
  base::Result<void> keep_file(const std::string& key, int folder, const std::string& name);
  base::Result<void> keep_entry(const std::string& key, std::string_view content);
  /// Makes the kept versions survive a power cut.
  void flush();
  /// The name of the present run. It can change with each version that is kept.
  const std::string& run_name();
  /// `run` is the name after its old version was kept.
  void note(const Installation& done, const std::string& run);

  /// Deletes the oldest kept versions: those of more than 90 days, and those of more than 3 days
  /// while all together have more than `most_bytes`. The newest runs stay even if the clock jumps.
  void prune(std::chrono::system_clock::time_point now, std::int64_t most_bytes);
  /// The share of the file system that the kept versions may fill.
  std::int64_t allowance() const;

  bool has_run() const { return !run_.name.empty(); }
  Run end_run() { return std::exchange(run_, {}); }

 private:
  std::string staged_path(std::size_t position) const;
  base::Result<std::string> place_for(const std::string& key);

  std::string folder_;
  StoredLedger& ledger_;
  Run run_;
  std::set<std::string> unflushed_;
};

/// kNoSpace unless the file system keeps a reserve after it has taken `bytes` more.
base::Result<void> require_room(int fd, std::int64_t bytes);

/// Appends all of `from` to `to`.
base::Result<void> copy_content(int from, int to);

}  // namespace systole::observer::follow
