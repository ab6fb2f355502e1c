#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "crmd/admin/machines/machine.h"

/// The directory whose data move to a mirror. Nothing here deletes or changes those data.
namespace systole::crmd::mirrors {

inline constexpr std::chrono::days kCopyTimeout{7};
inline constexpr std::chrono::hours kWalkTimeout{1};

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

/// The bytes that the directory's own file system uses for it.
base::Result<std::uint64_t> size_of(machines::Machine& node, const std::string& path);

/// Whether `other` has so much more than `own` that it may be the user's real data.
bool has_more_data(const Directory& other, const Directory& own);
/// The error for that case.
base::Error unclear_source(const std::string& path, const machines::Machine& node,
                           const Directory& own, const machines::Machine& peer,
                           const Directory& other);

/// kTooLarge unless the file system of `path` can take `bytes` more, with some reserve.
base::Result<void> require_free_space(machines::Machine& node, const std::string& path,
                                      std::uint64_t bytes);

struct IdDifferences {
  std::vector<std::string> clauses;
  std::vector<std::vector<std::string>> commands;  ///< that end them, on the peer
  bool lacks_user = false;

  std::string text(const machines::Machine& peer) const;
};

/// Each line of `owners` is "passwd ID NAME" or "group ID NAME", as `source` has them.
base::Result<IdDifferences> compare_ids(machines::Machine& source, machines::Machine& peer,
                                        std::string_view owners);

/// kUnsafe unless each user and group that owns something in the directories on `source` has the
/// same id on `peer`. The message has all differences.
base::Result<void> require_same_ids(machines::Machine& source, machines::Machine& peer,
                                    const std::vector<std::string>& paths);

/// The unit in which run_copy() works.
std::string copy_unit(const std::string& mirror);
/// Runs a program that may take days, and returns its output. It first stops the one that an
/// interrupted command has left running for this mirror.
base::Result<std::string> run_copy(machines::Machine& node, const std::string& mirror,
                                   const std::vector<std::string>& argv);

/// kBusy if a process has a file in the directory open, because the copy would miss its writes.
base::Result<void> require_unused(machines::Machine& node, const std::string& path);

/// kBusy if anything in the directory has changed after the file `reference`. That also finds the
/// writers that require_unused() cannot see, such as those in containers.
base::Result<void> require_unchanged(machines::Machine& node, const std::string& path,
                                     const std::string& reference);

/// A name beside the directory that is free on the node.
base::Result<std::string> name_for_original(machines::Machine& node, const std::string& path);

/// Renames the directory to `original` in one step, and creates an empty one like it.
base::Result<void> replace_with_empty(machines::Machine& node, const std::string& path,
                                      const std::string& original);

}  // namespace systole::crmd::mirrors
