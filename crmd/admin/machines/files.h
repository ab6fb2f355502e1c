#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crmd/admin/machines/protocol.h"

/// Describes and replaces files on this machine, so that they can be compared between nodes.
namespace systole::crmd::machines {

/// Root's folder for replaced files and for the list of paths that `systole sync` watches.
inline constexpr std::string_view kStateFolder = "/var/lib/systole";

struct FileInfo {
  enum class Kind : std::uint8_t { kFile, kFolder, kLink, kOther };
  std::string path;
  Kind kind = Kind::kFile;
  mode_t mode = 0644;
  std::string owner = "root";  ///< a name, or the number if it has none
  std::string group = "root";
  std::string target{};  ///< of a link
  std::string digest{};  ///< of a regular file, also behind a link

  bool operator==(const FileInfo&) const = default;
};

enum class Depth : std::uint8_t { kItself, kTree };

/// Sorted by path; empty if there is no such file. Links to folders are not followed. Errors:
/// kTooLarge for a tree of more than 10,000 files.
base::Result<std::vector<FileInfo>> list_files(const std::string& path, Depth depth);

/// Creates or replaces a file, folder or link in one step. What it replaces is first copied below
/// `backup_folder`, with its whole path. Missing parents are created.
base::Result<void> install_file(const FileInfo& file, std::string_view content,
                                const std::string& backup_folder);

/// Whether `path` is `folder` or below it.
bool lies_in(std::string_view path, std::string_view folder);

/// How `other` differs from `file`, such as "the content"; empty if it does not.
std::string difference_of(const FileInfo& file, const FileInfo& other);

void append_fields(const FileInfo& file, Message& message);
/// Reads as many files as `fields` has from position `first` on.
std::vector<FileInfo> read_files(const Message& fields, std::size_t first = 0);

}  // namespace systole::crmd::machines
