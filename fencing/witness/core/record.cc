#include "fencing/witness/core/record.h"

#include <algorithm>
#include <array>

#include "lib/base/strings.h"
#include "lib/model/word_record.h"

namespace systole::witness {
namespace {

constexpr std::string_view kRecordVersion1 = "systole-witness-1";
constexpr std::string_view kRecordVersion2 = "systole-witness-2";
constexpr std::string_view kRecordVersion3 = "systole-witness-3";

struct RecordWords {
  std::string rights;
  std::string terms;
  std::string relying;
  std::string boots;
  std::string clones;
  std::string successor;
  bool is_void = false;
};

constexpr auto kRecordFields = std::to_array<model::WordField<RecordWords>>({
    {.name = "rights", .text = &RecordWords::rights},
    {.name = "terms", .text = &RecordWords::terms},
    {.name = "relying", .text = &RecordWords::relying},
    {.name = "boots", .text = &RecordWords::boots},
    {.name = "clones", .text = &RecordWords::clones},
    {.name = "successor", .text = &RecordWords::successor},
    {.name = "void", .flag = &RecordWords::is_void},
});

Record record_in(const RecordWords& words) {
  Record record{.owners = parse_right_map(words.rights),
                .successor = words.successor,
                .is_void = words.is_void};
  const RightSet relying = parse_right_set(words.relying);
  RightMap boots = parse_right_map(words.boots);
  RightMap clones = parse_right_map(words.clones);
  for (const auto& [node, text] : parse_right_map(words.terms)) {
    const Milliseconds term(base::parse_integer<std::int64_t>(text).value_or(0));
    record.nodes[node] = {std::clamp(term, Milliseconds(), model::kLongestTerm),
                          relying.contains(node), boots[node], clones[node]};
  }
  return record;
}

}  // namespace

NodeEntry Record::entry_of(std::string_view node) const {
  if (nodes.empty()) return {.term = model::kFixedTerm, .relies = true};
  const auto found = nodes.find(node);
  return found == nodes.end() ? NodeEntry() : found->second;
}

NodeEntry Record::entry_of_others(std::string_view node) const {
  if (nodes.empty()) return entry_of(node);
  NodeEntry others;
  for (const auto& [name, entry] : nodes) {
    if (name == node) continue;
    others.term = std::max(others.term, entry.term);
    others.relies = others.relies || entry.relies;
  }
  return others;
}

bool Record::names_other(std::string_view right, std::string_view node) const {
  return !owner_of(right).empty() && owner_of(right) != node;
}

void Record::give_back(std::string_view right, std::string_view node) {
  const auto found = owners.find(right);
  if (found != owners.end() && found->second == node) owners.erase(found);
}

std::string to_text(const Record& record) {
  if (record == Record{.owners = record.owners})
    return base::cat(kRecordVersion2, record.owners.empty() ? "" : " ", list_text(record.owners));
  RightMap terms;
  RightSet relying;
  RightMap boots;
  RightMap clones;
  for (const auto& [node, entry] : record.nodes) {
    terms[node] = base::cat(entry.term.count());
    if (entry.relies) relying.insert(node);
    if (!entry.boot.empty()) boots[node] = entry.boot;
    if (!entry.clone.empty()) clones[node] = entry.clone;
  }
  return model::write_words<RecordWords>(
      kRecordVersion3, kRecordFields,
      {list_text(record.owners), list_text(terms), list_text(relying), list_text(boots),
       list_text(clones), record.successor, record.is_void});
}

std::optional<Record> parse_record(std::string_view text) {
  const std::vector<std::string_view> parts = base::split(text, " \t\r\n");
  const auto words = model::read_words<RecordWords>(kRecordVersion3, kRecordFields, text);
  const Record record = words
                            ? record_in(*words)
                            : Record{.owners = parse_right_map(parts.size() == 2 ? parts[1] : "")};
  const std::string holder(record.owner_of(kSoleRight));
  if (text == kRecordVersion1) return Record();
  if (!holder.empty() && text == base::cat(kRecordVersion1, " holder=", holder))
    return Record{.owners = {{std::string(kAllRights), holder}}};
  // A damaged record must not pass for one that names nobody.
  return to_text(record) == text ? std::optional(record) : std::nullopt;
}

}  // namespace systole::witness
