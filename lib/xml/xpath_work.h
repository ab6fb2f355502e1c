#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

struct _xmlXPathContext;

/// libxml2 counts the steps of an evaluation, but one step may compare each node of a document, or
/// each character of a text, with all others. What it takes to bound that, too. For xpath.cc alone.
namespace systole::xml {

/// The expressions between the outermost "|". Evaluated one by one they cost no comparison of what
/// one finds with what the others do.
std::vector<std::string_view> alternatives_of(std::string_view expression);

/// How much of the beginning of such an expression is plain: whole steps that only go from an
/// element to its children, after a first "//" if there is one, with conditions that speak of
/// nothing but attributes of the element itself. The work is in proportion to the steps there.
std::size_t plain_part(std::string_view path);

/// Registers variants of the functions that work on texts, which count as many steps as they take.
/// They have names of their own, because libxml2 2.14 and later ignore a replaced standard
/// function.
void count_work_on_texts(_xmlXPathContext* context);

/// Returns the expression with calls of those variants in place of the standard functions.
std::string with_counted_functions(std::string_view expression);

}  // namespace systole::xml
