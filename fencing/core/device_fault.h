#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace systole::fencing {

/// What keeps a configured way of fencing from working. Each fencer publishes the faults that it
/// knows in an attribute of its node, which the status reads.

/// The number is the version of the value's format.
inline constexpr std::string_view kFaultsAttribute = "#systole-fence-faults-1";

struct DeviceFault {
  enum class Kind : std::uint8_t {
    kFailing,   ///< the reporter gets no answer from the device; other nodes may
    kUnusable,  ///< the device answers, but not about the target, or the watchdog does not count
    kWrong,     ///< it has reported the target as off while that was running
    kNoVote,    ///< the quorum device gives `target` no vote, so that node could not go on alone
  };
  Kind kind = Kind::kFailing;
  std::string device{};
  std::string target{};
  std::string reason{};    ///< a clause for people
  std::string reporter{};  ///< set by read_faults() for all nodes

  bool operator==(const DeviceFault&) const = default;
};

/// "KIND DEVICE TARGET REASON" for each fault, separated by "|".
std::string faults_value(const std::vector<DeviceFault>& faults);

/// Skips what it cannot read.
std::vector<DeviceFault> parse_faults_value(std::string_view value);

}  // namespace systole::fencing
