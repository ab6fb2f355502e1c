#pragma once

#include <string>

#include "lib/base/result.h"

/// Sets up the tunnel of control/tunnel_file.h on this node.
namespace systole::mirror {

/// Makes the interface and the routing rules match the mirror's tunnel file, and removes them if
/// there is no such file. It does not wait for a handshake, and keeps a session that exists.
/// Errors: kUnsafe if DRBD could send in clear text. After any other error it cannot connect.
base::Result<void> apply_tunnel(const std::string& mirror);

/// apply_tunnel(), unless it has run since the boot.
base::Result<void> apply_missing_tunnel(const std::string& mirror);

/// The main() of `mirror tunnel apply-all`, which runs before drbd.service starts the mirrors.
int run_tunnel_command_for_all();

/// The main() of `mirror tunnel VERB MIRROR`. Commands of other releases call it, so the verbs must
/// keep their meaning.
///
///     apply   apply_tunnel()
///     renew   begins a handshake at once, unless the tunnel has a recent one
///     await   the same, and fails unless a handshake succeeds soon
int run_tunnel_command(const std::string& verb, const std::string& mirror);

}  // namespace systole::mirror
