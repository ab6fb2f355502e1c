#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/ports.h"
#include "lib/history/database.h"

namespace systole::observer::follow {

/// A version that another one has replaced on this node.
struct Replacement {
  std::string run;  ///< the time of the change, which is also its folder among the kept versions
  std::string key;
  Version old{};
  std::string source{};
  bool is_deletion = false;
};

/// The ledger in SQLite, and the list of what has followed. Use it only inside transaction().
class StoredLedger final : public Ledger {
 public:
  /// Sets a damaged file aside. Errors: kVersion for one of a later release, which stays as it is.
  static base::Result<std::unique_ptr<StoredLedger>> open(const std::string& file);

  /// After an error, what `body` has read may have been incomplete.
  base::Result<void> transaction(const std::function<void()>& body) {
    return database_->transaction(body);
  }
  /// Makes the finished transactions survive a power cut.
  base::Result<void> settle() { return database_->settle(); }

  Row find(const std::string& key) override;
  void put(const std::string& key, const Entry& entry, bool is_news) override;
  void erase(const std::string& key) override;
  std::uint64_t last_number() override { return last_number_; }
  std::vector<Numbered> after_number(std::uint64_t number, std::size_t most) override;
  std::vector<std::string> after_key(const std::string& key, std::size_t most) override;
  void put_peer(const std::string& node, const std::string& key, const Version& version) override;
  void clear_peer(const std::string& node) override;
  std::string setting(const std::string& name) override;
  void set(const std::string& name, const std::string& value) override;

  void add_replacement(const Replacement& replacement);
  /// Those at or below `key`, or all for an empty one, from the run `since` on. The newest is
  /// first.
  std::vector<Replacement> replacements(const std::string& key, const std::string& since,
                                        std::size_t most);
  /// The bytes that each run has replaced.
  std::map<std::string, std::int64_t> run_sizes();
  void erase_run(const std::string& run);

 private:
  explicit StoredLedger(std::unique_ptr<history::Database> database)
      : database_(std::move(database)) {}

  std::unique_ptr<history::Database> database_;
  std::uint64_t last_number_ = 0;
};

}  // namespace systole::observer::follow
