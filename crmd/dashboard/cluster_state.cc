#include "crmd/dashboard/cluster_state.h"

#include "lib/cib/storage_notices.h"
#include "lib/cib_model/snapshot_reader.h"
#include "lib/cib_model/waits_reader.h"
#include "lib/cli/local_time.h"
#include "policy/render/view_json.h"
#include "policy/view/build_view.h"

namespace systole::crmd::dashboard {

SharedState evaluate(xml::Element cib, Origin origin, const ViewObserver& observer) {
  const base::Timestamp now = cli::local_now();
  auto snapshot = cib_model::read_snapshot(
      cib,
      {.now = now.seconds, .utc_offset = now.utc_offset, .from_file = origin == Origin::kFile});
  if (!snapshot) return snapshot.error();
  std::vector<policy::view::NodeStorage> storage;
  if (const xml::Element status = cib.first_child("status")) {
    for (const xml::Element node : status.children("node_state")) {
      const cib::StorageNotices notices = cib::read_storage_notices(node);
      storage.push_back({std::string(node.id()), notices.conflict_files, notices.disk_error});
    }
  }
  auto state = std::make_shared<ClusterState>(ClusterState{*std::move(snapshot)});
  const policy::Plan plan = policy::plan(state->snapshot);
  const policy::view::View view =
      policy::view::build_view(plan, storage, cib_model::read_waits(cib));
  state->status_json = policy::render::view_json(view);
  state->recheck_by = plan.graph.recheck_by;
  observer(cib, plan, view);
  return {std::move(state)};
}

}  // namespace systole::crmd::dashboard
