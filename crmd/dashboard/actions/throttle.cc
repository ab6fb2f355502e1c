#include "crmd/dashboard/actions/throttle.h"

#include <algorithm>

namespace systole::crmd::dashboard {
namespace {

using namespace std::chrono_literals;

/// Whoever has the token can cause the pause for somebody else, so it stays short.
constexpr auto kLongestPause = 60s;
constexpr auto kMemory = 15min;
/// A refusal takes seconds, so this also bounds the number of records.
constexpr int kMostAttempts = 4;

}  // namespace

std::chrono::seconds Throttle::begin(const std::string& user, Time now) {
  std::erase_if(records_, [&](const auto& entry) {
    return !entry.second.is_trying && now > entry.second.next_attempt + kMemory;
  });
  const auto is_trying = [](const auto& entry) { return entry.second.is_trying; };
  if (std::ranges::count_if(records_, is_trying) >= kMostAttempts) return 1s;
  Record& record = records_[user];
  if (record.is_trying) return 1s;
  if (now < record.next_attempt) {
    return std::chrono::ceil<std::chrono::seconds>(record.next_attempt - now);
  }
  record.is_trying = true;
  return 0s;
}

void Throttle::end(const std::string& user, bool was_wrong, Time now) {
  if (!was_wrong) {
    records_.erase(user);
    return;
  }
  const std::chrono::seconds pause = std::clamp(2 * records_[user].pause, 1s, kLongestPause);
  records_[user] = {pause, now + pause};
}

}  // namespace systole::crmd::dashboard
