#include "agents/native/health/echo.h"

#include <cstring>

#include "agents/native/common/ping.h"
#include "agents/native/lvs/checks/probe.h"

namespace systole::health {

lvs::Verdict echo(const netlink::IpAddress& address, base::Milliseconds timeout) {
  using End = native::PingResult::End;
  const native::PingResult result = native::ping(address, timeout, native::PingSize::kSmall);
  switch (result.end) {
    case End::kAnswered:
      return {};
    case End::kNoSocket:
      return {lvs::Outcome::kInconclusive, std::strerror(result.error)};
    case End::kNoRoute:
      return {lvs::Outcome::kFailed, std::strerror(result.error)};
    case End::kNotSent:
      return lvs::verdict_for_error(result.error);
    case End::kSilent:
      break;
  }
  return {lvs::Outcome::kFailed, "no answer to a ping"};
}

}  // namespace systole::health
