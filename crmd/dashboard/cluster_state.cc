#include "crmd/dashboard/cluster_state.h"

#include "lib/cib/storage_notices.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/cli/local_time.h"
#include "policy/render/view_json.h"
#include "policy/view/build_view.h"

namespace systole::crmd::dashboard {

base::Result<ClusterState> evaluate(xml::Element cib) {
  const base::Timestamp now = cli::local_now();
  const auto snapshot =
      cib_model::read_snapshot(cib, {.now = now.seconds, .utc_offset = now.utc_offset});
  if (!snapshot) return snapshot.error();
  std::vector<policy::view::NodeStorage> storage;
  if (const xml::Element status = cib.first_child("status")) {
    for (const xml::Element node : status.children("node_state")) {
      const cib::StorageNotices notices = cib::read_storage_notices(node);
      storage.push_back({std::string(node.id()), notices.conflict_files, notices.disk_error});
    }
  }
  const policy::Plan plan = policy::plan(*snapshot);
  return ClusterState{policy::render::view_json(policy::view::build_view(plan, storage)),
                      plan.graph.recheck_by};
}

}  // namespace systole::crmd::dashboard
