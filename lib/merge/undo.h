#pragma once

#include "lib/base/result.h"
#include "lib/xml/document.h"

namespace systole::merge {

/// The `<configuration>` elements directly before and after a change.
struct PastChange {
  xml::Document before;
  xml::Document after;
  /// They come from the history, which has no secrets.
  bool masked = false;
};

/// Undoes the change in `configuration`, and keeps all later changes. Parts that are already undone
/// are skipped. After an error, `configuration` may be partly changed.
///
/// Errors: kPatchFailed if a later change has touched the same attribute or element; the message is
/// only the name of that element. kUnsafe if a masked value would have to be written.
base::Result<void> undo(xml::Element configuration, const PastChange& change);

}  // namespace systole::merge
