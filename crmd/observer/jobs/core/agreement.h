#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "crmd/observer/jobs/core/ledger.h"

namespace systole::observer {

/// How long a due job waits for a move or a failover to finish.
inline constexpr std::chrono::minutes kLongestJobWait{10};

/// Where the service of a job is, as this node sees it.
enum class ServicePlace : std::uint8_t {
  kNoService,
  kOwnJob,   ///< it has no service, and was accepted as each node's own
  kStopped,  ///< on purpose
  kElsewhere,
  kHereWithoutQuorum,
  kHere,
};

struct DueRun {
  RunKey key;
  DueTime due = kNoDueTime;
  std::chrono::seconds waited{};
};

enum class JobVerdict : std::uint8_t {
  kRun,
  kClaim,  ///< it may run if Agreement::claim() wins
  kWait,
  kSkip,
};

/// Lets exactly one node take each due time. It needs a group that delivers all messages and
/// views in one order, also to their sender.
class Agreement {
 public:
  struct Answer {
    std::uint64_t ticket = 0;
    bool has_won = false;
  };

  Agreement(std::uint32_t own_node, std::string_view stored_ledger);

  /// Returns the message to send; empty for none. `lost` are the nodes that have left Corosync.
  std::string on_view(const std::set<std::uint32_t>& members, bool has_newcomer,
                      const std::set<std::uint32_t>& lost);
  /// Returns the answer if the message is a claim of this node.
  std::optional<Answer> on_message(std::uint32_t sender, std::string_view message);

  JobVerdict judge(const DueRun& run, ServicePlace place) const;

  static std::string claim(const DueRun& run, std::uint64_t ticket);
  /// `failure` is empty after a success.
  static std::string report(const RunKey& key, std::string_view failure);

  Ledger& ledger() { return ledger_; }

 private:
  std::uint32_t own_node_;
  Ledger ledger_;
  /// The members whose ledgers have not yet arrived; nothing before the first view.
  std::optional<std::set<std::uint32_t>> awaited_;
};

}  // namespace systole::observer
