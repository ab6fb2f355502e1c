#include "policy/render/witness_messages.h"

#include <algorithm>

#include "lib/base/iso8601.h"
#include "lib/base/strings.h"

namespace systole::policy::render {
namespace {

constexpr std::string_view kWitnessSetUp = "systole fence add witness HOST";

std::string other_cluster_node(const view::View& view, const std::string& name) {
  for (const view::Node& node : view.nodes) {
    if (node.kind == NodeKind::kCluster && node.name != name) return node.name;
  }
  return {};
}

model::WitnessReport guard_report(const view::View& view, const std::string& node) {
  const auto& reports = view.cluster.witness->reports;
  const auto found = reports.find(node);
  return found == reports.end() ? model::WitnessReport() : found->second;
}

std::string trouble_message(const view::View& view, const std::string& node) {
  const model::WitnessReport report = guard_report(view, node);
  const std::string_view first_aid = report.trouble == model::witness_trouble::kNoGuard
                                         ? "run systemctl start systole-guard there; "
                                     : report.trouble == model::witness_trouble::kSilent
                                         ? "check its machine and the network; "
                                         : "";
  return base::cat("Node ", node, " cannot use the witness",
                   report.is_sole ? "" : " and could not go on alone", ": ",
                   model::witness_obstacle({.trouble = report.trouble}), " (", first_aid,
                   "to repair or replace the witness, run ", kWitnessSetUp, ")");
}

std::string held_message(const view::View& view, const std::string& node) {
  const std::string peer = other_cluster_node(view, node);
  return base::cat("Node ", node, " has suspended its services, because neither ", peer,
                   " nor the witness confirms that it may serve (restore the contact, or ",
                   witness_override(view, peer), ")");
}

std::string expiry_message(const view::View& view) {
  const view::Time end = view::first_expiry(*view.cluster.witness).value_or(view.time);
  const std::string time = base::format_utc(end.time_since_epoch().count());
  return base::cat("A certificate for the witness ", end > view.time ? "expires" : "expired",
                   " on ", time.substr(0, time.find(' ')), " (to renew it, run ", kWitnessSetUp,
                   ")");
}

/// A stopped mirror counts too, and has no problem of its own that would name it.
std::string lagging_mirrors_text(const view::View& view) {
  std::vector<std::string> names;
  for (const view::Service& service : view.services) {
    const auto is_current = [&](const view::MirrorCopy& copy) {
      return copy.mirror == service.mirror && copy.is_current();
    };
    if (service.mirror && std::ranges::count_if(view.mirror_copies, is_current) < 2)
      names.push_back(service.mirror.value_or(""));
  }
  if (names.empty()) return {};
  return base::cat("; it waits for ", base::join(names, ", "),
                   ", which must run on both nodes; see systole mirror status");
}

std::string one_sided_message(const view::View& view) {
  const std::string sole = view::sole_node(*view.cluster.witness);
  return base::cat(
      sole.empty()
          ? "Neither node may go on alone"
          : base::cat("Only ", sole, " may go on alone, so ", other_cluster_node(view, sole),
                      " could not take over, and would suspend its own services without ", sole),
      " (this ends when all mirrors are connected and current", lagging_mirrors_text(view), ")");
}

std::string uncovered_message(const view::Witness& witness) {
  std::vector<std::string> names;
  names.reserve(witness.uncovered.size());
  for (const view::Witness::Uncovered& each : witness.uncovered)
    names.push_back(base::cat(each.resource, ": ", each.reason));
  const bool needs_only_consent =
      std::ranges::all_of(witness.uncovered, &view::Witness::Uncovered::needs_only_consent);
  const std::string consent =
      base::cat("if that is true, run systole set ",
                names.size() == 1 ? witness.uncovered.front().resource : "RESOURCE", " ",
                model::kWitnessConsent, "=true; otherwise ");
  return base::cat("No service would fail over, because the witness does not cover ",
                   base::join(names, "; "), " (", needs_only_consent ? consent : "",
                   "add a power device or sbd with systole fence add)");
}

}  // namespace

std::string witness_message(const view::View& view, const view::Problem& problem) {
  using enum view::ProblemKind;
  const std::string node = problem.node.value_or("");
  switch (problem.kind) {
    case kNodeHeld:
      return held_message(view, node);
    case kWitnessTrouble:
      return trouble_message(view, node);
    case kWitnessNoReport:
      return base::cat("Node ", node,
                       " has not reported whether it can use the witness (if this lasts, run ",
                       kWitnessSetUp, ")");
    case kWitnessDiffers:
      return base::cat("The nodes use different witnesses (to give them the same one, run ",
                       kWitnessSetUp, ")");
    case kWitnessUnused:
      return base::cat(
          "The nodes have a witness, but cannot fence with it, because the cluster property ",
          model::kWitnessProperty, " is not set (run ", kWitnessSetUp,
          ", or systole fence remove witness)");
    case kWitnessNodeCount:
      return "The witness works only in a cluster of two nodes (add other fence devices, and run "
             "systole fence remove witness)";
    case kWitnessPeerUnheard:
      return base::cat(
          "The guards of the two nodes do not hear each other, so a failure of the witness would "
          "suspend the services (see journalctl -u systole-guard; if this lasts, run ",
          kWitnessSetUp, ")");
    case kWitnessClone:
      return base::cat("Another machine uses the witness under the name ", node,
                       ", probably a clone. It could take over while ", node,
                       " is off (switch it off, or delete /etc/systole/witness/settings on it; "
                       "this message ends within 5 minutes after that)");
    case kWitnessExpiring:
      return expiry_message(view);
    case kWitnessOneSided:
      return one_sided_message(view);
    default:
      return uncovered_message(*view.cluster.witness);
  }
}

std::string witness_summary(const view::View& view) {
  if (!view::uses_witness(view)) return {};
  const view::Witness& witness = *view.cluster.witness;
  std::vector<std::string> served;
  for (const auto& [node, report] : witness.reports) {
    if (report.trouble.empty()) served.push_back(node);
  }
  return base::cat("The witness ", base::join(witness.urls, ", "), " works for ",
                   served.empty()       ? "no online node"
                   : served.size() == 2 ? "both nodes"
                                        : served.front());
}

std::string why_witness_waits(const view::View& view, const std::string& lost) {
  const std::string survivor = other_cluster_node(view, lost);
  const std::string obstacle = model::witness_obstacle(guard_report(view, survivor));
  if (!obstacle.empty()) return base::cat(survivor, " may not go on alone, because ", obstacle);
  const auto node = std::ranges::find(view.nodes, lost, &view::Node::name);
  return node == view.nodes.end() ? "" : node->fence_obstacle.value_or("");
}

std::string witness_override(const view::View& view, const std::string& lost) {
  const std::string survivor = other_cluster_node(view, lost);
  const bool is_barred = guard_report(view, survivor).is_barred;
  return base::cat("power ", lost, " off and only then run systole cluster unblock --confirm",
                   is_barred ? " --force" : "", " on ", survivor,
                   is_barred ? base::cat(", which loses what ", lost, " has written alone") : "");
}

}  // namespace systole::policy::render
