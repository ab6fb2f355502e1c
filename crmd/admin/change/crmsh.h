#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "crmd/admin/change/cluster_parts.h"
#include "lib/base/result.h"
#include "lib/xml/document.h"

namespace systole::crmd::change {

/// What happens to the objects that a file in crmsh's syntax does not mention.
enum class Unmentioned : std::uint8_t { kRemove, kKeep };

/// Lets `crm` load `text` into a private copy of `cib`, and returns that copy. The cluster is not
/// touched. Errors: kNoSuchFile if crm is not installed, and kInvalidArgument with crm's messages
/// if it refuses the text.
base::Result<xml::Document> load_with_crmsh(const xml::Document& cib, std::string_view text,
                                            Unmentioned unmentioned, Warnings& warnings);

/// The configuration of `cib` in crmsh's syntax. Errors: kNoSuchFile if crm is not installed.
base::Result<std::string> show_with_crmsh(const xml::Document& cib);

}  // namespace systole::crmd::change
