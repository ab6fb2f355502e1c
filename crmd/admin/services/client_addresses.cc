#include "crmd/admin/services/client_addresses.h"

#include "crmd/survey/request.h"

namespace systole::crmd::services {

std::vector<std::string> service_addresses(machines::RunningCluster& cluster,
                                           const Service& planned) {
  std::vector<std::string> addresses;
  const auto own = cluster.own_session();
  if (const auto cib = own ? machines::read_own_cib(**own) : own.error())
    addresses = observer::read_cluster_facts(cib->root().first_child("configuration")).addresses;
  for (const Member& member : planned.members) {
    if (member.is(model::AgentRole::kAddress)) addresses.push_back(member.identity());
  }
  return addresses;
}

}  // namespace systole::crmd::services
