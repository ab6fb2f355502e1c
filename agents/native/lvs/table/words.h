#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace systole::lvs {

inline constexpr std::string_view kSpaces = " \t\r\n";
/// What separates the items of a list in a parameter.
inline constexpr std::string_view kListSeparators = " \t\r\n,;";

/// Splits `text` at the separators. Text in single or double quotes is taken literally and joins
/// the text next to it, as in a shell. A backslash has no meaning here, so that regular expressions
/// need no second level of escapes. Returns nothing if a quote is not closed.
std::optional<std::vector<std::string>> split_words(std::string_view text,
                                                    std::string_view separators);

/// Resolves \r, \n, \t, \\ and \xHH. Returns nothing for any other escape.
std::optional<std::string> resolve_escapes(std::string_view text);

/// `text` in single quotes for a message, shortened if it is long.
std::string in_quotes(std::string_view text);

}  // namespace systole::lvs
