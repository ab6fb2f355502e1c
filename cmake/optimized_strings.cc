// One optimized copy of the string classes for the programs with sanitizers. Otherwise every unit
// compiles its own copy, mostly without optimization, and the linker takes the first one.
#include <format>
#include <string>
#include <string_view>

// NOLINTBEGIN(bugprone-std-namespace-modification)
template class std::basic_string<char>;
template class std::basic_string_view<char>;
// NOLINTEND(bugprone-std-namespace-modification)

// GoogleTest prints a duration through std::format. Clang 22 can then emit the virtual table of the
// string's sink without two of its functions. This use supplies them.
std::string format_for_tests(int number) {
  return std::format("{}", number);
}
