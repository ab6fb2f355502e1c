// One optimized copy of the string classes for the programs with sanitizers. Otherwise every unit
// compiles its own copy, mostly without optimization, and the linker takes the first one.
#include <string>
#include <string_view>

template class std::basic_string<char>;
template class std::basic_string_view<char>;
