#pragma once

#include "crmd/admin/services/file/services_file.h"

/// The parts of the services file for everything that the options of `service add` do not state.
namespace systole::crmd::services {

/// What a new service would lack or have differently, and the cluster's defaults. It reads the
/// agents' metadata on this machine, but asks no other node.
FurtherSettings find_further_settings(const cli::Call& call, xml::Element configuration);

/// The services must be in `configuration` already. An error names the line.
base::Result<void> write_further_settings(xml::Element configuration,
                                          const FurtherSettings& settings);

}  // namespace systole::crmd::services
