#include "crmd/admin/services/unused_mount_points.h"

#include "crmd/admin/machines/mount_points.h"
#include "crmd/admin/mirrors/configured.h"
#include "crmd/admin/services/cluster_files.h"

namespace systole::crmd::services {

void release_unused_mount_points(const facts::Source& source, xml::Element before,
                                 EditReview& review) {
  if (!source.is_local() || mirrors::find_mirrors(before).empty()) return;
  const auto cib = source.read_cib();
  if (!cib) return;
  std::vector<std::string> unused = data_directories(before);
  for (const std::string& each :
       data_directories(cib->document.root().first_child("configuration")))
    std::erase(unused, each);
  if (unused.empty()) return;
  review.nodes().leave_out_voters(before);
  review.nodes().ask(
      [&](machines::Machine& node) { return machines::release_mount_points(node, unused); });
}

}  // namespace systole::crmd::services
