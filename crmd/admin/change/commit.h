#pragma once

#include <functional>
#include <optional>

#include "crmd/admin/change/preview.h"

namespace systole::crmd::change {

struct Commit {
  /// The CIB as it was last read before the change.
  xml::Document cib;
  /// Of the new configuration.
  cib::Version version;
  /// Somebody else made the same change first, so nothing was written.
  bool redundant = false;
  /// A partition without quorum accepted it.
  bool provisional = false;
};

/// Returns the options for reading a snapshot at the present time.
using ReadOptionsNow = std::function<cib_model::ReadOptions()>;

/// Makes the change of `preview` in one request, if the configuration and the actions that the
/// change causes are still those of `preview`. Properties that the cluster maintains may have
/// changed.
///
/// Errors: kOldData, with the reason, if the preview is outdated; otherwise those of the CIB. The
/// message says whether the change may have been made.
base::Result<Commit> commit(client::CibClient& target, const Preview& preview,
                            const ReadOptionsNow& now);

/// The same for a CIB in a file. The file is replaced in one step, and concurrent calls take turns.
base::Result<Commit> commit_to_file(const std::string& path, const Preview& preview,
                                    const ReadOptionsNow& now);

/// One of the two, for the source of the preview.
base::Result<Commit> commit(const Preview& preview);

/// Whether a commit with this error may have changed the configuration nevertheless.
bool may_be_in_effect(const base::Error& error);

}  // namespace systole::crmd::change
