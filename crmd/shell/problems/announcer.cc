#include "crmd/shell/problems/announcer.h"

#include <algorithm>
#include <utility>

#include "crmd/shell/problems/alarms.h"
#include "lib/base/strings.h"
#include "lib/model/readiness.h"

namespace systole::crmd::problems {
namespace {

News news_of(const Key& key, const Announcement& entry, bool has_ended, std::string text) {
  const std::vector<std::string_view> ids = base::split(entry.unavailable, " ");
  return {key.task == kCannotServe ? "" : base::cat(key.task, has_ended ? "-ended" : ""),
          has_ended,
          entry.node,
          std::move(text),
          {ids.begin(), ids.end()}};
}

}  // namespace

std::vector<News> Announcer::review(const policy::view::View& view, base::Milliseconds now,
                                    Announcements& announced) {
  const auto earlier = std::exchange(waiting_, {});
  const auto is_due = [&](const Key& key, std::int64_t version) {
    const auto found = earlier.find({key, version});
    const base::Milliseconds deadline =
        found != earlier.end() ? found->second : now + delay_of(key);
    if (now < deadline) waiting_[{key, version}] = deadline;
    return now >= deadline;
  };
  const auto successor = [&](std::int64_t version) {
    return std::max<std::int64_t>(view.time.time_since_epoch().count(), version + 1);
  };
  const std::map<Key, Alarm> alarms = find_alarms(view);
  std::vector<News> news;
  for (auto& [key, entry] : announced) {
    if (entry.has_ended || alarms.contains(key) || !would_be_seen(view, key, entry.node) ||
        !is_due(key, entry.version)) {
      continue;
    }
    const bool is_accepted =
        !key.rule.empty() && model::is_accepted(view.accepted, key.rule, key.subject);
    news.push_back(news_of(key, entry, true,
                           base::cat(is_accepted ? "Accepted: " : "Ended: ", entry.summary)));
    entry = {successor(entry.version), true};
  }
  for (const auto& [key, alarm] : alarms) {
    const auto known = announced.find(key);
    const Announcement last = known == announced.end() ? Announcement{0, true} : known->second;
    if (alarm.is_expected || !last.has_ended || !is_due(key, last.version)) continue;
    announced[key] = {successor(last.version), false, alarm.node, alarm.summary, alarm.unavailable};
    news.push_back(news_of(key, announced[key], false, alarm.text));
  }
  return news;
}

std::optional<base::Milliseconds> Announcer::next_review() const {
  if (waiting_.empty()) return std::nullopt;
  return std::ranges::min_element(waiting_, {}, [](const auto& each) { return each.second; })
      ->second;
}

}  // namespace systole::crmd::problems
