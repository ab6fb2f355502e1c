#pragma once

#include <cstdint>

#include "lib/cib/request.h"
#include "lib/cib/schemas.h"
#include "lib/xml/document.h"

/// Releases below peer protocol level 5 had another grammar for pacemaker-4.0 than Pacemaker has. A
/// CIB that they stored has to stay usable, and a group with such a member has to judge as it does.
namespace systole::cib {

/// Asks Document::apply() to judge the result by that grammar. No client of Pacemaker sets this
/// bit.
inline constexpr CallOption kEarlierGrammar = static_cast<CallOption>(std::uint32_t{1} << 30);

/// Whether the CIB names pacemaker-4.0.
bool names_schema_4(xml::Element root);

/// Whether the CIB names pacemaker-4.0, and those releases accept it.
bool fits_earlier_grammar(const xml::Document& cib, const Schemas& schemas);

}  // namespace systole::cib
