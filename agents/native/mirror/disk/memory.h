#pragma once

#include <map>
#include <string>
#include <vector>

#include "agents/native/mirror/core/disk_choice.h"
#include "lib/base/result.h"
#include "lib/model/mirror_report.h"

/// The files in which a node remembers the disks of its mirrors. Each change is atomic.
namespace systole::mirror {

/// The names of all resource files that define a resource of their own name.
std::vector<std::string> list_resources();
/// The names of the mirrors, by the UUIDs of their file systems.
std::map<std::string, std::string> read_owners();

/// Without `named` and `is_name_lasting`. Errors: kVersion if a file cannot be understood.
base::Result<DiskKnowledge> read_knowledge(const std::string& mirror);

/// These three are on the disk when they return. An empty digest removes the seal, which also works
/// on a full file system.
base::Result<void> store_record(const std::string& mirror, const DiskRecord& record);
base::Result<void> store_uuid(const std::string& mirror, const std::string& uuid);
base::Result<void> store_seal(const std::string& mirror, const std::string& digest);

/// Replaces the resource file, or the file that it links to, and keeps its permissions.
base::Result<void> store_resource_text(const std::string& mirror, const std::string& text);

/// Sets DiskKnowledge::has_run_since_boot.
base::Result<void> note_run(const std::string& mirror);

/// The result of the last look at the disk, until the next boot. Only the report's fields about the
/// disk are set.
base::Result<void> store_finding(const std::string& mirror, const model::MirrorReport& finding);
model::MirrorReport read_finding(const std::string& mirror);

/// The file with the copy's WriteCount.
std::string count_path(const std::string& mirror);

}  // namespace systole::mirror
