#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "lib/base/result.h"
#include "lib/history/source.h"
#include "lib/xml/document.h"

namespace systole::crmd::change {

/// Undoes a change of the history in the configuration of `cib`. `name` is the version that
/// `systole history changes` shows for it, "0.42.0" or "0.42".
///
/// The history has no secrets. If the change removed or replaced one, it is taken from the earlier
/// versions of the configuration in `backup_folder`. Errors: kUsage for a malformed name, kNotFound
/// if the history lacks the change, kUnsafe if a secret is not available, and those of undo().
base::Result<void> revert_change(xml::Element cib, std::string_view name, history::Source& history,
                                 const std::string& backup_folder);

/// The whole CIB directly before and after the change of `event`, without secrets.
base::Result<std::pair<xml::Document, xml::Document>> cibs_around(history::Source& history,
                                                                  const history::Event& event);

}  // namespace systole::crmd::change
