#pragma once

#include "lib/cib/schemas.h"
#include "lib/xml/document.h"

/// Releases before 0.3 had another grammar for pacemaker-4.0 than Pacemaker has. A CIB that they
/// stored has to stay usable.
namespace systole::cib {

/// Whether the CIB names pacemaker-4.0.
bool names_schema_4(xml::Element root);

/// Whether the CIB names pacemaker-4.0, and those releases accept it.
bool fits_earlier_grammar(const xml::Document& cib, const Schemas& schemas);

}  // namespace systole::cib
