#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "lib/base/strings.h"

/// A struct as one line that fits a node attribute: a version, then NAME for each flag that is set
/// and NAME=VALUE for each value. Values must not contain white space.
namespace systole::model {

/// Exactly one of the three members is set.
template <typename Record>
struct WordField {
  std::string_view name;
  bool Record::*flag = nullptr;
  std::optional<std::int64_t> Record::*number = nullptr;
  std::string Record::*text = nullptr;
};

template <typename Record>
std::string write_words(std::string_view version, std::span<const WordField<Record>> fields,
                        const Record& record) {
  std::string line(version);
  for (const WordField<Record>& field : fields) {
    if (field.flag != nullptr && record.*field.flag) line += base::cat(" ", field.name);
    if (field.number != nullptr && record.*field.number) {
      line += base::cat(" ", field.name, "=", (record.*field.number).value_or(0));
    }
    if (field.text != nullptr && !(record.*field.text).empty()) {
      line += base::cat(" ", field.name, "=", record.*field.text);
    }
  }
  return line;
}

/// Nothing for another version. Unknown words and invalid numbers are skipped.
template <typename Record>
std::optional<Record> read_words(std::string_view version,
                                 std::span<const WordField<Record>> fields, std::string_view line) {
  const std::vector<std::string_view> words = base::split(line, " \t\r\n");
  if (words.empty() || words.front() != version) return std::nullopt;
  Record record;
  for (const std::string_view word : words) {
    const std::string_view name = word.substr(0, word.find('='));
    const std::string_view value = word.substr(std::min(name.size() + 1, word.size()));
    for (const WordField<Record>& field : fields) {
      if (field.name != name) continue;
      if (field.flag != nullptr) record.*field.flag = true;
      if (field.number != nullptr) record.*field.number = base::parse_integer<std::int64_t>(value);
      if (field.text != nullptr) record.*field.text = value;
    }
  }
  return record;
}

}  // namespace systole::model
