#include "fencing/witness/core/record.h"

#include "lib/base/strings.h"

namespace systole::witness {
namespace {

constexpr std::string_view kOldRecordVersion = "systole-witness-1";
constexpr std::string_view kRecordVersion = "systole-witness-2";

}  // namespace

bool Record::names_other(std::string_view right, std::string_view node) const {
  return !owner_of(right).empty() && owner_of(right) != node;
}

void Record::give_back(std::string_view right, std::string_view node) {
  const auto found = owners.find(right);
  if (found != owners.end() && found->second == node) owners.erase(found);
}

std::string to_text(const Record& record) {
  return base::cat(kRecordVersion, record.owners.empty() ? "" : " ", list_text(record.owners));
}

std::optional<Record> parse_record(std::string_view text) {
  const std::vector<std::string_view> words = base::split(text, " \t\r\n");
  const Record record{.owners = parse_right_map(words.size() == 2 ? words[1] : "")};
  const std::string holder(record.owner_of(kSoleRight));
  if (text == kOldRecordVersion) return Record();
  if (!holder.empty() && text == base::cat(kOldRecordVersion, " holder=", holder))
    return Record{.owners = {{std::string(kAllRights), holder}}};
  // A damaged record must not pass for one that names nobody.
  return to_text(record) == text ? std::optional(record) : std::nullopt;
}

}  // namespace systole::witness
