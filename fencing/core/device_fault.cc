#include "fencing/core/device_fault.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"

namespace systole::fencing {
namespace {

constexpr std::array<std::string_view, 4> kFaultKindNames = {"failing", "unusable", "wrong",
                                                             "no-vote"};

}  // namespace

std::string faults_value(const std::vector<DeviceFault>& faults) {
  std::vector<std::string> items;
  for (const DeviceFault& fault : faults) {
    std::string& item =
        items.emplace_back(base::cat(kFaultKindNames.at(static_cast<std::size_t>(fault.kind)), " ",
                                     fault.device, " ", fault.target, " ", fault.reason));
    std::ranges::replace_if(
        item, [](char c) { return c == '|' || c == '\t' || c == '\n'; }, ' ');
  }
  return base::join(items, "|");
}

std::vector<DeviceFault> parse_faults_value(std::string_view value) {
  std::vector<DeviceFault> faults;
  for (const std::string_view item : base::split(value, "|")) {
    const std::vector<std::string_view> words = base::split(item, " \t\n");
    if (words.size() < 4) continue;
    const auto* kind = std::ranges::find(kFaultKindNames, words[0]);
    if (kind == kFaultKindNames.end()) continue;
    faults.push_back({.kind = static_cast<DeviceFault::Kind>(kind - kFaultKindNames.begin()),
                      .device = std::string(words[1]),
                      .target = std::string(words[2]),
                      .reason = std::string(words[3].begin(), item.end())});
  }
  return faults;
}

}  // namespace systole::fencing
