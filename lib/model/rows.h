#pragma once

#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

/// A table as one line of ASCII, which fits a node attribute. Blanks separate the rows, and commas
/// the fields. A field may hold any bytes, because it is encoded as in a URL.
namespace systole::model {

std::string encode_field(std::string_view field);
/// An invalid escape stays as it is.
std::string decode_field(std::string_view text);

/// The first field must not be empty.
void append_row(std::initializer_list<std::string_view> fields, std::string& text);

class Row {
 public:
  explicit Row(std::string_view text);
  /// Empty beyond the last field, so that a later release may append fields.
  const std::string& operator[](std::size_t position) const;

 private:
  std::vector<std::string> fields_;
};

/// The undecoded rows after the first one. There are none unless that is `heading`.
std::vector<std::string_view> rows_after(std::string_view heading, std::string_view text);

}  // namespace systole::model
