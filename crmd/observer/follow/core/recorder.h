#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/ports.h"
#include "crmd/observer/follow/core/scope.h"
#include "crmd/observer/follow/core/service_settings.h"

namespace systole::observer::follow {

/// A change becomes a version when its neighbourhood has been quiet for this long. The files of one
/// deployment then follow together, and a slip that is corrected at once does not follow at all.
inline constexpr std::chrono::seconds kQuietTime{45};
/// A file that never stops changing holds the others back for at most this long.
inline constexpr std::chrono::minutes kLongestWait{5};
/// With more keys, the node stops comparing.
inline constexpr std::size_t kMostKeys = 500'000;

/// Turns the changes of one node into versions in its ledger.
class Recorder {
 public:
  struct Context {
    Tree& tree;
    Ledger& ledger;
    const MachineFiles& lists;
    std::string node;
    std::function<std::uint64_t()> new_id;  ///< a random number, and never 0
  };

  explicit Recorder(Context context);

  /// Begins to look at all keys of `scope`.
  void scan(Scope scope);
  /// The scope of the last finished scan. The ledger lacks nothing of it that has lasted.
  const Scope& scanned() const { return scanned_; }
  bool covers(const std::string& key) const;

  /// The key may have changed. With `is_deep`, so may everything below it.
  void notice(const std::string& key, bool is_deep);
  /// A service has failed. The changes that wait may be the cause.
  void note_failure();
  /// The failed services work again on this node, so the changes that note_failure() has accused
  /// since this recorder began were not the cause.
  void note_recovery(Now now);
  /// Tells where the services' settings are in use. An untested change is released when its service
  /// has worked on this node.
  void note_settings(const ServiceSettings::Use& use, Now now);
  /// Whether the node runs a service.
  void set_serving(bool serves) { serves_ = serves; }

  /// Does a limited amount of work, and returns the keys whose versions have changed.
  std::vector<std::string> work(Now now);
  /// When work() has something to do.
  std::optional<std::chrono::milliseconds> due() const;

  /// Whether the ledger may lack changes from before the start, or a part of the scope.
  bool is_scanning() const { return is_scanning_; }
  /// Whether it has yet to look at some keys that may have changed.
  bool is_looking() const { return !visits_.empty() || !sweeps_.empty() || !found_.empty(); }
  bool is_overfull() const { return visited_ > kMostKeys; }
  /// Whether it has recorded only a part of the changes that belong together.
  bool is_recording() const { return !batch_.present.empty() || !batch_.gone.empty(); }
  bool is_waiting(const std::string& key) const;
  std::size_t waiting_count() const;
  /// The first keys that wait.
  std::vector<std::string> waiting_keys(std::size_t most) const;

  /// Gives the present states versions that replace those of all other nodes.
  void insist(std::span<const std::string> keys, Now now);
  /// Makes the own version a descendant of `other`, which has the same state.
  void adopt(const std::string& key, Ledger::Row& row, const Version& other);
  /// Records that another node's version has replaced the own one.
  void note_installed(const Installation& done);

 private:
  struct Wait {
    std::chrono::milliseconds first{};
    std::chrono::milliseconds last{};
    std::size_t stamp_hash = 0;
    bool is_gone = false;
  };
  struct Area {
    std::map<std::string, Wait> keys;
    std::chrono::milliseconds first{};
    std::chrono::milliseconds last{};
  };
  /// The changes of one area that have become due. The deletions come last, because the other
  /// changes tell whether they are part of a restore.
  struct Batch {
    std::vector<std::string> present;
    std::vector<std::string> gone;
    std::set<std::string> restless;
    std::uint32_t flags = 0;
    bool has_written = false;  ///< it has more than deletions
  };

  void visit(Now now);
  void sweep(Now now);
  void touch(const std::string& key, Now now);
  void stop_waiting(const std::string& key);
  void take_due_area(Now now);
  void record_batch(Now now);
  void record_found();
  void clear_flag(const std::string& key, Version::Flag flag, Now now);
  void record(const std::string& key, Entry seen, Now now);
  Version successor(const Ledger::Row& row, Version version, Now now) const;
  void put(const std::string& key, const Entry& entry);

  Context context_;
  Scope scope_;
  Scope scanned_;
  bool is_scanning_ = true;
  bool serves_ = false;
  std::size_t visited_ = 0;             ///< the keys of the present scan
  std::map<std::string, bool> visits_;  ///< whether each is deep
  /// For each folder whose recorded keys are being checked, the last one that was.
  std::map<std::string, std::string> sweeps_;
  std::vector<std::string> found_;
  std::map<std::string, Area> areas_;
  Batch batch_;
  std::set<std::string> suspects_;
  ServiceSettings settings_;
  std::vector<std::string> changed_;
};

}  // namespace systole::observer::follow
