#include "lib/model/fence_method.h"

#include <algorithm>
#include <utility>

#include "lib/base/strings.h"

namespace systole::model {
namespace {

// The managers of blade chassis are not on board: they outlive the power of one blade.
constexpr std::pair<FenceMethod, std::string_view> kAgentsByMethod[] = {
    {FenceMethod::kOnBoard,
     "fence_alom fence_amt fence_amt_ws fence_drac fence_drac5 fence_idrac fence_ilo fence_ilo2 "
     "fence_ilo3 fence_ilo3_ssh fence_ilo4 fence_ilo4_ssh fence_ilo5 fence_ilo5_ssh fence_ilo_mp "
     "fence_ilo_ssh fence_imm fence_ipmilan fence_ipmilanplus fence_redfish fence_rsa fence_rsb "
     "drac3 ipmilan external/drac5 external/ibmrsa external/ibmrsa-telnet external/ipmi "
     "external/riloe"},
    {FenceMethod::kStorage,
     "fence_brocade fence_cisco_mds fence_ifmib fence_mpath fence_sanbox2 fence_sbd fence_scsi "
     "external/sbd"},
    {FenceMethod::kWatchdog, "fence_watchdog"},
    {FenceMethod::kKdump, "fence_kdump external/kdumpcheck"},
    {FenceMethod::kPing, "fence_heuristics_ping"},
};

}  // namespace

FenceMethod fence_method(std::string_view agent) {
  for (const auto& [method, agents] : kAgentsByMethod) {
    if (std::ranges::count(base::split(agents, " "), agent) > 0) return method;
  }
  return FenceMethod::kExternalPower;
}

}  // namespace systole::model
