#pragma once

#include "lib/cib/version.h"
#include "lib/client/cib_client.h"

/// Changes of the configuration that take effect only if nobody else has changed it.
namespace systole::client {

/// The patch from the configuration of `cib` to `configuration`. It applies only to exactly
/// `version` of the CIB.
xml::Document conditional_patch(xml::Element cib, xml::Element configuration,
                                const cib::Version& version);

/// Whether a conditional patch was refused because the CIB has another version.
bool is_version_mismatch(const base::Result<void>& verdict);

/// Sends the conditional patch in `call` up to `attempts` times. Every change of the status makes a
/// new version, so each repetition names the newest one that has the same configuration.
base::Result<CibAnswer> send_patch(CibClient& target, CibCall call, int attempts);

}  // namespace systole::client
