#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace systole::observer {

/// One command of a job.
struct RunKey {
  std::string job;
  std::string user{};     ///< from the kernel, so that nobody can speak for another's command
  std::string command{};  ///< command_id(); empty for a script or a timer

  auto operator<=>(const RunKey&) const = default;
};

/// Names one due time of a command, with the same number on all nodes.
using DueTime = std::int64_t;
/// A start by hand, or by a timer without a calendar.
inline constexpr DueTime kNoDueTime = 0;

struct RunRecord {
  std::uint64_t version = 0;     ///< counts the changes, to choose between two copies
  std::vector<DueTime> taken{};  ///< the last ones, in the order in which they were taken
  std::uint32_t running_on = 0;  ///< the number of a node, or 0
  std::string failure{};         ///< of the last run that has ended, such as "failed on a (...)"

  bool operator==(const RunRecord&) const = default;
};

/// Which due times have been taken, and how the last runs ended. Each node keeps a copy on its
/// disk, and applies the same messages in the same order.
class Ledger {
 public:
  static constexpr std::size_t kMostDueTimes = 64;
  static constexpr std::size_t kMostCommandsOfUser = 200;  ///< in one job

  /// False if some node has taken it before.
  bool take(const RunKey& key, DueTime due, std::uint32_t node);
  void end(const RunKey& key, std::string failure);
  /// The runs on that node count as failed. They are not repeated, because they may have had
  /// their effect.
  void lose_node(std::uint32_t node);
  /// Adds what to_text() of another copy says. Ignores another format.
  void merge(std::string_view text);

  bool is_taken(const RunKey& key, DueTime due) const;
  bool is_running_on(const RunKey& key, std::uint32_t node) const;
  const std::map<RunKey, RunRecord>& records() const { return records_; }
  std::string to_text() const;

 private:
  RunRecord& record_of(const RunKey& key);

  std::map<RunKey, RunRecord> records_;
};

}  // namespace systole::observer
