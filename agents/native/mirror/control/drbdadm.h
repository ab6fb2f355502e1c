#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "lib/base/result.h"
#include "lib/process/command.h"

/// Runs drbdadm for one mirror. By itself, drbdadm reads all files in /etc/drbd.d, fails after an
/// error in any of them, and finds its section by the host name. A mirror therefore has a private
/// configuration in /run, which is made from its resource file alone.
namespace systole::mirror {

/// The name of this node in the cluster, as the caller or the running agent knows it. Without
/// either, it is the host name.
std::string own_node(const std::string& mirror);

/// Makes the private configuration match the resource file. A resource with another handler gets
/// none. Errors: kUnsupported if the file has become invalid; the last valid version then stays.
base::Result<void> update_private_file(const std::string& mirror);

/// Makes drbdadm use the private configuration when the kernel calls a handler.
base::Result<void> register_private_file(const std::string& mirror, std::int64_t minor);

/// `drbdadm WORDS...` with the private configuration as it is. The words must name the resource.
process::Command drbdadm_command(const std::string& mirror, std::vector<std::string> words);

/// Updates the private configuration, runs `drbdadm WORDS...`, and returns the output.
base::Result<std::string> run_drbdadm(const std::string& mirror, std::vector<std::string> words,
                                      base::Milliseconds timeout);

/// The main() of `mirror drbdadm WORDS... MIRROR[/VOLUME]`.
int run_drbdadm_command(const std::vector<std::string>& words);

}  // namespace systole::mirror
