#include "lib/base/printable.h"

#include <cstddef>
#include <optional>

namespace systole::base {
namespace {

struct CodePoint {
  char32_t value;
  std::size_t bytes;
};

/// Decodes the first character of `text`, which is not empty. Overlong forms, surrogates and values
/// above U+10FFFF are invalid (RFC 3629).
std::optional<CodePoint> decode_utf8(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  if (lead < 0x80) return CodePoint{lead, 1};
  if (lead < 0xc2 || lead > 0xf4) return std::nullopt;
  const std::size_t bytes = lead < 0xe0 ? 2 : (lead < 0xf0 ? 3 : 4);
  if (text.size() < bytes) return std::nullopt;
  char32_t value = lead & (0x7fU >> bytes);
  for (const char c : text.substr(1, bytes - 1)) {
    const auto next = static_cast<unsigned char>(c);
    if ((next & 0xc0U) != 0x80) return std::nullopt;
    value = (value << 6U) | (next & 0x3fU);
  }
  const bool is_overlong = (bytes == 3 && value < 0x800) || (bytes == 4 && value < 0x10000);
  const bool is_surrogate = value >= 0xd800 && value <= 0xdfff;
  if (is_overlong || is_surrogate || value > 0x10ffff) return std::nullopt;
  return CodePoint{value, bytes};
}

void append_hex_escape(std::string& out, std::string_view prefix, char32_t value, unsigned digits) {
  constexpr std::string_view kHexDigits = "0123456789abcdef";
  out.append(prefix);
  while (digits-- > 0) out.push_back(kHexDigits[(value >> (4 * digits)) & 0xfU]);
}

/// The characters with Unicode's property Bidi_Control, which change the order of what follows.
bool sets_direction(char32_t value) {
  return value == 0x061c || value == 0x200e || value == 0x200f ||
         (value >= 0x202a && value <= 0x202e) || (value >= 0x2066 && value <= 0x2069);
}

void append_printable(std::string& out, char32_t value, std::string_view encoded) {
  if (value == '\n') {
    out.append("\\n");
  } else if (value == '\r') {
    out.append("\\r");
  } else if (value == '\t') {
    out.append("\\t");
  } else if (value < 0x20 || value == 0x7f) {
    append_hex_escape(out, "\\x", value, 2);
  } else if ((value >= 0x80 && value < 0xa0) || value == 0x2028 || value == 0x2029 ||
             sets_direction(value)) {
    append_hex_escape(out, "\\u", value, 4);
  } else {
    out.append(encoded);
  }
}

}  // namespace

std::string printable(std::string_view text) {
  std::size_t plain = 0;
  while (plain < text.size() && text[plain] >= ' ' && text[plain] <= '~') ++plain;
  std::string out(text.substr(0, plain));
  text.remove_prefix(plain);
  while (!text.empty()) {
    const std::optional<CodePoint> character = decode_utf8(text);
    if (character) {
      append_printable(out, character->value, text.substr(0, character->bytes));
    } else {
      append_hex_escape(out, "\\x", static_cast<unsigned char>(text.front()), 2);
    }
    text.remove_prefix(character ? character->bytes : 1);
  }
  return out;
}

}  // namespace systole::base
