#include "crmd/admin/machines/witness_files.h"

#include "crmd/admin/machines/retry.h"
#include "crmd/admin/machines/running_cluster.h"
#include "lib/witness/settings.h"

namespace systole::crmd::machines {

bool is_witness_path(std::string_view path) {
  return lies_in(path, kWitnessFolder) || lies_in(path, witness::kStateFolder);
}

base::Result<void> await_guard_exit(Machine& node) {
  return retry(std::chrono::seconds(30), [&]() -> base::Result<void> {
    const auto runs = is_active(node, std::string(witness::kGuardUnit));
    if (!runs) return runs.error();
    if (!*runs) return {};
    return {base::Errc::kTimeout,
            node.name() + ": the guard has not exited; run there: journalctl -u systole-guard"};
  });
}

base::Result<void> clear_witness(Machine& node) {
  const auto folder = node.list(kWitnessFolder, Depth::kItself);
  if (!folder || folder->empty()) return folder ? base::Result<void>() : folder.error();
  base::Result<void> done = node.set_aside(kWitnessFolder);
  if (done) done = await_guard_exit(node);
  return done ? node.execute(
                    {{"rm", "-rf", "--", std::string(witness::kStateFolder), kWitnessFolder}})
              : done;
}

}  // namespace systole::crmd::machines
