#pragma once

#include <libxml/xmlerror.h>
#include <libxml/xmlversion.h>

#include <type_traits>

namespace systole::xml {

/// What libxml2 passes to a handler of errors. It is constant since version 2.12.
using ReportedError = std::conditional_t<LIBXML_VERSION >= 21200, const xmlError*, xmlError*>;

}  // namespace systole::xml
