#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "lib/base/duration.h"
#include "lib/base/result.h"
#include "lib/netlink/ipvs/table.h"

namespace systole::lvs {

/// The parameters of one resource, by name. An empty value counts as not set.
using Parameters = std::map<std::string, std::string, std::less<>>;

enum class CheckKind : std::uint8_t { kTcp, kUdp, kHttp, kHttps, kCommand };

/// One health check of one real server. Equal checks run only once, even if several virtual
/// services use them.
struct Check {
  ipvs::Endpoint target{};
  CheckKind kind = CheckKind::kTcp;
  base::Milliseconds interval{0};  ///< from the start of one run to the start of the next
  base::Milliseconds timeout{0};
  base::Milliseconds reentry{0};  ///< how long a failed server must pass before it is used again
  std::uint32_t fall = 1;         ///< consecutive failures that take a server out
  std::uint32_t rise = 1;         ///< consecutive passes that bring it back
  std::string send{};             ///< bytes, with the escapes resolved
  std::string expect{};           ///< a valid extended regular expression, or empty
  std::string path{};
  std::string host{};
  bool head = false;                            ///< HEAD instead of GET
  std::vector<std::pair<int, int>> statuses{};  ///< inclusive ranges of HTTP status codes
  bool verify = false;
  std::string ca_file{};
  std::vector<std::string> command{};  ///< with the placeholders replaced

  auto operator<=>(const Check&) const = default;
};

struct RealServer {
  ipvs::Destination destination{};
  std::vector<Check> checks{};  ///< all must pass; a server without checks is always up
  bool quiescent = false;       ///< while it is down, it stays in the table with weight 0
  bool drained = false;
};

struct VirtualService {
  ipvs::Service service{};
  std::vector<RealServer> servers{};
  /// They replace `servers` while the usable ones weigh less than `min_weight`. They have no
  /// checks.
  std::vector<RealServer> fallbacks{};
  std::uint32_t min_weight = 1;
};

/// Everything that one resource asks of the director.
struct Config {
  std::vector<VirtualService> services{};
  std::optional<ipvs::SyncSettings> sync{};
  ipvs::Timeouts timeouts{};
  bool set_sysctls = true;
};

/// Reads and validates the parameters (parameters.h lists them) without looking at this machine.
/// Unknown parameters are ignored. An error is kInvalidArgument, and its message names the
/// parameter.
base::Result<Config> read_config(const Parameters& parameters);

}  // namespace systole::lvs
