#include "crmd/admin/cli/cluster/mirror_links.h"

#include "agents/native/mirror/control/settings.h"
#include "crmd/admin/mirrors/link.h"
#include "crmd/admin/mirrors/resource_file.h"

namespace systole::crmd::cluster_command {
namespace {

base::Result<void> move_mirror(const std::string& name,
                               const std::vector<machines::Machine*>& nodes,
                               const LinkedNodes& cluster, machines::Runner& runner) {
  const auto ending = mirrors::links_between(nodes, cluster.with_ending_link);
  auto plan = mirrors::survey_link({name, nodes, mirrors::links_between(nodes, cluster.nodes),
                                    cluster.service_addresses,
                                    ending.empty() ? mirrors::LinkAddresses() : ending.front()});
  const auto text = plan ? nodes.front()->read(mirrors::resource_path(name)) : plan.error();
  if (!text) return text.error();
  // LINBIT's agent would not set up a tunnel after a boot.
  if (text->value_or("").find(mirror::kProgramPath) == std::string::npos)
    plan->is_encrypted = false;
  if (plan->moves.empty() && !plan->has_needless_tunnel()) return {};
  const base::Result<void> open = mirrors::test_link(*plan);
  const auto steps = open ? mirrors::link_steps(*plan) : open.error();
  return steps ? runner.run(*steps) : steps.error();
}

}  // namespace

base::Result<void> move_mirrors(const LinkedNodes& cluster, machines::Runner& runner) {
  const auto found = mirrors::find_mirror_nodes(cluster.all);
  if (!found) return found.error();
  base::Result<void> result;
  for (const auto& [name, nodes] : *found) {
    if (auto moved = move_mirror(name, nodes, cluster, runner); !moved) result = moved;
  }
  return result;
}

}  // namespace systole::crmd::cluster_command
