#pragma once

#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crmd/observer/follow/core/peers.h"
#include "crmd/observer/follow/core/recorder.h"
#include "crmd/observer/follow/core/transfer.h"
#include "crmd/observer/follow/core/verdict.h"

namespace systole::observer::follow {

struct Difference {
  Verdict verdict{};  ///< the one that weighs most, of those between this node and another
  std::chrono::milliseconds since{};
};
using Differences = std::map<std::string, Difference>;

/// One node's part. It records its own changes, judges each key against each other node, and
/// fetches the versions that follow. A node never writes to another one.
class Replica {
 public:
  explicit Replica(const Recorder::Context& context);

  Recorder& recorder() { return recorder_; }
  const Recorder& recorder() const { return recorder_; }
  const Peers& peers() const { return peers_; }
  const NodeFacts& facts() const { return facts_; }
  const Differences& differences() const { return differences_; }
  /// Whether differences() may lack some, because a scan or a comparison is not finished.
  bool is_comparing() const;

  /// Whether a node has changed the key since its last version, so that its verdict is out of date.
  bool is_changing(const std::string& key) const {
    return recorder_.is_waiting(key) || peers_.is_waiting(key);
  }
  /// Whether some changes have arrived, and others are still to come.
  bool is_transferring() const { return transfer_ || !plan_.empty(); }

  void set_facts(NodeFacts facts);
  /// A process has joined the group, perhaps this one.
  void greet() { peers_.greet(); }
  void forget(const std::string& member);
  void receive(const std::string& member, std::string_view message);

  /// Does a limited amount of work. Call it after each of the other functions, and at due().
  void work(Now now);
  std::optional<std::chrono::milliseconds> due() const;
  /// For all members of the group, in this order.
  std::vector<std::string> take_messages() { return std::exchange(outbox_, {}); }

  /// The keys whose versions on this node a command would give to the others: those at or below
  /// `names`, or without names, those for which the status advises that.
  std::vector<std::string> choose(const std::vector<std::string>& names) const;
  /// Makes the other nodes like this one where they have never agreed. Returns the number of keys.
  std::size_t align(Alignment alignment, Now now);

 private:
  /// A version that could not be installed.
  struct Failure {
    std::uint64_t id = 0;
    base::Error error{};
    std::chrono::milliseconds retry{};
    int count = 0;
  };

  Verdict verdict_on(const std::string& key, Ledger::Row& row);
  void review(const std::string& key, Now now);
  void review_some(Now now);
  void review_all_differences();
  bool is_fetched(const std::string& key, const Difference& difference) const;
  bool may_begin_transfer() const;
  void make_plan();
  void begin_transfer(Now now);
  void finish_transfer(Now now);
  Status status() const;

  Recorder::Context context_;
  std::vector<std::string> outbox_;
  Recorder recorder_;
  Peers peers_;
  NodeFacts facts_;
  UnixTime wall_ = 0;  ///< at the last work()
  Differences differences_;
  std::set<std::string> reviews_;
  std::optional<std::string> pass_;  ///< the last key of a review of all keys
  bool needs_plan_ = false;
  std::deque<std::string> plan_;  ///< the keys to fetch, in the order of their installation
  std::unique_ptr<Transfer> transfer_;
  std::map<std::string, Failure> failures_;
  std::chrono::milliseconds rests_until_{};  ///< after a transfer that was abandoned
};

}  // namespace systole::observer::follow
