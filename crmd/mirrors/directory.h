#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <string>

#include "crmd/machines/machine.h"

/// The directory whose data move to a mirror. Nothing here deletes or changes those data.
namespace systole::crmd::mirrors {

struct Directory {
  bool has_data = false;
  std::uint64_t bytes = 0;
};

struct Mount {
  std::string type;
  std::string directory;
};

/// Where the device of a mirror is mounted. Errors: kBusy if it is not.
base::Result<Mount> find_mount(machines::Machine& node, const std::string& device);

/// A missing directory is empty. Errors: kUnsafe if it is a link or a file, or contains a mount.
base::Result<Directory> inspect_directory(machines::Machine& node, const std::string& path);

/// kUnsafe unless each user and group that owns something in the directory on `source` has the
/// same id on `peer`. It looks at most `levels` deep.
base::Result<void> require_same_ids(machines::Machine& source, machines::Machine& peer,
                                    const std::string& path,
                                    int levels = std::numeric_limits<int>::max());

/// kBusy if a process has a file in the directory open, because the copy would miss its writes.
base::Result<void> require_unused(machines::Machine& node, const std::string& path);

/// kBusy if anything in the directory has changed after the file `reference`. That also finds the
/// writers that require_unused() cannot see, such as those in containers.
base::Result<void> require_unchanged(machines::Machine& node, const std::string& path,
                                     const std::string& reference);

/// The links in the directory that lead to a directory outside of it.
base::Result<std::vector<std::string>> find_outward_links(machines::Machine& node,
                                                          const std::string& path);

/// A name beside the directory that is free on the node.
base::Result<std::string> name_for_original(machines::Machine& node, const std::string& path);

/// Renames the directory to `original` in one step, and creates an empty one like it.
base::Result<void> replace_with_empty(machines::Machine& node, const std::string& path,
                                      const std::string& original);

}  // namespace systole::crmd::mirrors
