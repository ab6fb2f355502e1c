#include "crmd/shell/warnings/clock_offsets.h"

#include <algorithm>

namespace systole::crmd {
namespace {

constexpr std::chrono::milliseconds kLeastOffset{250};

}  // namespace

std::vector<model::ClockOffset> find_clock_offsets(std::vector<ClockReading> readings,
                                                   const std::vector<model::ClockOffset>& shown) {
  using std::chrono::abs;
  if (readings.empty()) return {};
  std::ranges::stable_sort(readings, {}, &ClockReading::offset);
  const ClockReading& lower = readings[(readings.size() - 1) / 2];
  const ClockReading& upper = readings[readings.size() / 2];
  const ClockReading& median = abs(upper.offset) < abs(lower.offset) ? upper : lower;
  std::vector<model::ClockOffset> offsets;
  for (const ClockReading& reading : readings) {
    if (&reading == &median) continue;
    const std::chrono::milliseconds offset = reading.offset - median.offset;
    const std::chrono::milliseconds error = reading.error + median.error;
    const auto known = std::ranges::find(shown, reading.node, &model::ClockOffset::node);
    const std::chrono::milliseconds old(known == shown.end() ? 0 : known->offset_ms);
    if (known != shown.end() && abs(offset - old) <= abs(old) / 4 + error &&
        std::ranges::count(readings, known->other, &ClockReading::node) > 0) {
      offsets.push_back(*known);
    } else if (abs(offset) - error >= kLeastOffset) {
      offsets.push_back({reading.node, median.node, offset.count()});
    }
  }
  std::ranges::sort(offsets, {}, &model::ClockOffset::node);
  return offsets;
}

}  // namespace systole::crmd
