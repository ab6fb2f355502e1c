// The problems of the witness and of the guards.

#include <algorithm>

#include "crmd/health/parts.h"
#include "lib/base/iso8601.h"
#include "lib/base/shell_quote.h"
#include "lib/model/witness_expiry.h"

namespace systole::crmd::health {
namespace {

constexpr const char* kSetUp = "systole fence add witness HOST";

std::string other_cluster_node(const View& view, const std::string& name) {
  for (const Node& node : view.nodes) {
    if (node.kind == policy::NodeKind::kCluster && node.name != name) return node.name;
  }
  return {};
}

/// Empty for a node that is not online.
model::WitnessReport guard_report(const View& view, const std::string& node) {
  if (!view.cluster.witness) return {};
  const auto& reports = view.cluster.witness->reports;
  const auto found = reports.find(node);
  return found == reports.end() ? model::WitnessReport() : found->second;
}

/// Whether the guards of both nodes report, and `test` holds for their reports.
bool holds_for_pair(const Witness& witness, const auto& test) {
  if (witness.reports.size() != 2) return false;
  const model::WitnessReport& a = witness.reports.begin()->second;
  const model::WitnessReport& b = witness.reports.rbegin()->second;
  return a.trouble != model::witness_trouble::kNoGuard &&
         b.trouble != model::witness_trouble::kNoGuard && test(a, b);
}

/// A stopped mirror counts too, and has no problem of its own that would name it.
std::string lagging_mirrors_text(const View& view) {
  std::vector<std::string> names;
  for (const Service& service : view.services) {
    const auto is_current = [&](const MirrorCopy& copy) {
      return copy.mirror == service.mirror && copy.is_current();
    };
    if (service.mirror && std::ranges::count_if(view.mirror_copies, is_current) < 2)
      names.push_back(service.mirror.value_or(""));
  }
  if (names.empty()) return {};
  return cat("; it waits for ", base::join(names, ", "),
             ", which must run on both nodes; see systole mirror status");
}

}  // namespace

std::string why_witness_waits(const View& view, const std::string& lost) {
  const std::string survivor = other_cluster_node(view, lost);
  const std::string obstacle = model::witness_obstacle(guard_report(view, survivor));
  if (!obstacle.empty()) return cat(survivor, " may not go on alone, because ", obstacle);
  const auto node = std::ranges::find(view.nodes, lost, &Node::name);
  return node == view.nodes.end() ? "" : node->fence_obstacle.value_or("");
}

std::string witness_override(const View& view, const std::string& lost) {
  const std::string survivor = other_cluster_node(view, lost);
  const bool is_barred = guard_report(view, survivor).is_barred;
  return cat("power ", lost, " off and only then run systole cluster unblock --confirm",
             is_barred ? " --force" : "", " on ", survivor,
             is_barred ? cat(", which loses what ", lost, " has written alone") : "");
}

Found find_held_node(const View& view, const Node& node) {
  if (!guard_report(view, node.name).is_held) return {};
  const std::string peer = other_cluster_node(view, node.name);
  return Problem{.text = cat("Node ", node.name, " holds its services, because neither ", peer,
                             " nor the witness confirms that it may serve"),
                 .advice = cat("restore the contact, or ", witness_override(view, peer)),
                 .severity = Health::kDown};
}

Found find_witness_trouble(const View& view, const Node& node) {
  namespace trouble = model::witness_trouble;
  const model::WitnessReport report = guard_report(view, node.name);
  if (report.trouble.empty()) return {};
  const std::string_view first_aid =
      report.trouble == trouble::kNoGuard  ? "run systemctl start systole-guard there; "
      : report.trouble == trouble::kSilent ? "check its machine and the network; "
                                           : "";
  Problem problem = repaired_by(cat("Node ", node.name, " cannot use the witness",
                                    report.is_sole ? "" : " and could not go on alone", ": ",
                                    model::witness_obstacle({.trouble = report.trouble})),
                                cat(first_aid, "to repair or replace the witness,"), kSetUp);
  // Every set-up and removal passes through this state.
  problem.is_expected = report.trouble == trouble::kUnarmed;
  return problem;
}

Found find_silent_guard(const View& view, const Node& node) {
  if (!uses_witness(view) || node.kind != policy::NodeKind::kCluster ||
      node.state != NodeState::kOnline || view.cluster.witness->reports.contains(node.name))
    return {};
  return repaired_by(cat("Node ", node.name, " has not reported whether it can use the witness"),
                     "if this lasts,", kSetUp);
}

Found find_clone_of_node(const View& view, const Node& node) {
  if (!guard_report(view, node.name).has_clone) return {};
  return Problem{.text = cat("Another machine uses the witness under the name ", node.name,
                             ", probably a clone. It could take over while ", node.name, " is off"),
                 .advice =
                     "switch it off, or delete /etc/systole/witness/settings on it; this "
                     "message ends within 5 minutes after that"};
}

Found find_two_witnesses(const View&, const Witness& witness) {
  if (!holds_for_pair(witness, [](const auto& a, const auto& b) { return a.id != b.id; }))
    return {};
  return repaired_by("The nodes use different witnesses", "to give them the same one,", kSetUp);
}

Found find_unheard_peer(const View&, const Witness& witness) {
  const auto is_unheard = [](const auto& a, const auto& b) {
    return a.id == b.id && (!a.hears_peer || !b.hears_peer);
  };
  if (!holds_for_pair(witness, is_unheard)) return {};
  return repaired_by(
      "The guards of the two nodes do not hear each other, so a failure of the witness would "
      "hold the services",
      "see journalctl -u systole-guard; if this lasts,", kSetUp);
}

Found find_one_sided_witness(const View& view, const Witness& witness) {
  const auto is_one_sided = [](const auto& a, const auto& b) {
    return a.is_sole || b.is_sole || a.is_barred || b.is_barred;
  };
  if (!holds_for_pair(witness, is_one_sided)) return {};
  const std::string sole = sole_node(witness);
  return Problem{
      .text = sole.empty()
                  ? "Neither node may go on alone"
                  : cat("Only ", sole, " may go on alone, so ", other_cluster_node(view, sole),
                        " could not take over, and would hold its own services without ", sole),
      .advice =
          cat("this ends when all mirrors are connected and current", lagging_mirrors_text(view)),
      .is_expected = !std::ranges::all_of(view.mirror_copies, &MirrorCopy::is_current)};
}

Found find_expiring_certificate(const View& view, const Witness& witness) {
  const auto end = first_expiry(witness);
  if (!end || *end - view.time > model::kWitnessExpiryWarning) return {};
  const std::string time = base::format_utc(end->time_since_epoch().count());
  return repaired_by(cat("A certificate for the witness ", *end > view.time ? "expires" : "expired",
                         " on ", time.substr(0, time.find(' '))),
                     "to renew it,", kSetUp);
}

Found find_unused_witness(const View&, const Witness& witness) {
  if (!witness.urls.empty()) return {};
  return Problem{
      .text =
          cat("The nodes have a witness, but cannot fence with it, because the cluster property ",
              model::kWitnessProperty, " is not set"),
      .advice = cat("run ", kSetUp, ", or systole fence remove witness")};
}

Found find_wrong_node_count(const View& view, const Witness& witness) {
  if (witness.urls.empty() || witness.node_count == 0 || uses_witness(view)) return {};
  return repaired_by("The witness works only in a cluster of two nodes",
                     "add other fence devices, and", "systole fence remove witness");
}

Found find_uncovered_resource(const View& view, const Uncovered& each) {
  if (!uses_witness(view) || view.cluster.witness->has_devices || !view.cluster.fencing_enabled)
    return {};
  Problem problem{.text = cat("No service would fail over, because the witness does not cover ",
                              each.resource, ": ", each.reason),
                  .advice = "add a power device or sbd with systole fence add",
                  .subject = each.resource};
  if (!each.needs_only_consent) return problem;
  const std::string consent =
      cat("systole set ", base::shell_quote(each.resource), " ", model::kWitnessConsent, "=true");
  problem.advice = cat("if that is true, run ", consent, "; otherwise ", problem.advice);
  problem.command = consent + " --yes";
  return problem;
}

}  // namespace systole::crmd::health
