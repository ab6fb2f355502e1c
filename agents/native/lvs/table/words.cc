#include "agents/native/lvs/table/words.h"

#include <charconv>
#include <utility>

#include "lib/base/strings.h"

namespace systole::lvs {

std::optional<std::vector<std::string>> split_words(std::string_view text,
                                                    std::string_view separators) {
  std::vector<std::string> words;
  bool in_word = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char character = text[at];
    if (separators.find(character) != std::string_view::npos) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    if (character != '\'' && character != '"') {
      words.back() += character;
      continue;
    }
    const std::size_t end = text.find(character, at + 1);
    if (end == std::string_view::npos) return std::nullopt;
    words.back() += text.substr(at + 1, end - at - 1);
    at = end;
  }
  return words;
}

std::optional<std::string> resolve_escapes(std::string_view text) {
  constexpr std::string_view kLetters = "rnt\\";
  constexpr std::string_view kMeanings = "\r\n\t\\";
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] != '\\') {
      bytes += text[at];
      continue;
    }
    if (++at == text.size()) return std::nullopt;
    if (const std::size_t letter = kLetters.find(text[at]); letter != std::string_view::npos) {
      bytes += kMeanings[letter];
      continue;
    }
    if (text[at] != 'x' || at + 2 >= text.size()) return std::nullopt;
    unsigned char byte = 0;
    const char* digits = text.data() + at + 1;
    if (std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2) return std::nullopt;
    bytes += static_cast<char>(byte);
    at += 2;
  }
  return bytes;
}

std::string in_quotes(std::string_view text) {
  constexpr std::size_t kLongest = 60;
  return base::cat("'", text.substr(0, kLongest), text.size() > kLongest ? "...'" : "'");
}

}  // namespace systole::lvs
