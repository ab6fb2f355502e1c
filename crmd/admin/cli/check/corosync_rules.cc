#include <algorithm>

#include "crmd/admin/cli/check/rules.h"
#include "crmd/admin/machines/timeouts.h"
#include "lib/base/cib_duration.h"
#include "lib/base/strings.h"

namespace systole::crmd::check_command {
namespace {

/// The command that derives all timeouts again from the cluster's present tolerance.
std::string retune_command(const corosync_conf::Settings& corosync) {
  return base::cat(
      "systole cluster tune --tolerate ",
      base::cib_duration(std::min(machines::tolerance_of(corosync), machines::kMostTolerance)));
}

}  // namespace

Findings find_short_consensus(const Facts& facts) {
  if (!facts.corosync || !machines::has_short_consensus(*facts.corosync)) return {};
  const corosync_conf::Settings& corosync = *facts.corosync;
  return {{.subject = "",
           .problem = base::cat("Corosync's consensus timeout of ", corosync.consensus.count(),
                                " ms is too short for ", corosync.nodes.size(),
                                " nodes with a token timeout of ", corosync.token.count(), " ms."),
           .consequence = corosync.nodes.size() == 2
                              ? "After a pause of both nodes, the cluster splits before the link "
                                "is back, and a healthy node is fenced."
                              : "When one node fails, the new membership can leave out healthy "
                                "nodes, which are then fenced.",
           .fix = "Derive the timeouts again. The time after which a node is lost stays the same.",
           .commands = {retune_command(corosync)}}};
}

Findings find_refused_corosync_conf(const Facts& facts) {
  Findings findings;
  for (const auto& [node, answers] : facts.standby) {
    if (!answers.conf_refusal || !facts.corosync) continue;
    const bool is_consensus = answers.conf_refusal->find("consensus timeout") != std::string::npos;
    findings.push_back(
        {.subject = node,
         .problem =
             base::cat("Corosync refuses the corosync.conf of ", node, ": ", *answers.conf_refusal),
         .consequence = "The node cannot rejoin the cluster after its next boot.",
         .fix =
             is_consensus ? "Derive the timeouts again." : "Correct the file, and test it there.",
         .commands = {is_consensus ? retune_command(*facts.corosync) : "corosync -t"}});
  }
  return findings;
}

Findings find_qdevice_without_vote(const Facts& facts) {
  if (!facts.corosync || !facts.corosync->device || facts.corosync->device->votes > 0 ||
      facts.corosync->nodes.size() < 2)
    return {};
  return {
      {.subject = "",
       .problem = "The quorum device has no vote, as after 'systole cluster unblock'.",
       .consequence = "When another node fails, this one can lose quorum and stop its services.",
       .fix = "When all nodes are online, reload corosync.conf and start corosync-qdevice.",
       .commands = {"corosync-cfgtool -R", "systole cluster start --all"}}};
}

Findings find_qdevice_with_odd_nodes(const Facts& facts) {
  if (!facts.corosync || !facts.corosync->device ||
      facts.corosync->device->algorithm != "ffsplit" || facts.corosync->nodes.size() % 2 == 0) {
    return {};
  }
  return {
      {.subject = "",
       .problem = "The quorum device has the algorithm ffsplit, but the number of nodes is odd.",
       .consequence = "The device adds no protection. While it is down, the cluster survives one "
                      "node failure less than without it.",
       .fix = "Add or remove a node, or take the device out of corosync.conf.",
       .commands = {"systole cluster add NAME=ADDRESS"}}};
}

}  // namespace systole::crmd::check_command
