#pragma once

#include <string>
#include <string_view>

namespace systole::cli {

class Output;

/// `text` as base::printable() makes it, except that tabs stay. The tools align columns with tabs,
/// and a tab cannot forge a line.
std::string printable_line(std::string_view text);

/// Prints one line that contains names or values from the cluster. Output::line() prints its text
/// unchanged, which is right only for a value that a script asked for. Lists are always escaped.
void print_line(Output& output, std::string_view text);

}  // namespace systole::cli
