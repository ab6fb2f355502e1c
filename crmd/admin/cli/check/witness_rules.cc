#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/witness_reports.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {

Findings find_witness_on_shared_switch(const Facts& facts) {
  const std::string link = facts::find_shared_link(facts.status);
  if (link.empty()) return {};
  return {{.subject = "",
           .problem = base::cat("The witness and all links of Corosync are behind the interface ",
                                link, ", and the clients are behind another."),
           .consequence = "If that one switch fails, the nodes hold their services, although the "
                          "clients could still reach them.",
           .fix = "Give the witness an address on the clients' network and add it again, or add a "
                  "Corosync link on that network."}};
}

}  // namespace systole::crmd::check_command
