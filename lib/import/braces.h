#pragma once

#include <string_view>
#include <vector>

#include "lib/import/conversion.h"

namespace systole::importer {

/// `text` up to the first of `markers` that is not between double quotes.
std::string_view without_comment(std::string_view text, std::string_view markers);

/// Parses lines without comments into directives with blocks in braces, as lvs.cf and
/// keepalived.conf have them. A directive ends with its line or at a brace. The opening brace may
/// be on the next line. Double quotes are removed from a word, and backslashes between them are
/// kept. Each of `symbols` is a word of its own, even without spaces around it.
std::vector<Directive> parse_braces(Conversion& conversion, const std::vector<Line>& lines,
                                    std::string_view symbols);

}  // namespace systole::importer
