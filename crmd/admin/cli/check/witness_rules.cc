#include "crmd/admin/cli/check/rules.h"
#include "crmd/facts/witness_reports.h"
#include "lib/base/shell_quote.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {

Findings find_uncovered_resources(const Facts& facts) {
  if (!facts.status.options.fencing_enabled || !facts.fencing.has_witness() ||
      facts::has_devices_beside_witness(facts.fencing))
    return {};
  Findings findings;
  findings.reserve(facts.uncovered.size());
  for (const cib::UncoveredResource& each : facts.uncovered) {
    findings.push_back(
        {.subject = each.id,
         .problem = base::cat("The witness does not cover ", each.id, ": ", each.reason, "."),
         .consequence = "A lost node cannot be fenced, so no service fails over.",
         .fix = "Add a power device or sbd with 'systole fence add', or remove the resource."});
    if (!each.needs_only_consent) continue;
    findings.back().fix =
        "If it writes shared data nowhere but to a mirror, confirm that. Otherwise add a power "
        "device or sbd with 'systole fence add'.";
    findings.back().commands = {base::cat("systole set ", base::shell_quote(each.id), " ",
                                          model::kWitnessConsent, "=true --yes")};
  }
  return findings;
}

Findings find_witness_without_two_nodes(const Facts& facts) {
  const std::size_t nodes = facts.fencing.fencers().size();
  if (nodes <= 2 || facts.properties.value_or(model::kWitnessProperty, "").empty()) return {};
  return {{.subject = "",
           .problem = base::cat("The cluster has a witness and ", nodes, " nodes."),
           .consequence = "A witness decides only between two nodes, so it fences nobody.",
           .fix = "Add a fence device for each node, and remove the witness.",
           .commands = {"systole fence remove witness"}}};
}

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
