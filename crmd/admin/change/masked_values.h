#pragma once

#include "crmd/admin/change/cluster_parts.h"
#include "lib/base/result.h"
#include "lib/xml/element.h"

namespace systole::crmd::change {

/// `crm configure show` and our own output print asterisks in place of a secret, and people edit
/// such output and load it again. This replaces each mask in the configuration `wanted` with the
/// value that the same parameter has in `current`. Errors: kInvalidArgument if it has none.
base::Result<void> restore_masked_values(xml::Element wanted, xml::Element current,
                                         Warnings& warnings);

}  // namespace systole::crmd::change
