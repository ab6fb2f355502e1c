#pragma once

#include <map>
#include <string>
#include <string_view>

#include "crmd/core/wire/types.h"
#include "lib/base/result.h"

namespace systole::crmd {

/// The stamps of CIBs by the signatures of their files. While a new CIB replaces an old one on
/// disk, the file holds the stamps of both, so that whichever is found after a power cut has its
/// own; a CIB that something else than the controller wrote has none.
using Stamps = std::map<std::string, Stamp>;

/// Format 4: a heading, then one line for each stamp. Format 3, of release 1, lacks the lineage.
std::string encode_stamps(const Stamps& stamps);

/// Reads formats 3 and 4. kUnsupported for a newer format, kIo for any other text.
base::Result<Stamps> decode_stamps(std::string_view text);

/// The stamp of the CIB with `signature`. What was promised counts whichever CIB it was promised
/// with: a node that forgets a promise could help two components to the same generation.
Stamp stamp_for(const Stamps& stamps, std::string_view signature);

/// The stamp of a CIB that was written while the controller did not run: by tools on its file, or
/// by Pacemaker. It goes on from the newest that this node had, and is provisional, since nobody
/// knows who else has it. Stamp::from_outside says so.
Stamp stamp_from_outside(const Stamps& stamps);

/// Reads the file; nothing in it when it does not exist.
base::Result<Stamps> load_stamps(const std::string& path);

/// Replaces the file atomically and returns when the disk has it.
base::Result<void> save_stamps(const std::string& path, const Stamps& stamps);

}  // namespace systole::crmd
