#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lib/base/duration.h"
#include "lib/base/result.h"
#include "lib/model/witness.h"
#include "lib/process/unique_fd.h"

namespace systole::witness {

/// What the guard publishes for the other programs of its node. A file serves for this because a
/// lease outlasts a restart of the guard, and a reader must never wait for it.

inline constexpr std::string_view kRunFolder = "/run/systole-guard";
inline constexpr std::string_view kBoardPath = "/run/systole-guard/board";

/// All times are those of process::time_since_boot().
struct Board {
  base::Milliseconds written_at{};
  bool is_armed = true;  ///< the peer could take over by the lease; otherwise nothing needs one
  base::Milliseconds lease_end{};  ///< rounded up for the kernel; see Lease::address_end()
  std::int64_t lapses = 0;         ///< grows whenever a lease returns
  bool is_active = false;          ///< something runs here that needs the lease
  std::string last_fencing{};  ///< changes whenever this node learns that it was fenced while idle
  model::WitnessReport report{};
  std::vector<std::string> exempt{};  ///< see cib::WitnessScope
  std::vector<std::string> notes{};   ///< lines for the next guard

  /// `resource` may have the number of an instance.
  bool needs_lease(std::string_view resource) const;
  /// False already in the last second, because the kernel counts a lifetime in whole seconds.
  bool has_lease(base::Milliseconds now) const;
  /// The lifetime for an address, in seconds. It does not end after `lease_end`.
  std::uint32_t lifetime(base::Milliseconds now) const;
  /// The report, or one that says that the guard is dead.
  model::WitnessReport current_report(base::Milliseconds now) const;

  bool operator==(const Board&) const = default;
};

/// The first line has the version, and the length and checksum of the others.
std::string to_text(const Board& board);
/// Nothing for another version or a half-written text. It ignores what follows the text.
std::optional<Board> parse_board(std::string_view text);

/// Keeps the file open, so that a process without free descriptors can still read it.
class BoardReader {
 public:
  /// Nothing if this node has no witness. Before the guard's first start, the board has no lease.
  std::optional<Board> read();

 private:
  process::UniqueFd file_;
  Board last_;
};

/// Reserves the file's space and overwrites it in place, so that a full /run does no harm.
class BoardWriter {
 public:
  /// kBusy if another guard runs.
  static base::Result<BoardWriter> open();
  base::Result<void> write(const Board& board);

 private:
  explicit BoardWriter(process::UniqueFd file) : file_(std::move(file)) {}

  process::UniqueFd file_;
};

}  // namespace systole::witness
