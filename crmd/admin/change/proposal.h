#pragma once

#include <cstdint>

#include "crmd/admin/change/cluster_parts.h"
#include "crmd/admin/change/options.h"
#include "lib/base/result.h"
#include "lib/cib/version.h"
#include "lib/xml/document.h"

namespace systole::crmd::change {

/// The configuration that a cluster would have after a change. It fits the cluster's schema.
struct Proposal {
  xml::Document configuration;
  Warnings warnings;
};

/// Whether access control may have removed elements from a CIB.
enum class Visibility : std::uint8_t { kWhole, kFiltered };

/// Works out what the change makes of the configuration of `cib`; nothing is changed. An error
/// about a file names the file, the line and the element.
base::Result<Proposal> propose(xml::Element cib, const Invocation& invocation,
                               Visibility visibility);

}  // namespace systole::crmd::change
