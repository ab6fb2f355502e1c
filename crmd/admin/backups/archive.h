#pragma once

#include <string>
#include <vector>

#include "crmd/admin/services/cluster_files.h"

/// The file of `systole backup`, version 1: a tar archive with gzip. Its members are manifest.xml,
/// cib.xml, and nodes/NODE/PATH for each regular file, in the order of the manifest. The manifest
/// has the version, and the kind, mode, owner, size and MD5 of each file. Folders and links are
/// only in the manifest.
namespace systole::crmd::backups {

struct SavedNode {
  std::string name;
  bool runs_sbd = false;
  services::StoredFiles files{};
};

struct Backup {
  std::string time{};  ///< ISO 8601
  std::string cib{};   ///< without a status
  std::vector<SavedNode> nodes{};
};

/// Replaces `path` in one step with a file that only its owner may read.
base::Result<void> write_archive(const Backup& backup, const std::string& path);

/// Nothing is unpacked to a disk. Errors: kVersion for a later format, kDigestMismatch for damage,
/// and kUnsafe for a member that the manifest lacks or a file that is not the cluster's.
base::Result<Backup> read_archive(const std::string& path);

}  // namespace systole::crmd::backups
