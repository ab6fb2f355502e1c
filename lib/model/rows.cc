#include "lib/model/rows.h"

#include <algorithm>
#include <charconv>

#include "lib/base/strings.h"

namespace systole::model {

std::string encode_field(std::string_view field) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string text;
  text.reserve(field.size());
  for (const char each : field) {
    const auto byte = static_cast<unsigned char>(each);
    if (byte > ' ' && byte <= '~' && each != ',' && each != '%') {
      text += each;
    } else {
      text += {'%', kDigits[byte >> 4U], kDigits[byte & 15U]};
    }
  }
  return text;
}

std::string decode_field(std::string_view text) {
  std::string field;
  field.reserve(text.size());
  while (!text.empty()) {
    auto byte = static_cast<unsigned char>(text.front());
    const bool is_escape =
        byte == '%' && text.size() > 2 &&
        std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr == text.data() + 3;
    field += is_escape ? static_cast<char>(byte) : text.front();
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return field;
}

void append_row(std::initializer_list<std::string_view> fields, std::string& text) {
  if (!text.empty()) text += ' ';
  for (const std::string_view field : fields) text.append(encode_field(field)).push_back(',');
  while (text.ends_with(',')) text.pop_back();
}

Row::Row(std::string_view text) {
  while (!text.empty()) {
    const std::string_view field = text.substr(0, text.find(','));
    fields_.push_back(decode_field(field));
    text.remove_prefix(std::min(field.size() + 1, text.size()));
  }
}

const std::string& Row::operator[](std::size_t position) const {
  static const std::string kAbsent;
  return position < fields_.size() ? fields_[position] : kAbsent;
}

std::vector<std::string_view> rows_after(std::string_view heading, std::string_view text) {
  std::vector<std::string_view> rows = base::split(text, " \t\r\n");
  if (rows.empty() || rows.front() != heading) return {};
  rows.erase(rows.begin());
  return rows;
}

}  // namespace systole::model
