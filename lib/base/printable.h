#pragma once

#include <string>
#include <string_view>

namespace systole::base {

/// Makes `text` safe for one line of a terminal or a log, so that a value cannot forge a line or
/// move the cursor. The result is valid UTF-8:
///
/// - a line feed, a carriage return and a tab become `\n`, `\r` and `\t`;
/// - other C0 controls, DEL and each byte of invalid UTF-8 become `\xNN`;
/// - C1 controls, the Unicode line and paragraph separators, and the characters that change the
///   direction of text become `\uNNNN`.
///
/// Everything else is kept, backslashes too. Applying the function twice therefore changes nothing
/// more, but the result is for people to read and cannot be converted back.
std::string printable(std::string_view text);

}  // namespace systole::base
