#pragma once

#include <string>

#include "lib/cli/command.h"
#include "lib/xml/element.h"

namespace systole::crmd::services {

/// The comments for the end of a services file. They name each setting and constraint that the
/// file would not give to a new cluster, without secrets. It runs the agents on this machine for
/// their metadata, and asks no other node.
std::string omitted_settings_text(const cli::Call& call, xml::Element configuration);

}  // namespace systole::crmd::services
