#include "lib/daemon/protocol_setting.h"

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
  if (!kSupportedProtocol.contains(range->lowest) || !kSupportedProtocol.contains(range->highest)) {
    return {base::Errc::kInvalidArgument,
            base::cat("SYSTOLE_PEER_PROTOCOL is ", text, ", but this release supports only ",
                      base::to_string(kSupportedProtocol))};
  }
  return range;
}

}  // namespace systole::daemon
