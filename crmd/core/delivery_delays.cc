#include "crmd/core/delivery_delays.h"

#include <algorithm>
#include <optional>
#include <variant>

namespace systole::crmd {
namespace {

constexpr Milliseconds kUsualDelay{250};
/// Two monotonic clocks may drift apart by one part in so many.
constexpr int kDrift = 2000;
/// The times come from the network, and must not overflow.
constexpr Milliseconds kLatestTime = Milliseconds::max() / 8;

std::optional<Now> time_of_sending(const Message& message) {
  const auto stamp = [](const auto& each) -> std::optional<Now> {
    if constexpr (requires { each.now; }) return each.now;
    return std::nullopt;
  };
  const std::optional<Now> sent = std::visit(stamp, message);
  const auto is_sane = [](Milliseconds time) {
    return time >= -kLatestTime && time <= kLatestTime;
  };
  return sent && is_sane(sent->steady) && is_sane(sent->wall) ? sent : std::nullopt;
}

}  // namespace

Milliseconds DeliveryDelays::measure(NodeNumber sender, const Message& message, const Now& now) {
  const std::optional<Now> sent = time_of_sending(message);
  if (!sent) return {};
  const Milliseconds lead = now.steady - sent->steady;
  Lead& known = leads_.try_emplace(sender, Lead{lead, now.steady}).first->second;
  const Milliseconds excess = lead - known.least - (now.steady - known.measured_at) / kDrift;
  if (excess <= Milliseconds::zero()) known = {lead, now.steady};
  // Time synchronization may slew a monotonic clock, and set a wall clock. A real delay shows in
  // both.
  const Milliseconds delay = std::min(excess, now.wall - sent->wall);
  return delay > kUsualDelay ? delay : Milliseconds::zero();
}

}  // namespace systole::crmd
