#include "policy/render/mirror_messages.h"

#include <algorithm>
#include <vector>

#include "lib/base/strings.h"
#include "policy/render/witness_messages.h"

namespace systole::policy::render {
namespace {

/// The nodes on which the service of a mirror runs. Both have the same name.
std::vector<std::string> serving_nodes(const view::View& view, const std::string& mirror) {
  const auto service = std::ranges::find(view.resources, mirror, &view::Resource::id);
  return service == view.resources.end() ? std::vector<std::string>() : service->nodes;
}

/// Names the copy to discard only if the service runs on the other one.
std::string standalone_advice(const view::View& view, const std::string& mirror) {
  const std::vector<std::string> serving = serving_nodes(view, mirror);
  for (const view::MirrorCopy& copy : view.mirror_copies) {
    if (serving.size() != 1 || copy.mirror != mirror || copy.node == serving.front()) continue;
    return base::cat("try drbdadm connect ", mirror, " there. If that does not help, and ",
                     serving.front(), " has the data to keep, save what you need from ", copy.node,
                     " and run systole mirror discard ", mirror, " ", copy.node);
  }
  return "see systole mirror --help";
}

std::string disconnected_text(const view::View& view, const std::string& mirror) {
  const bool is_alone =
      std::ranges::count(view.mirror_copies, mirror, &view::MirrorCopy::mirror) == 1;
  const auto unclean = std::ranges::find(view.nodes, view::NodeState::kUnclean, &view::Node::state);
  if (is_alone && unclean != view.nodes.end() && view.nodes.size() == 2) {
    return base::cat(" has lost its peer, and cannot take over before ", unclean->name,
                     " is fenced");
  }
  // In an ordinary failover, the copy keeps this state until a monitor follows its promotion.
  const bool is_stuck = unclean == view.nodes.end() && view.planned_actions.empty() &&
                        view.pending_operations.empty() && serving_nodes(view, mirror).empty();
  if (!is_alone || !is_stuck) return " is disconnected and cannot take over";
  return " is disconnected, and the other copy may be newer (bring the other node back; to go on "
         "without it, see systole mirror --help)";
}

std::string diskless_text(const view::MirrorCopy& copy, const model::MirrorReport& report) {
  const std::string lost =
      base::cat(" has lost its disk", report.disk.empty() ? "" : " ", report.disk);
  const std::string replace =
      base::cat("systole mirror replace ", copy.mirror, " ", copy.node, " ");
  if (report.disk_fault != model::disk_fault::kUncertain) {
    return base::cat(lost,
                     "; it tries to attach it again, except in maintenance (to use a new one, run ",
                     replace, "DISK)");
  }
  const bool is_one = report.found_disks.find(',') == std::string::npos;
  return base::cat(
      lost, is_one ? "; " : "; each of ", report.found_disks,
      " has its data, but may be a snapshot or a second path (if it is the disk itself, run ",
      replace, is_one ? report.found_disks : "DISK", ")");
}

/// For a copy of ocf:systole:mirror. What needs a person has a problem of its own.
std::string repair_text(const view::MirrorCopy& copy, const model::MirrorReport& report) {
  if (report.is_half_copied) {
    return base::cat(" is incomplete, because its resync was interrupted; only the copy on ",
                     report.peer, " can complete it");
  }
  if (copy.state == "diskless") return diskless_text(copy, report);
  if (copy.state != "standalone" && copy.state != "disconnected") {
    return base::cat(" is ", copy.state, " and cannot take over");
  }
  return base::cat(" has no connection to ", report.peer,
                   report.has_split_brain ? "" : "; it keeps trying, except in maintenance");
}

std::string not_current_message(const view::View& view, const view::MirrorCopy& copy) {
  const std::string subject = base::cat("The copy of the mirror ", copy.mirror, " on ", copy.node);
  if (copy.percent) return base::cat(subject, " is catching up: ", *copy.percent, " % done");
  if (copy.report) return subject + repair_text(copy, *copy.report);
  if (copy.state == "standalone") {
    return base::cat(subject, " refuses to connect, as after a split brain (",
                     standalone_advice(view, copy.mirror), ")");
  }
  if (copy.state == "disconnected") return subject + disconnected_text(view, copy.mirror);
  if (copy.state == "diskless") {
    return base::cat(subject, " has lost its disk (to use a new one, run systole mirror replace ",
                     copy.mirror, " ", copy.node, " DISK)");
  }
  return base::cat(subject, " is ", copy.state, " and cannot take over");
}

std::string wait_advice(const view::View& view, const std::string& peer) {
  const auto node = std::ranges::find(view.nodes, peer, &view::Node::name);
  if (node != view.nodes.end() &&
      (node->state == view::NodeState::kOnline || node->state == view::NodeState::kPending)) {
    return base::cat("repair the mirror's network, or run systole fence node ", peer);
  }
  if (view::uses_witness(view)) return witness_override(view, peer);
  return base::cat(
      "power ", peer, " off and only then run ",
      view.cluster.quorate ? "systole fence confirm " + peer : "systole cluster unblock --confirm");
}

std::string consent_advice(const view::View& view, const view::MirrorCopy& copy,
                           const std::string& peer) {
  if (view::uses_witness(view) && copy.state != "outdated")
    return base::cat("bring the copy on ", peer, " back, or ", witness_override(view, peer));
  return base::cat("bring the copy on ", peer,
                   " back; to go on without it, run systole cluster unblock",
                   copy.state == "outdated" ? " --force" : "", " on ", copy.node,
                   ", with --confirm if ", peer, " is off and cannot be fenced");
}

/// A fencing of the primary helps only if the other copy can take over.
std::string stall_advice(const view::View& view, const view::MirrorCopy& copy, bool is_primary) {
  const auto can_take_over = [&](const view::MirrorCopy& other) {
    return other.mirror == copy.mirror && other.node != copy.node && other.is_current() &&
           !(other.report && other.report->is_stalled);
  };
  if (is_primary && std::ranges::any_of(view.mirror_copies, can_take_over)) {
    return base::cat(
        "the service fails over after stall_limit; to do that now, run systole fence node ",
        copy.node);
  }
  return base::cat("check the storage of ", copy.node,
                   is_primary ? "; the other copy cannot take over" : "");
}

/// Names the copy to discard only if the other one is the only primary.
std::string discard_advice(const view::View& view, const std::string& mirror) {
  std::vector<std::string> choices;
  for (const view::MirrorCopy& copy : view.mirror_copies) {
    if (copy.mirror != mirror || !copy.report || !copy.report->is_primary) continue;
    choices.push_back(base::cat("if ", copy.node, " has the data to keep, save what you need from ",
                                copy.report->peer, " and run systole mirror discard ", mirror, " ",
                                copy.report->peer));
  }
  if (choices.size() == 1) return choices.front();
  return base::cat("choose the copy to overwrite, and run systole mirror discard ", mirror,
                   " NODE");
}

}  // namespace

std::string mirror_message(const view::View& view, const view::MirrorCopy& copy,
                           view::ProblemKind kind) {
  using base::cat;
  using enum view::ProblemKind;
  const model::MirrorReport report = copy.report.value_or(model::MirrorReport());
  const std::string place = cat(copy.mirror, " on ", copy.node);
  switch (kind) {
    case kMirrorWritesWait:
      return cat("Writes to the mirror ", place, " wait",
                 report.wait_limit ? cat(" for up to ", *report.wait_limit, " s") : "",
                 ", because it has lost the copy on ", report.peer, " (to end the wait, ",
                 wait_advice(view, report.peer), ")");
    case kMirrorStalled:
      return cat("The disk of the mirror ", place, " has stalled (",
                 stall_advice(view, copy, report.is_primary), ")");
    case kMirrorNeedsConsent:
      return cat("The copy of the mirror ", place,
                 " is intact, but is not promoted because it may lack writes (",
                 consent_advice(view, copy, report.peer), ")");
    case kMirrorSplitBrain:
      return cat("The mirror ", copy.mirror,
                 " has a split brain: both copies have writes of their own (",
                 discard_advice(view, copy.mirror), ")");
    case kMirrorLowSpace:
      return cat("The file system of the mirror ", place, " is nearly full",
                 report.free_percent
                     ? cat(": ", *report.free_percent, " % of its space or inodes are free")
                     : "",
                 " (delete files, or enlarge both disks and run systole mirror grow ", copy.mirror,
                 ")");
    case kMirrorFileSystemErrors:
      return cat("The file system of the mirror ", place,
                 " has errors (to check and repair it, run systole restart ", copy.mirror, ")");
    case kMirrorDiskUnfit:
      if (report.disk_fault == model::disk_fault::kForeign) {
        return cat("The disk ", report.disk, " of the mirror ", place,
                   " has another file system, and is not promoted (to attach the right disk, run "
                   "systole drain ",
                   copy.node, " and systole resume ", copy.node, ")");
      }
      return cat("The disk ", report.disk, " of the mirror ", place,
                 " has larger sectors than its file system allows (run systole mirror replace ",
                 copy.mirror, " ", copy.node, " DISK with a disk that has sectors of 512 bytes)");
    case kMirrorCopiesDiffer:
      return cat("The copies of the mirror ", copy.mirror, " differ in ",
                 report.differing_kib.value_or(0), " KiB (", discard_advice(view, copy.mirror),
                 ")");
    default:
      return not_current_message(view, copy);
  }
}

std::string mirror_notes(const view::MirrorCopy& copy) {
  const model::MirrorReport report = copy.report.value_or(model::MirrorReport());
  std::vector<std::string> notes;
  if (report.is_primary) notes.emplace_back("primary");
  if (report.writes_wait) notes.emplace_back("writes wait");
  if (report.is_stalled) notes.emplace_back("stalled");
  if (report.is_half_copied) notes.emplace_back("incomplete");
  if (report.has_split_brain) notes.emplace_back("split brain");
  if (report.has_file_system_errors) notes.emplace_back("file system errors");
  if (report.differing_kib > 0)
    notes.push_back(base::cat(report.differing_kib.value_or(0), " KiB differ"));
  if (report.free_percent) notes.push_back(base::cat(*report.free_percent, " % free"));
  if (report.verify_percent) notes.push_back(base::cat(*report.verify_percent, " % verified"));
  return base::join(notes, ", ");
}

}  // namespace systole::policy::render
