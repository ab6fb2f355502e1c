#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Chooses the settings of DRBD that decide its speed. They are never written to the resource file,
/// because the two nodes can have different hardware, but must have the same file.
namespace systole::mirror {

/// What is known about the blocks that a disk has discarded.
enum class Discards : std::uint8_t {
  /// They may keep their contents, as on a virtual disk whose host ignores the request.
  kUnknown,
  /// They were empty in a test, and the disk can empty blocks without receiving the zeros.
  kTested,
  /// They are always empty, because the disk is a thin volume of the device mapper.
  kThinVolume,
};

struct Hardware {
  std::optional<std::int64_t> link_mbit{};  ///< a virtual card usually reports no speed
  bool is_link_shared = true;               ///< Corosync prefers it too
  std::int64_t memory_kib = 0;
  Discards discards = Discards::kUnknown;
  std::uint64_t largest_discard = 0;  ///< in bytes
};

/// KiB in a second that TCP can send over such a link.
std::int64_t link_rate_kib(std::int64_t link_mbit);

/// The pool of a thin volume, as "MAJOR:MINOR". Empty unless the device mapper's `table` is that of
/// a thin volume without an external origin, whose contents a discard would uncover.
std::string thin_pool_in(std::string_view table);
/// Whether the pool with this table clears a block before it uses it again.
bool clears_new_blocks(std::string_view pool_table);

/// The value of a setting in the output of `drbdsetup show --show-defaults`; empty if it has none.
std::string shown_value(std::string_view shown, std::string_view name);
/// The IP address of the peer in that output; empty without a connection.
std::string shown_peer_address(std::string_view shown);

/// Whether the user has chosen a setting of the resync's rate in this configuration.
bool has_own_rates(std::string_view configuration);

/// The runs of drbdsetup that give the device its settings; none if `shown` already has them.
/// They leave out c-max-rate, which ResyncPace chooses. If `configuration` has a setting of the
/// user, they also leave out that one and all that work together with it.
std::vector<std::vector<std::string>> tuning_commands(const Hardware& hardware,
                                                      std::string_view configuration,
                                                      std::string_view shown);

}  // namespace systole::mirror
