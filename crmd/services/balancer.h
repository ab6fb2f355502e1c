#pragma once

#include "crmd/services/members.h"

namespace systole::crmd::machines {
class RunningCluster;
}

/// `service add --balance`: a clone of ocf:systole:lvs, on which the service's address depends.
namespace systole::crmd::services {

/// Reads the values of --balance, --to and --method. Errors: kUsage.
base::Result<Balancer> parse_balancer(const std::vector<std::string>& services,
                                      const std::string& servers, const std::string& method);

/// Checks that the nodes can be directors, and chooses how they copy their connections.
base::Result<void> complete_balancer(machines::RunningCluster& cluster, Balancer& balancer);

/// The primitive of the clone. A URL of --check becomes the check of the real servers.
base::Result<Member> plan_director(const std::string& service, const Balancer& balancer,
                                   const ServiceOptions& options);

/// Lines that say what the user has to set up. `gateways` are the service's other addresses.
std::vector<std::string> advice_for_real_servers(const Balancer& balancer,
                                                 const std::vector<std::string>& gateways);

}  // namespace systole::crmd::services
