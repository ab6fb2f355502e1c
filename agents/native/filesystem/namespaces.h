#pragma once

#include <string>
#include <vector>
#include "agents/native/filesystem/mounts.h"
#include "lib/base/result.h"

namespace systole::native::filesystem {

/// A mount namespace. It has no descriptor, because that would keep the namespace's mounts alive.
struct Namespace {
  std::string name;  ///< "mnt:[INODE]"
  std::string path;  ///< a file that refers to it; empty for the agent's own
  Mounts table;      ///< as seen from the namespace's root, whatever the roots of its processes
};
using Namespaces = std::vector<Namespace>;

enum class Search {
  kQuick,     ///< the namespaces of all threads, and those that are bound to a file
  kThorough,  ///< also those that only a descriptor keeps alive
};

/// The mount namespaces of the node. The agent's own comes first.
base::Result<Namespaces> read_namespaces(Search search);

/// Moves the calling thread to the root of another namespace, for good. The thread must not share
/// its working directory with others.
base::Result<void> enter_namespace(const Namespace& space);

}  // namespace systole::native::filesystem
