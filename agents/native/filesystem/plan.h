#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <vector>
#include "agents/native/filesystem/mounts.h"
#include "agents/native/filesystem/namespaces.h"

/// Decides from the mount tables alone which mounts belong to a resource, and how to remove them.
///
/// The rule that matters is in the kernel's Documentation/filesystems/sharedsubtree.rst. An unmount
/// propagates to the peers and slaves of the mount's *parent*, and removes their child at the same
/// place unless that has submounts. It fails if one of these children is busy. The mount's own peer
/// group says nothing: a bind mount is a peer of its source.
namespace systole::native::filesystem {

/// What a resource owns.
struct Claim {
  Mount mount;               ///< its mount in the agent's namespace, as it was last seen
  bool is_attached = false;  ///< whether that is still in the table
  /// Whether it also owns the other mounts of this file system, in all namespaces.
  bool owns_file_system = false;
  /// Whether unmounts fail although no user can be found. A copy that propagation would remove may
  /// be busy then, so the steps rely on propagation only where they must.
  bool is_stuck = false;
  std::set<int> spared;  ///< the ids of mounts in the agent's namespace that have another owner
  std::set<int>
      earlier;  ///< the ids of those mounts of its Btrfs there that are older than its own
  /// The numbers of the file systems in image files that lie on the resource's mount and are
  /// mounted below it. Any mount of them keeps the resource busy, so none of them is a stranger's
  /// original.
  std::set<dev_t> images;
  /// Plan::keys of earlier plans. An unmount removes the links by which the copies were recognised.
  std::set<std::string> known;
};

struct Step {
  size_t space = 0;  ///< the index of the namespace
  Mount mount;
  /// The parent, if it must become a slave first. The unmount would otherwise propagate to a mount
  /// that is not the resource's, such as the original of a recursive bind mount.
  std::optional<Mount> isolate = std::nullopt;
  /// The parent, if the mount is under another one that must stay for now. No path leads to the
  /// mount then, but an unmount that propagates from a peer of the parent reaches it.
  std::optional<Mount> through = std::nullopt;
  /// Whether the namespace's root is the resource's. Such a tree goes away with its processes, and
  /// a plain unmount of a root would make the whole file system read-only.
  bool is_in_root = false;
};

struct Plan {
  Mounts mounts;               ///< all mounts of the resource, the agent's namespace first
  std::set<std::string> keys;  ///< one for each of them
  /// Children before their parents. A mount has no step if it cannot be reached without harm, or if
  /// another step removes it by propagation.
  std::vector<Step> steps;
  /// With Claim::owns_file_system: a mount of the file system in the agent's namespace that stays.
  std::optional<Mount> sibling;
  /// Such a mount of a Btrfs that has no known owner, and is not provably the resource's either.
  std::optional<Mount> stranger;
};

Plan make_plan(const Namespaces& spaces, const Claim& claim);

}  // namespace systole::native::filesystem
