#include "fencing/witness/core/record.h"

#include <algorithm>

#include "lib/base/strings.h"

namespace systole::witness {
namespace {

constexpr std::string_view kOldRecordVersion = "systole-witness-1";
constexpr std::string_view kRecordVersion = "systole-witness-2";

}  // namespace

std::string_view Record::owner_of(std::string_view right) const {
  auto found = owners.find(right);
  if (found == owners.end() && rights_overlap(right, kAllRights)) found = owners.find(kAllRights);
  return found == owners.end() ? std::string_view() : found->second;
}

bool Record::names_other(std::string_view right, std::string_view node) const {
  if (right != kAllRights) return !owner_of(right).empty() && owner_of(right) != node;
  return std::ranges::any_of(owners, [&](const auto& entry) {
    return entry.second != node && rights_overlap(right, entry.first);
  });
}

void Record::assign(const std::string& right, const std::string& node) {
  if (right == kAllRights) {
    std::erase_if(owners, [&](const auto& entry) {
      return entry.second != node && rights_overlap(right, entry.first);
    });
  } else {
    is_old_format = false;
  }
  owners[right] = node;
}

void Record::give_back(std::string_view right, std::string_view node) {
  const auto found = owners.find(right);
  if (found != owners.end() && found->second == node) owners.erase(found);
}

std::string to_text(const Record& record) {
  if (record.owners.empty())
    return std::string(record.is_old_format ? kOldRecordVersion : kRecordVersion);
  return record.is_old_format
             ? base::cat(kOldRecordVersion, " holder=", record.owner_of(kAllRights))
             : base::cat(kRecordVersion, " ", list_text(record.owners));
}

std::optional<Record> parse_record(std::string_view text) {
  const std::vector<std::string_view> words = base::split(text, " \t\r\n");
  Record record{.owners = parse_right_map(words.size() == 2 ? words[1] : ""),
                .is_old_format = text.starts_with(kOldRecordVersion)};
  if (record.is_old_format && !record.owners.empty())
    record.owners = {{std::string(kAllRights), record.owners.begin()->second}};
  // A damaged record must not pass for one that names nobody.
  return to_text(record) == text ? std::optional(record) : std::nullopt;
}

}  // namespace systole::witness
