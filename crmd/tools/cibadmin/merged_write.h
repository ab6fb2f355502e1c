#pragma once

#include <optional>
#include <vector>

#include "lib/client/cib_client.h"

/// pcs reads the configuration, edits it, and writes it back without its version. These functions
/// keep what others have changed in between. Decision 0086 has the reasons.
namespace systole::crmd::cibadmin {

/// A `<configuration>` as a caller has read it, and as it wants it.
struct CallerEdit {
  xml::Document read;
  xml::Document wanted;
};

/// The edit that `call` makes to one of `reads`, which are sorted by age. Nothing if the call
/// neither replaces the whole configuration nor is a patch for it without versions.
std::optional<CallerEdit> find_edit(const client::CibCall& call, std::vector<xml::Document> reads);

/// Makes the edit in the present configuration. `call` gives the user and the timeout. Errors:
/// kOldData if somebody else has changed the same element, and those of CibClient::call().
base::Result<client::CibAnswer> write_merged(client::CibClient& target, const client::CibCall& call,
                                             const CallerEdit& edit);

}  // namespace systole::crmd::cibadmin
