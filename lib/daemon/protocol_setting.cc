#include "lib/daemon/protocol_setting.h"

#include <algorithm>
#include <string>

#include "lib/base/strings.h"
#include "lib/daemon/environment.h"

namespace systole::daemon {

base::Result<base::ProtocolRange> offered_protocol() {
  using base::kSupportedProtocol;
  const std::string text = environment("SYSTOLE_PEER_PROTOCOL");
  if (text.empty()) return kSupportedProtocol;
  base::Result<base::ProtocolRange> range = base::parse_protocol_range(text);
  if (!range) {
    return {range.error().code, base::cat("SYSTOLE_PEER_PROTOCOL: ", range.error().message)};
  }
  if (range->highest < kSupportedProtocol.lowest || range->highest > kSupportedProtocol.highest) {
    return {base::Errc::kInvalidArgument,
            base::cat("SYSTOLE_PEER_PROTOCOL is ", text, ", but this release supports only ",
                      base::to_string(kSupportedProtocol))};
  }
  // A setting such as 1-7 is valid for release 0.6, and must not keep an upgraded node out.
  range->lowest = std::max(range->lowest, kSupportedProtocol.lowest);
  return range;
}

}  // namespace systole::daemon
