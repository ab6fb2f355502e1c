#pragma once

#include <string>

#include "crmd/core/wire/effect.h"
#include "crmd/core/wire/requests.h"
#include "lib/xml/element.h"

/// The CIB as the dashboard's account gets it: without secrets, as the history stores it.
namespace systole::crmd {

/// Answers a query from a masked copy of `cib`. Masking only the answer would let an XPath test a
/// secret letter by letter. Every other operation is refused.
CibAnswer answer_from_masked_cib(xml::Element cib, const CibRequest& request);

/// The notification that keeps a masked copy current; empty if the patchset is malformed.
std::string encode_masked_diff_notice(const effect::NotifyCib& change);

}  // namespace systole::crmd
