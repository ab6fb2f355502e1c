#include "crmd/admin/machines/mount_points.h"

#include "agents/native/filesystem/mount_point.h"

namespace systole::crmd::machines {

base::Result<void> release_mount_points(Machine& node, const std::vector<std::string>& names) {
  namespace agent = native::filesystem;
  const auto records = node.list(std::string(agent::kMountPointFolder), Depth::kItself);
  if (!records) return records.error();
  if (records->empty()) return {};
  Job job{{std::string(agent::kAgentPath), "mount-point", "release"}};
  job.argv.insert(job.argv.end(), names.begin(), names.end());
  return node.execute(job);
}

}  // namespace systole::crmd::machines
