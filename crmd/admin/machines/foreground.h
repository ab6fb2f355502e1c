#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

#include "lib/base/result.h"

/// Programs that may talk to the user, such as ssh and an editor. Unlike those of lib/process, they
/// stay in this process group and keep the environment, because only then can they use the
/// terminal.
namespace systole::crmd::machines {

/// The new program's standard streams; -1 keeps ours.
struct Streams {
  int in = -1;
  int out = -1;
  int err = -1;
};

/// `argv[0]` is looked up in PATH. The caller has to wait for the process. An empty `directory`
/// keeps our working directory.
base::Result<pid_t> spawn_in_foreground(std::vector<std::string> argv, const Streams& streams,
                                        const std::string& directory = {});

/// The exit code of a child, or 128 plus the number of the signal that ended it.
int wait_for_exit(pid_t pid);

/// Runs a program with our streams, and returns as wait_for_exit(). Ctrl-C is left to it.
base::Result<int> run_in_foreground(std::vector<std::string> argv);

}  // namespace systole::crmd::machines
