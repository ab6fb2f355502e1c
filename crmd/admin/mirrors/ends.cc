#include "crmd/admin/mirrors/ends.h"

#include "crmd/admin/mirrors/resource_file.h"
#include "lib/base/strings.h"

namespace systole::crmd::mirrors {

base::Result<std::array<End, 2>> open_ends(machines::RunningCluster& cluster,
                                           const std::string& name) {
  base::Error error{base::Errc::kNotFound,
                    base::cat("a mirror needs ", resource_path(name), " on two nodes")};
  std::vector<End> ends;
  for (const corosync_conf::Node& node : cluster.settings().nodes) {
    if (!ends.empty() && disk_in(ends.front().text, node.name).empty()) continue;
    const auto session = cluster.session(node.name);
    const auto file = session ? (*session)->read(resource_path(name)) : session.error();
    // This may be a third node, which does not matter.
    if (!file) error = file.error();
    const std::string text = file.value_or({}).value_or("");
    if (disk_in(text, node.name).empty()) continue;
    const auto state = read_drbd_state(**session, name);
    if (!state) return state.error();
    ends.push_back({*session, text, *state});
  }
  if (ends.size() != 2) return error;
  if (ends[1].state.role == "Primary") std::swap(ends[0], ends[1]);
  return std::array{ends[0], ends[1]};
}

base::Result<void> require_current(const End& end, const std::string& name) {
  if (end.state.is_in_sync()) return {};
  return {base::Errc::kBusy,
          base::cat("the copies of ", name, " are not both current; see systole mirror status")};
}

}  // namespace systole::crmd::mirrors
