#include "crmd/shell/problems/announcements.h"

#include <algorithm>
#include <tuple>
#include <vector>

#include "lib/base/strings.h"
#include "lib/model/rows.h"

namespace systole::crmd::problems {
namespace {

constexpr std::string_view kHeading = "announced,1";

}  // namespace

bool Key::operator<(const Key& other) const {
  return std::tie(task, owner, node, rule, subject) <
         std::tie(other.task, other.owner, other.node, other.rule, other.subject);
}

void merge(const Announcements& other, Announcements& into) {
  const auto rank = [](const Announcement& each) {
    return std::tie(each.version, each.has_ended, each.node, each.summary, each.unavailable);
  };
  for (const auto& [key, entry] : other) {
    Announcement& known = into.try_emplace(key, entry).first->second;
    if (rank(known) < rank(entry)) known = entry;
  }
}

void drop_old(Announcements& announcements) {
  constexpr std::size_t kKept = 100;
  constexpr std::int64_t kDay = 86'400;
  std::vector<std::int64_t> ends;
  for (const auto& [key, entry] : announcements) {
    if (entry.has_ended) ends.push_back(entry.version);
  }
  if (ends.size() <= kKept) return;
  std::ranges::sort(ends, std::greater());
  const std::int64_t oldest = std::min(ends[kKept - 1], ends.front() - kDay);
  std::erase_if(announcements, [&](const auto& each) {
    return each.second.has_ended && each.second.version < oldest;
  });
}

std::string announcements_value(const Announcements& announcements) {
  if (announcements.empty()) return {};
  std::string text(kHeading);
  for (const auto& [key, entry] : announcements) {
    model::append_row(
        {entry.has_ended ? "ended" : "open", base::cat(entry.version), key.task, key.owner,
         key.node, key.rule, key.subject, entry.node, entry.summary, entry.unavailable},
        text);
  }
  return text;
}

Announcements parse_announcements(std::string_view value) {
  // A version must leave room for its successors.
  constexpr std::int64_t kHighest = std::int64_t{1} << 62;
  Announcements announcements;
  for (const std::string_view text : model::rows_after(kHeading, value)) {
    const model::Row row(text);
    const std::int64_t version = base::parse_integer<std::int64_t>(row[1]).value_or(0);
    if (version <= 0 || version > kHighest || row[2].empty()) continue;
    announcements[{row[2], row[3], row[4], row[5], row[6]}] = {version, row[0] != "open", row[7],
                                                               row[8], row[9]};
  }
  return announcements;
}

bool is_of_other_version(std::string_view value) {
  return value.starts_with("announced,") && value.substr(0, value.find_first_of(" \n")) != kHeading;
}

}  // namespace systole::crmd::problems
