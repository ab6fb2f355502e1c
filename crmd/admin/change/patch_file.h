#pragma once

#include "crmd/admin/change/cluster_parts.h"
#include "lib/base/result.h"
#include "lib/xml/document.h"

namespace systole::crmd::change {

/// Applies the configuration changes of a patch from crm_diff to `cib`. Changes that `cib` already
/// has are skipped, so a patch can be applied twice. Versions and status stay as they are.
///
/// After an error, `cib` may be partly changed. Errors name the line of the patch: kPatchFailed if
/// a change does not fit, kOldData if the patch names another epoch and would change something,
/// and kInvalidArgument if it is not a patch of format 2.
base::Result<void> apply_patch_file(xml::Document& cib, xml::Element patch, Warnings& warnings);

}  // namespace systole::crmd::change
